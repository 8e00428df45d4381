/**
 * A model knows of each call that was made for it. The simulated model pays whenever its request
 * shows no payment, so a call that stays hidden is paid twice.
 */
import { TriadError } from "@triad/protocol";
import fc from "fast-check";
import { defineAgent, defineTeam, defineTool, type Turn } from "triad";
import { beforeEach, expect, test } from "vitest";
import { z } from "zod";
import {
  answeringModel,
  inOnePiece,
} from "../../packages/agent-worker/src/models/answering-model.ts";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";
import { SmallCluster } from "./small-cluster.ts";

beforeEach(() => virtualTime()[Symbol.dispose]);

const scenarios = fc.record({
  /** The agents that are called on the way to the one that pays. */
  depth: fc.integer({ min: 0, max: 2 }),
  tool: fc.constantFrom("plain", "approved", "timesOut", "asks", "sleepsInside", "asksInside"),
  /** This agent's model fails for good in its first request after the payment. */
  failing: fc.option(fc.integer({ min: 0, max: 2 })),
  /** The worker is lost, or the task is cancelled, before these commands. */
  crashAt: fc.option(fc.integer({ min: 1, max: 20 })),
  cancelAt: fc.option(fc.integer({ min: 1, max: 14 })),
  actions: fc.array(fc.constantFrom("write", "answer", "cancel", "wait"), { maxLength: 5 }),
});
type Scenario = typeof scenarios extends fc.Arbitrary<infer Value> ? Value : never;

function createTeam({ depth, tool }: Scenario, bank: Set<string>) {
  const askOperator = (turn: Turn) => turn.ask("HIDDEN question", { answeredBy: "staff" });
  const pay = defineTool({
    description: "Pays.",
    inputSchema: z.object({}),
    needsApproval: tool === "approved",
    ...(tool.endsWith("Inside") && { effect: false }),
    async execute(_input, { key, turn }) {
      if (key !== "") bank.add(key);
      else await turn.effect("transfer", "HIDDEN input", (own) => bank.add(own) && "HIDDEN result");
      if (tool === "timesOut") throw new DOMException("too slow", "TimeoutError");
      if (tool === "sleepsInside") await turn.sleep("1h");
      if (tool.startsWith("asks")) await askOperator(turn);
      return "RECEIPT";
    },
  });
  const agents = Array.from({ length: depth + 1 }, (_, n) =>
    defineAgent({
      name: `a${n}`,
      instructions: "Help.",
      retry: { attempts: 1 },
      ...(n === depth ? { tools: { pay } } : { calls: [`a${n + 1}`] }),
    }),
  );
  return defineTeam({ name: "shop", model: "openai:simulated", agents });
}

async function play(scenario: Scenario): Promise<void> {
  const bank = new Set<string>();
  const requests: { n: number; text: string; wasPaid: boolean }[] = [];
  let { failing } = scenario;
  const cluster = new SmallCluster(createTeam(scenario, bank), async (agent) =>
    answeringModel(
      "simulated",
      inOnePiece(async ({ request }) => {
        const n = Number(agent.slice(1));
        const text = JSON.stringify(request.messages);
        requests.push({ n, text, wasPaid: bank.size > 0 });
        if (n === failing && bank.size > 0) {
          failing = null;
          throw new TriadError("TRIAD_MODEL_UNKNOWN", "the model is gone");
        }
        const usage = { tokensIn: 1, tokensOut: 1 };
        if (
          /\bpay\b/.test(text) ||
          JSON.stringify(request.messages?.at(-1)).includes("tool-result")
        )
          return { text: "Noted.", ...usage };
        const call =
          n === scenario.depth
            ? { name: "pay", input: {} }
            : { name: `ask_a${n + 1}`, input: { input: "Refund it." } };
        return { text: "", calls: [{ id: "call", ...call }], ...usage };
      }),
    ),
  );
  const write = (): string => cluster.say("chat", "Refund it.", { to: "a0", user: "ada" });
  const first = write();
  const cancel = () =>
    cluster.apply({ type: "EndTask", task: first, status: "cancelled", assign: [] });
  let commands = 0;
  cluster.onCommand = () => {
    if (++commands === scenario.crashAt) cluster.lose();
    if (commands === scenario.cancelAt) cancel();
  };
  for (const action of [...scenario.actions, "write", "answer", "write"]) {
    await cluster.rest();
    if (action === "write") write();
    if (action === "cancel") cancel();
    if (action === "wait") cluster.passTime();
    if (action === "answer")
      for (const question of cluster.questions()) cluster.answer(question, '"yes"');
  }
  await cluster.rest();

  expect(bank.size).toBeLessThanOrEqual(1);
  if (scenario.cancelAt === null && !scenario.actions.includes("cancel")) expect(bank.size).toBe(1);
  for (const { n, text, wasPaid } of requests) {
    if (wasPaid) expect(text).toMatch(/\bpay\b/);
    expect(text).not.toContain("HIDDEN");
    if (n < scenario.depth) expect(text).not.toContain("RECEIPT");
  }
}

test("nobody pays twice, however a task ends and whichever agent has paid", () =>
  fc.assert(fc.asyncProperty(scenarios, play), { numRuns: 150 }));
