/**
 * Tasks fill the small real disk of a cluster's only coordinator. It refuses new work, and stays
 * up. Needs root, for the mount.
 */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { statfsSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import { canMount, eventually, SmallDisk } from "@triad/testkit";
import { pino } from "pino";
import { expect, it } from "vitest";
import { ClusterFiles } from "../../packages/cli/src/cluster/cluster-files.ts";
import { startOneProcess } from "../../packages/cli/src/cluster/one-process.ts";

const DISK_MIB = 192;

it.runIf(canMount())(
  "a disk below its reserve refuses new work, until a deletion has made room (needs root and loop devices)",
  async () => {
    await using disk = new SmallDisk(DISK_MIB);
    const failures: Error[] = [];
    const running = await startOneProcess({
      files: new ClusterFiles(join(disk.path, "data")),
      team: join(import.meta.dirname, "teams", "hoarder.ts"),
      host: "127.0.0.1",
      port: 0,
      threads: 1,
      token: undefined,
      trustedOrigins: [],
      log: pino({ level: "silent" }),
      onFatal: (error) => void failures.push(error),
    });
    await using _running = { [Symbol.asyncDispose]: () => running.close() };
    const client = await TriadClient.connect({ url: running.url });
    const send = (path: string, body: string, type = "application/json"): Promise<Response> =>
      fetch(`${running.url}${path}`, { method: "POST", headers: { "content-type": type }, body });
    const submit = (order: object): Promise<Response> =>
      send("/v1/tasks", JSON.stringify({ to: "keeper", input: "Keep it.", ...order }));
    const metric = async (name: string): Promise<number> =>
      Number(
        new RegExp(`^${name} (.*)$`, "m").exec(
          await (await fetch(`${running.url}/metrics`)).text(),
        )?.[1],
      );

    /** Other programs take all but this share of the reserve, which is a quarter of the disk. */
    const leave = (share: number): void => {
      const { blocks, bavail, bsize } = statfsSync(disk.path);
      writeFileSync(
        join(disk.path, "ballast"),
        Buffer.alloc(Math.floor(Math.max(0, bavail - (share * blocks) / 4)) * bsize),
        {
          flag: "a",
        },
      );
    };
    leave(1.75);

    // One upload could fill the whole disk.
    const large = request(`${running.url}/v1/files`, { method: "POST" });
    const [refusal] = await once(large.end(Buffer.alloc(2 ** 26)), "response");
    large.on("error", () => undefined).destroy();
    expect(refusal.statusCode).toBe(507);
    await eventually(
      "its bytes are gone",
      async () => (await metric("triad_disk_room_bytes")) > 2 ** 24,
    );

    const order = { to: "asker", input: "Ask me.", idempotencyKey: "asked" };
    const asking = await client.submit(order);
    for (let n = 0; n < 40; n++) {
      const parts = [{ type: "text" as const, text: randomBytes(90_000).toString("base64") }];
      const messages = [{ id: "1", role: "user" as const, parts }];
      await Array.fromAsync(
        await client.streamChat({
          id: `chat-${n}`,
          user: "ada",
          agent: "keeper",
          messages,
          messageId: "2",
        }),
      );
    }
    let answer: Response;
    for (;;) {
      // The state is compressed, and the deletion must free more than the log takes.
      const input = randomBytes(90_000).toString("base64");
      answer = await submit({ conversation: "hoard", input });
      if (!answer.ok) break;
      await (await client.follow(((await answer.json()) as { task: string }).task)).result();
    }
    expect([answer.status, await answer.json()]).toMatchObject([
      507,
      { error: { code: "TRIAD_DISK_FULL" } },
    ]);
    // The log frees and takes 8 MiB at once, so the disk would not stay on one side of the reserve.
    leave(0.75);
    expect((await send("/v1/files", "x", "text/plain")).status).toBe(507);
    expect((await client.cluster()).coordinators).toMatchObject([{ diskFull: true }]);
    await eventually(
      "the metric shows it",
      async () => (await metric("triad_disk_room_bytes")) < 0,
    );

    expect((await client.submit(order)).id).toBe(asking.id);
    await client.answer(asking.id, "yes");
    expect(await asking.result()).toMatchObject({
      output: "You said yes.",
      outputFiles: [{ name: "report.txt" }],
    });

    // An operator saves the chats, and then removes them.
    // With files, the backup would pause all removals for two minutes.
    expect(await (await fetch(`${running.url}/v1/backup?files=false`)).text()).toContain(
      "contents.sha256",
    );
    const freeBefore = await metric("triad_state_free_bytes");
    expect(await client.chats.removeOld({ usedBefore: new Date() })).toEqual({
      chats: 40,
      open: 0,
    });
    await eventually(
      "their pages are free",
      async () => (await metric("triad_state_free_bytes")) > freeBefore + 40 * 90_000,
    );

    expect(
      (await fetch(`${running.url}/v1/conversations/hoard`, { method: "DELETE" })).status,
    ).toBe(200);
    await eventually("tasks are accepted again", async () => (await submit({})).ok);
    expect(await metric("triad_state_free_bytes")).toBeGreaterThan(
      (await metric("triad_state_bytes")) / 2,
    );
    expect(failures).toEqual([]);
  },
  180_000,
);
