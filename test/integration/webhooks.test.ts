/** A webhook that nobody accepts is sent again after a restart, with the same id. */
import { createHmac } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { createTestServer, eventually } from "@triad/testkit";
import { afterAll, beforeAll, expect, it } from "vitest";
import { startTriad } from "../../packages/cli/src/start.ts";

const TEAM = `import { defineTeam } from "@triad/agent-worker";
const step = async (turn) => {
  const colour = await turn.ask("Which colour?");
  if (turn.input === "wall" && turn.attempt === 1) throw new Error("no paint");
  return turn.finish({ output: turn.input === "wall" ? "漆".repeat(30_000) : "heard " + colour });
};
const guardrails = [(turn) => (turn.input === "graffiti" ? "No." : undefined)];
export default defineTeam({ name: "t", guardrails, agents: [{ name: "painter", prompt: { template: "x", version: 1 }, retry: { attempts: 1 }, step }] });
`;

interface Hook {
  readonly id: string;
  readonly path: string | undefined;
  readonly isSignedBy: (secret: string) => boolean;
  readonly body: {
    readonly type: string;
    readonly data: { readonly output?: string; readonly refusal?: string };
  };
}

const hooks: Hook[] = [];
let status = 500;
const receiver = createTestServer((request, response) => {
  void text(request).then((body) => {
    const {
      "webhook-id": id,
      "webhook-timestamp": seconds,
      "webhook-signature": signatures,
    } = request.headers;
    const isSignedBy = (secret: string): boolean => {
      const signature = createHmac(
        "sha256",
        Buffer.from(secret.slice("whsec_".length), "base64"),
      ).update(`${id}.${seconds}.${body}`);
      return String(signatures)
        .split(" ")
        .includes(`v1,${signature.digest("base64")}`);
    };
    hooks.push({ id: String(id), path: request.url, isSignedBy, body: JSON.parse(body) });
    response
      .writeHead(request.headers.authorization === `Basic ${btoa("hook:p@ss")}` ? status : 401)
      .end();
  });
});
let folder = "";

beforeAll(async () => {
  folder = mkdtempSync(join(import.meta.dirname, ".webhooks-"));
  writeFileSync(join(folder, "team.ts"), TEAM);
  await new Promise<void>((resolve) => receiver.listen(0, "127.0.0.1", resolve));
  process.env["TRIAD_WEBHOOKS"] =
    `http://hook:p%40ss@127.0.0.1:${(receiver.address() as AddressInfo).port}/hooks`;
  process.env["TRIAD_WEBHOOK_SECRET"] = `whsec_${Buffer.alloc(32, 7).toString("base64")}`;
});
afterAll(() => {
  delete process.env["TRIAD_WEBHOOKS"];
  delete process.env["TRIAD_WEBHOOK_SECRET"];
  receiver.close();
  rmSync(folder, { recursive: true, force: true });
});

const start = () => startTriad({ team: join(folder, "team.ts"), folder: join(folder, "data") });

it("a question and an end are told until they are accepted, also after a restart", async () => {
  let asked = "";
  {
    await using triad = await start();
    // The address gets what happens once the leader has noted it.
    await eventually("a refused webhook", async () => {
      if (hooks.length === 0) asked = (await triad.submit({ input: "paint" })).id;
      return hooks.length > 0;
    });
  }
  const refused = hooks[0];
  expect(refused?.body).toMatchObject({
    type: "task.waiting",
    data: { event: { question: "Which colour?" } },
  });
  status = 204;
  await using triad = await start();
  await eventually(
    "it comes again",
    async () => hooks.filter(({ id }) => id === refused?.id).length > 1,
  );
  // The refused webhook may be that of an earlier task.
  await eventually(
    "the last task asks",
    async () => (await triad.client.task(asked)).status === "waiting",
  );
  await triad.client.answer(asked, "blue");
  await eventually("the end is told", async () =>
    hooks.some(({ body }) => body.type === "task.completed" && body.data.output === "heard blue"),
  );
  await triad.submit({ input: "graffiti" });
  await eventually("a refusal is told", async () =>
    hooks.some(({ body }) => body.data.refusal === "input" && body.data.output === "No."),
  );
  const count = hooks.length;
  await new Promise((resolve) => setTimeout(resolve, 600));
  expect(hooks).toHaveLength(count);
});

it("a space gets its own webhooks with its own secret, and each says what was then", async () => {
  const cluster = String(process.env["TRIAD_WEBHOOK_SECRET"]);
  const url = String(process.env["TRIAD_WEBHOOKS"]).replace("/hooks", "/acme");
  delete process.env["TRIAD_WEBHOOKS"];
  await using triad = await startTriad({
    team: join(folder, "team.ts"),
    folder: join(folder, "spaces"),
  });
  const { client } = triad;
  await expect(client.setSpaceWebhook("acme", { url: "file:///etc/passwd" })).rejects.toMatchObject(
    { code: "TRIAD_BAD_REQUEST" },
  );
  const first = await client.setSpaceWebhook("acme", { url });
  const second = await client.setSpaceWebhook("acme", { url });
  expect(JSON.stringify([second.url, await client.spaces()])).not.toMatch(/hook:|whsec/);
  status = 500;
  await triad.submit({ input: "door", conversation: "c@globex" });
  const { id } = await triad.submit({
    input: "wall",
    conversation: "c@acme",
    replyTo: "19:a/b@thread;id=1",
  });
  const reached = (wanted: string) =>
    eventually(wanted, async () => (await client.task(id)).status === wanted);
  await reached("waiting");
  await client.answer(id, "red");
  await reached("failed");
  await client.retry(id);
  await reached("completed");
  const metrics = async (): Promise<string> => (await fetch(`${triad.url}/metrics`)).text();
  await eventually("all are refused", async () =>
    (await metrics()).includes("triad_webhooks_pending 3"),
  );
  await eventually("that is counted", async () =>
    /triad_webhooks_total\{outcome="refused"\} (?:[3-9]|\d\d)/.test(await metrics()),
  );
  hooks.length = 0;
  status = 204;
  await eventually("all are accepted", async () =>
    (await metrics()).includes("triad_webhooks_pending 0"),
  );
  const told = Object.fromEntries(hooks.map(({ body }) => [body.type, body.data]));
  expect(told).toMatchObject({
    "task.waiting": {
      space: "acme",
      question: { task: id, question: "Which colour?", questionId: expect.any(String) },
      status: "waiting",
      waitingFor: [{ question: "Which colour?" }],
    },
    "task.failed": { status: "failed", error: { message: "no paint" } },
    "task.completed": {
      status: "completed",
      replyTo: "19:a/b@thread;id=1",
      cut: ["output"],
    },
  });
  for (const type of ["task.failed", "task.completed"])
    expect(told[type]).not.toHaveProperty("output");
  for (const { id: told, path, isSignedBy } of hooks)
    expect([
      told.startsWith(id),
      path,
      [second.secret, first.secret, cluster].map(isSignedBy),
    ]).toEqual([true, "/acme", [true, true, false]]);
});
