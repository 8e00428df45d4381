/** A webhook that nobody accepts is sent again after a restart, with the same id. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { eventually } from "@triad/testkit";
import { afterAll, beforeAll, expect, it } from "vitest";
import { startTriad } from "../../packages/cli/src/start.ts";

const TEAM = `import { defineTeam } from "@triad/agent-worker";
const step = async (turn) => turn.finish({ output: "heard " + (await turn.ask("Which colour?")) });
const guardrails = [(turn) => (turn.input === "graffiti" ? "No." : undefined)];
export default defineTeam({ name: "t", guardrails, agents: [{ name: "painter", prompt: { template: "x", version: 1 }, step }] });
`;

interface Hook {
  readonly id: string;
  readonly body: { readonly type: string; readonly data: { readonly output?: string; readonly refusal?: string } };
}

const hooks: Hook[] = [];
let status = 500;
const receiver = createServer((request, response) => {
  void text(request).then((body) => {
    hooks.push({ id: String(request.headers["webhook-id"]), body: JSON.parse(body) });
    response.writeHead(request.headers.authorization === `Basic ${btoa("hook:p@ss")}` ? status : 401).end();
  });
});
let folder = "";

beforeAll(async () => {
  folder = mkdtempSync(join(import.meta.dirname, ".webhooks-"));
  writeFileSync(join(folder, "team.ts"), TEAM);
  await new Promise<void>((resolve) => receiver.listen(0, "127.0.0.1", resolve));
  process.env["TRIAD_WEBHOOKS"] = `http://hook:p%40ss@127.0.0.1:${(receiver.address() as AddressInfo).port}/hooks`;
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
  expect(refused?.body).toMatchObject({ type: "task.waiting", data: { event: { question: "Which colour?" } } });
  status = 204;
  await using triad = await start();
  await eventually("it comes again", async () => hooks.filter(({ id }) => id === refused?.id).length > 1);
  await triad.client.answer(asked, "blue");
  await eventually("the end is told", async () =>
    hooks.some(({ body }) => body.type === "task.completed" && body.data.output === "heard blue"),
  );
  await triad.submit({ input: "graffiti" });
  await eventually("a refusal is told", async () => hooks.some(({ body }) => body.data.refusal === "input" && body.data.output === "No."));
  const count = hooks.length;
  await new Promise((resolve) => setTimeout(resolve, 600));
  expect(hooks).toHaveLength(count);
});
