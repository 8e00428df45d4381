/** A try of a chat's request whose response is lost, or that a frozen coordinator takes late. */
import { once } from "node:events";
import { connect } from "node:net";
import { describe, expect, it } from "vitest";
import type { House } from "./house.ts";
import { Site, StoredPage } from "./stored-page.ts";

export function testRepeatedTries(house: House): void {
  const cases = [{}, { history: "stored" } as const].flatMap((options) =>
    ["lost", "late"].map((fate) => ({ options, fate })),
  );

  describe.each(cases)("a first try that is $fate, with $options", ({ options, fate }) => {
    function openPage(name: string) {
      const user = `${name}-${fate}-${options.history}`;
      const firstTries: (() => Promise<string>)[] = [];
      const site = new Site(house, user, {
        ...options,
        urls: [house.url],
        async fetch(url, init) {
          if (!new Headers(init.headers).get("triad-try")?.endsWith(" 0")) {
            return fetch(url, init);
          }
          const deliver = async () => (await fetch(url, init)).text();
          firstTries.push(deliver);
          if (fate === "lost") {
            await deliver();
          }
          throw new Error("no answer");
        },
      });
      const deliverAndList = async (): Promise<readonly string[]> => {
        for (const deliver of firstTries) {
          await deliver();
        }
        const { tasks } = await house.owner.tasks({ user, subagents: false });
        return tasks.map(({ status }) => status).sort();
      };
      return { site, page: new StoredPage(site, user, "all"), deliverAndList };
    }

    it("regenerates once for each click", async () => {
      const { page, deliverAndList } = openPage("again");
      const answer = await page.type("red");
      await page.regenerate();
      await page.regenerate();
      expect([page.error, page.text]).toEqual([undefined, answer]);
      expect(await deliverAndList()).toEqual(["completed", "completed", "completed"]);
    });

    it("stops no later message, and takes no edit back", async () => {
      const { site, page, deliverAndList } = openPage("stop");
      await page.type("seat");
      expect((await site.request("POST", `/${page.id}/stop`)).status).toBe(204);
      await page.type("red", 0);
      await page.type("seat");
      expect(await deliverAndList()).toEqual(["cancelled", "completed", "waiting"]);
    });
  });

  it("a repeated try of a Stop spares what came after its first, and a wrong header is refused", async () => {
    const page = new StoredPage(new Site(house, "slow"), "slow-stop");
    await page.type("seat");
    const stop = async (header: string): Promise<number> => {
      const sent = { method: "POST", headers: { "triad-user": "slow", "triad-try": header } };
      return (await house.fetchWith(house.keys.full)(`${house.url}/v1/chat/${page.id}/stop`, sent))
        .status;
    };
    expect([await stop("one 3600000"), await stop("one")]).toEqual([204, 400]);
    expect((await house.owner.task(page.task)).status).toBe("waiting");
  });

  it("a try that was given up during a freeze does not bring a deleted chat back", async () => {
    const site = new Site(house, "frozen");
    const page = new StoredPage(site, "deleted");
    await page.type("red");
    await site.json("DELETE", "/deleted");

    const { host, hostname, port } = new URL(house.url);
    const socket = connect(Number(port), hostname).resume();
    await once(socket, "connect");
    const body = JSON.stringify({ id: page.id, message: page.messages[0] });
    const head = [
      "POST /v1/chat HTTP/1.1",
      `host: ${host}`,
      `authorization: Bearer ${house.keys.full}`,
      "triad-user: frozen",
      "triad-try: first 0",
      "content-type: application/json",
      `content-length: ${body.length}`,
    ];
    socket.end([...head, "", body].join("\r\n"));
    // The coordinator runs in this thread.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 3_500);
    await once(socket, "close");

    await new StoredPage(site, "next").type("green");
    expect((await site.list()).chats.map(({ id }) => id)).toEqual(["next"]);
  });
}
