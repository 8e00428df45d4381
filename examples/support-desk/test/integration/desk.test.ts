/** Tests the desk on a real cluster, with a simulated model and a simulated bank on loopback. */
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { eventually, type ModelQuestion, type ModelReply, ModelServer, type TaskView, TestCluster } from "@triad/testkit";
import { afterAll, beforeAll, expect, test } from "vitest";

const START_MS = 240_000;
let model: ModelServer;
let bank: Server;
let cluster: TestCluster;
const paid: { readonly order: number; readonly amount: number; readonly key: string }[] = [];

/** Simulates the model by fixed rules. */
function answerOf({ messages = [], tools = [] }: ModelQuestion): ModelReply {
  const all = messages.map(({ content }) => JSON.stringify(content)).join("\n");
  if (all.includes("Summarise the ticket")) return { text: '{"category":"order","priority":"normal","sentiment":"neutral"}' };
  if (all.includes("You send customers")) return { text: JSON.stringify({ route: /a refund for/.test(all) ? "refund" : "billing" }) };
  const results = messages.filter(({ role }) => role === "tool").map(({ content }) => String(content));
  const order = Number(/order (\d+)/.exec(all)?.[1]);
  if (results.length === 0) return { calls: [{ name: "lookUpOrder", input: { order } }] };
  const canPay = tools.some((tool) => tool.function.name === "payBack");
  if (!canPay || results.length > 1) return { text: `About order ${order}: ${results.at(-1)}` };
  return { calls: [{ name: "payBack", input: { order, amount: (JSON.parse(results[0] ?? "{}") as { total: number }).total } }] };
}

beforeAll(async () => {
  model = await ModelServer.start(answerOf);
  bank = createServer(async (request, response) => {
    let body = "";
    for await (const piece of request) body += String(piece);
    const key = request.headers["idempotency-key"];
    if (typeof key !== "string") return void response.writeHead(400).end();
    // Like a real bank, it pays once for each key. A worker that stalls counts as lost, and its call is made again with the same key.
    if (!paid.some((earlier) => earlier.key === key)) paid.push({ ...(JSON.parse(body) as { order: number; amount: number }), key });
    response.writeHead(200, { "content-type": "application/json" }).end('{"refund":"r-1"}');
  });
  await new Promise<void>((resolve) => bank.listen(0, "127.0.0.1", resolve));
  const env = { DESK_MODEL_URL: model.url, DESK_REFUNDS_URL: `http://127.0.0.1:${(bank.address() as AddressInfo).port}/` };
  cluster = await TestCluster.start({ team: join(import.meta.dirname, "../../team.ts"), coordinators: 1, workers: 1, env });
}, START_MS);
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await model?.[Symbol.asyncDispose]();
  bank?.close();
}, START_MS);

const ask = async (input: string): Promise<string> => (await cluster.submit({ input, requires: { triage: 1 } })).task;

interface Waiting extends TaskView {
  readonly waitingFor?: readonly { readonly n: number; readonly question?: string }[];
}

/** Waits for the task's question. */
const waiting = (task: string): Promise<{ readonly n: number; readonly question?: string }> =>
  eventually("the task waits for a person", async () => {
    const { waitingFor = [] } = (await cluster.ask("GET", `/v1/tasks/${task}`)).json as Waiting;
    expect(waitingFor.length).toBe(1);
    return waitingFor[0] as { readonly n: number; readonly question?: string };
  });

test("a specialist answers a question with the result of a tool, and the ticket is stored as a fact", async () => {
  const task = await cluster.outcome(await ask("I was charged twice for order 17"));
  expect(task).toMatchObject({
    status: "completed",
    output: 'About order 17: {"id":17,"item":"lamp","total":40,"status":"delivered"}',
    facts: { ticket: { category: "order", priority: "normal", sentiment: "neutral" } },
  });
  expect(task.steps?.map(({ agent }) => agent)).toEqual(["triage", "billing"]);
});

test("a small refund is paid immediately, and a large one only after a person has approved it", async () => {
  const [small, large, refused] = await Promise.all(
    ["order 17", "order 18", "order 18, please"].map((what) => ask(`a refund for ${what}`)),
  );
  expect((await cluster.outcome(small ?? "")).status).toBe("completed");
  const { question } = await waiting(large ?? "");
  expect(question).toBe('May the tool "payBack" be called with {"order":18,"amount":650}?');
  expect(paid.map(({ order }) => order)).toEqual([17]);
  const said = await cluster.cli(["tasks", "answer", large ?? "", "yes", "--data-dir", cluster.dataDir]);
  expect(said.code).toBe(0);
  expect(await cluster.outcome(large ?? "")).toMatchObject({ status: "completed", output: 'About order 18: {"refund":"r-1"}' });
  const other = await waiting(refused ?? "");
  await cluster.ask("POST", `/v1/tasks/${refused}/effects/${other.n}`, { body: { done: "no" } });
  expect((await cluster.outcome(refused ?? "")).output).toContain("did not allow this call");
  expect(paid.map(({ order, amount }) => [order, amount])).toEqual([
    [17, 40],
    [18, 650],
  ]);
});
