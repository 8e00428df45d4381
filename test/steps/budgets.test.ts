/** A budget holds, however many model calls run at once, and whichever models they use. */
import { defineAgent, defineTeam, type TeamOptions, type Turn } from "triad";
import { beforeEach, expect, test } from "vitest";
import { readCacheWrites } from "../../packages/agent-worker/src/authoring/models/price.ts";
import { priceWarnings } from "../../packages/agent-worker/src/authoring/team-warnings.ts";
import { fakeModel } from "../../packages/agent-worker/test/support/models.ts";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";
import { SmallCluster } from "./small-cluster.ts";

beforeEach(() => virtualTime()[Symbol.dispose]);

/** Each call writes 5,000 tokens, which cost 0.05 USD. */
const price = { inputUsdPerMillion: 0, outputUsdPerMillion: 10 };
const FREE = { inputUsdPerMillion: 0, outputUsdPerMillion: 0 };
const TWENTY = Array.from({ length: 20 }, (_, n) => `Topic ${n}.`);

const write = (turn: Turn, prompt: string): Promise<unknown> =>
  turn.generate({ prompt, outputTokensMax: 5_000 });
const writer = defineAgent({
  name: "writer",
  async step(turn) {
    await write(turn, turn.input);
    return turn.finish();
  },
});

function openDesk(
  work: (turn: Turn) => Promise<unknown>,
  options: Partial<TeamOptions> = { price },
) {
  const counts = { calls: 0, running: 0, mostAtOnce: 0 };
  const model = fakeModel("simulated", async () => {
    counts.calls++;
    counts.mostAtOnce = Math.max(counts.mostAtOnce, ++counts.running);
    await new Promise((resolve) => setTimeout(resolve, 1_000));
    counts.running--;
    return { text: "Text.", tokensIn: 1, tokensOut: 5_000 };
  });
  const lead = defineAgent({
    name: "lead",
    async step(turn) {
      await work(turn);
      return turn.finish();
    },
  });
  const agents = [lead, writer];
  const team = defineTeam({
    name: "desk",
    model: "openai:simulated",
    entry: "lead",
    agents,
    ...options,
  });
  const cluster = new SmallCluster(team, async () => model);
  const rest = async (): Promise<void> => {
    do await cluster.rest();
    while (cluster.passTime());
  };
  return { team, cluster, counts, rest };
}

const inParallel = (call: (turn: Turn, input: string) => Promise<unknown>) => (turn: Turn) =>
  Promise.allSettled(TWENTY.map((input) => call(turn, input)));

test.each([
  ["calls of one step", write],
  ["subagents", (turn: Turn, input: string) => turn.call("writer", { input })],
  ["background tasks", (turn: Turn, input: string) => turn.start("writer", { input })],
])("20 parallel %s stay within the budget", async (_, call) => {
  const { cluster, counts, rest } = openDesk(inParallel(call));
  cluster.open("t", "Go.", { budgetUsd: 0.2 });
  await rest();
  expect(counts).toMatchObject({ calls: 4, mostAtOnce: 4 });
});

test("a call waits for the reserved cost of others, and begins if they have cost less", async () => {
  const { cluster, counts, rest } = openDesk(
    inParallel((turn, prompt) => turn.generate({ prompt, outputTokensMax: 50_000 })),
  );
  cluster.open("t", "Go.", { budgetUsd: 1.5 });
  await rest();
  expect(counts).toMatchObject({ calls: 20, mostAtOnce: 3 });
  expect(cluster.task("t").status).toBe("completed");
});

test("the reservation of a lost worker ends with it", async () => {
  const { cluster, counts, rest } = openDesk(async (turn) => {
    if (counts.calls === 0) setTimeout(() => cluster.lose(), 500);
    await write(turn, "Hello.");
  });
  cluster.open("t", "Go.", { budgetUsd: 0.01 });
  await rest();
  expect(counts.calls).toBe(2);
  expect(cluster.task("t").status).toBe("completed");
});

test("the steps of a tenant stop at its budget, and go on when it is raised", async () => {
  const { cluster, counts, rest } = openDesk(inParallel(write));
  const limit = (usdPerMonth: number): unknown =>
    cluster.apply({ type: "LimitSpace", space: "acme", limits: { usdPerMonth }, who: "owner" });
  limit(0.2);
  cluster.open("t@acme", "Go.", { conversation: "c@acme" });
  await cluster.rest();
  expect([counts.calls, cluster.task("t@acme").status]).toEqual([4, "running"]);
  limit(5);
  await rest();
  expect([counts.calls, cluster.task("t@acme").status]).toEqual([20, "completed"]);
});

test.each([
  ["without a price is not called under a budget", {}, { budgetUsd: 1 }, "TRIAD_PRICE_MISSING"],
  ["without a price is called without a budget", {}, {}, undefined],
  ["with a price of 0 is called under a budget", { price: FREE }, { budgetUsd: 0 }, undefined],
])("a model %s", async (_, options, request, code) => {
  const { cluster, counts, rest } = openDesk((turn) => write(turn, "Hello."), options);
  cluster.open("t", "Go.", request);
  await rest();
  expect([cluster.task("t").error?.code, counts.calls]).toEqual([code, code ? 0 : 1]);
});

test("a model without a price is not called under a tenant's budget", async () => {
  const { cluster, rest } = openDesk((turn) => write(turn, "Hello."), {});
  cluster.apply({ type: "LimitSpace", space: "acme", limits: { usdPerMonth: 9 }, who: "owner" });
  cluster.open("t@acme", "Go.", { conversation: "c@acme" });
  await rest();
  expect(cluster.task("t@acme").error?.code).toBe("TRIAD_PRICE_MISSING");
});

test("the start of a team names its models without a price", () => {
  const model = ["openai:first", { model: "openai:free", price: FREE }, "openai:spare"];
  const warn = (options: Partial<TeamOptions>): readonly string[] =>
    priceWarnings(openDesk(async () => 0, options).team);
  expect(warn({ model, price })).toEqual([expect.stringMatching(/call them: openai:spare$/)]);
  expect(warn({ price })).toEqual([]);
});

test.each([
  [{ inputTokens: { cacheWrite: 7 } }, 7],
  [{ inputTokens: {}, raw: { prompt_tokens_details: { cache_write_tokens: 7 } } }, 7],
  [{ inputTokens: {}, raw: { cache_creation_input_tokens: 7 } }, 7],
  [{ inputTokens: {}, raw: { cache_creation_input_tokens: "many" } }, 0],
  [{ inputTokens: 12 }, 0],
])("the usage %j has %i cache writes", (usage, tokens) => {
  expect(readCacheWrites(usage)).toBe(tokens);
});
