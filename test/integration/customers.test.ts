/**
 * Limits by key, and the cost of calls that have no recorded answer, with a simulated model and
 * agents of both forms.
 */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import type { ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { createTestServer, eventually } from "@triad/testkit";
import { afterAll, beforeAll, expect, it } from "vitest";
import { startTriad } from "../../packages/cli/src/start.ts";

const teamAt = (
  url: string,
): string => `import { defineAgent, defineTeam, defineTool } from "@triad/agent-worker";
import { z } from "zod";
const paid = { model: "openai-compatible:${url}/v1#m", price: { inputUsdPerMillion: 1e6, outputUsdPerMillion: 1e6 } };
const prompt = { template: "{{input:text}}" };
const shop = async (user) => (await fetch("${url}/shop", { method: "POST", body: JSON.stringify({ user }) })).text();
const inputSchema = z.object({});
const order = defineTool({
  description: "Orders", inputSchema, execute: (_input, { user }) => shop(user),
  limits: { key: (_input, { user }) => "shop:" + user, concurrency: 1 },
});
export default defineTeam({ name: "t", agents: [
  defineAgent({ name: "clerk", instructions: "Help.", tools: { order }, ...paid }),
  defineAgent({ name: "buyer", prompt, async step(turn) {
    const limits = turn.input === "typo" ? { concurency: 1 } : { key: "shop:" + turn.user, concurrency: 1 };
    return turn.finish({ output: await turn.effect("order", null, () => shop(turn.user), { limits }) });
  } }),
  defineAgent({ name: "writer", prompt, ...paid, step: async (turn) => turn.finish({ output: (await turn.generate({ stream: true })).text }) }),
  defineAgent({ name: "sdk", prompt, ...paid, async step(turn) {
    const { stream } = await turn.model().doStream({ prompt: [{ role: "user", content: [{ type: "text", text: turn.input }] }] });
    for await (const part of stream) if (part.type === "text-delta") turn.emit(part.delta);
    return turn.finish({ output: "done" });
  } }),
] });
`;

interface Asked {
  readonly user?: string;
  readonly messages?: readonly { readonly role: string; readonly content: unknown }[];
}

/** Calls of the shop that have no answer yet. */
const orders: { readonly user: string | undefined; readonly response: ServerResponse }[] = [];

/** The simulated model never sends usage. */
function answer(messages: NonNullable<Asked["messages"]>, response: ServerResponse): void {
  const send = (delta: object, finish: string | null = null): unknown =>
    response.write(
      `data: ${JSON.stringify({ choices: [{ index: 0, delta, finish_reason: finish }] })}\n\n`,
    );
  response.writeHead(200, { "content-type": "text/event-stream" });
  const last = JSON.stringify(messages.at(-1));
  const wantsTool = last.includes("please order");
  if (wantsTool)
    send({
      tool_calls: [
        { index: 0, id: "c1", type: "function", function: { name: "order", arguments: "{}" } },
      ],
    });
  else send({ content: "once upon a time " });
  if (last.includes("endless")) return;
  send({}, wantsTool ? "tool_calls" : "stop");
  response.end("data: [DONE]\n\n");
}

const server = createTestServer((request, response) => {
  void (json(request) as Promise<Asked>).then(({ user, messages }) =>
    messages === undefined ? orders.push({ user, response }) : answer(messages, response),
  );
});
let folder = "";
let triad: Awaited<ReturnType<typeof startTriad>>;

beforeAll(async () => {
  folder = mkdtempSync(join(import.meta.dirname, ".customers-"));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  writeFileSync(
    join(folder, "team.ts"),
    teamAt(`http://127.0.0.1:${(server.address() as AddressInfo).port}`),
  );
  triad = await startTriad({ team: join(folder, "team.ts"), folder: join(folder, "data") });
});
afterAll(async () => {
  await triad[Symbol.asyncDispose]();
  server.closeAllConnections();
  server.close();
  rmSync(folder, { recursive: true, force: true });
});

const spentBy = async (name: string): Promise<number> =>
  (await triad.client.spaces()).find(({ space }) => space === name)?.usdThisMonth ?? 0;

it("calls of a tool and of an effect share the limits of their key, and another key does not wait", async () => {
  const submit = (to: string, user: string) => triad.submit({ to, user, input: "please order" });
  const tasks = await Promise.all([
    submit("buyer", "ada"),
    submit("clerk", "ada"),
    submit("buyer", "ada"),
    submit("clerk", "bob"),
  ]);
  await eventually("two of ada's calls wait", async () => {
    const { models = [] } = await triad.client.cluster();
    return (
      orders.length >= 2 &&
      models.some(({ model, waiting }) => model === "key shop:ada" && waiting === 2)
    );
  });
  expect(orders.map(({ user }) => user).sort()).toEqual(["ada", "bob"]);
  for (let left = tasks.length; left > 0; left--) {
    await eventually("the next call", async () => orders.length > 0);
    expect(orders.filter(({ user }) => user === "ada").length).toBeLessThan(2);
    orders.shift()?.response.end("ordered");
  }
  for (const task of tasks) expect((await task.result()).status).toBe("completed");
});

it("limits with an unknown field fail the step", async () => {
  const task = await triad.submit({ to: "buyer", input: "typo" });
  await expect(task.result()).rejects.toThrow("has no field `concurency`");
});

it.for(["clerk", "writer", "sdk"])(
  "the calls of %s count by an estimate: without usage, and if they are cut off",
  async (to) => {
    const { usage: whole = { tokensIn: 0, tokensOut: 0, costUsd: 0 } } = await (
      await triad.submit({ to, input: "a story", conversation: `whole@${to}` })
    ).result();
    expect(whole.tokensOut).toBe(4);
    expect(whole.tokensIn).toBeGreaterThanOrEqual(2);
    const task = await triad.submit({ to, input: "endless story", conversation: `cut@${to}` });
    for await (const { event } of task.events()) if (event === "delta") break;
    await triad.client.cancel(task.id);
    await eventually("the call is counted", async () => (await spentBy(to)) > whole.costUsd);
    expect((await triad.client.task(task.id)).usage).toEqual(whole);
    expect(await spentBy(to)).toBe(2 * whole.costUsd);
  },
);
