/** Tools in the shapes of other frameworks. `scripts/test frameworks` runs the real ones. */
import type { LanguageModelV4GenerateResult } from "@ai-sdk/provider";
import { expect, test } from "vitest";
import { defineAgent, defineTeam, type Turn } from "../../src/index.ts";
import { runStep, type StepRun } from "../../src/testing.ts";
import { UnrecordedTools } from "../../src/tools/unrecorded-tools.ts";

type Work = (amount: number, context: { readonly key?: string }) => unknown;
const MASTRA = { [Symbol.for("mastra.core.tool.Tool")]: true, id: "pay" };
const isLarge = (amount: number): boolean => amount > 100;

class ChainTool {
  readonly name = "pay";
  readonly needsApproval = isLarge;
  readonly func: Work;
  constructor(func: Work) {
    this.func = func;
  }
  invoke(amount: number): unknown {
    return this._call(amount, undefined, {});
  }
  _call(amount: number, _manager: unknown, config: object): unknown {
    return this.func(amount, config);
  }
}

const FRAMEWORKS: Readonly<Record<string, (turn: Turn, work: Work, amount: number) => unknown>> = {
  "the OpenAI Agents SDK": (turn, work, amount) => {
    const invoke = (_run: unknown, text: string, details: object): unknown =>
      work(Number(text), details);
    const needsApproval = (_run: unknown, input: number): boolean => isLarge(input);
    return turn
      .tools([{ type: "function", name: "pay", invoke, needsApproval }])[0]
      ?.invoke({}, String(amount), {});
  },
  Mastra: (turn, execute, amount) =>
    turn.tools({ pay: { ...MASTRA, execute, requireApproval: isLarge } }).pay.execute(amount, {}),
  LangChain: (turn, work, amount) => turn.tools([new ChainTool(work)])[0]?.invoke(amount),
};

function run(work: (turn: Turn) => unknown, answers: readonly string[] = []): Promise<StepRun> {
  const agent = defineAgent({
    name: "a",
    prompt: { template: "x" },
    step: async (turn) => turn.finish({ output: await work(turn) }),
  });
  return runStep(defineTeam({ name: "t", agents: [agent] }), "a", { input: "x", answers });
}

test.each(Object.entries(FRAMEWORKS))(
  "a tool of %s runs once, with a key, and only if it is approved",
  async (_name, call) => {
    const keys: unknown[] = [];
    const pay: Work = (amount, { key }) => keys.push(key) && `paid ${amount}`;
    const payAll = async (turn: Turn): Promise<string> => {
      const results: unknown[] = [];
      for (const amount of [1, 200, 300])
        results.push(await Promise.resolve(call(turn, pay, amount)).catch(String));
      return results.join();
    };
    expect((await run(payAll, ["yes", "no"])).output).toMatch(/^paid 1,paid 200,.*did not allow/);
    expect([keys.length, new Set(keys).size]).toEqual([2, 2]);
  },
);

const chain = (work: Work) => (turn: Turn) =>
  Promise.resolve(turn.tools({ pay: new ChainTool(work) }).pay.invoke(1)).catch(String);

test.each([
  [
    '"pay" suspends',
    (turn: Turn) => turn.tools({ pay: { ...MASTRA, execute: isLarge, suspendSchema: {} } }),
  ],
  ['"pay" returns a Command', chain(() => Object.fromEntries([["lc_direct_tool_output", true]]))],
  ['"pay" interrupts', chain(() => Promise.reject(Object.fromEntries([["is_bubble_up", true]])))],
  ["needs a `name`", (turn: Turn) => turn.tools([{ execute: isLarge }])],
])("the step fails, even if the framework catches the error: %s", async (words, work) => {
  expect((await run(work)).error).toMatchObject({
    code: "TRIAD_STEP_INVALID",
    message: expect.stringContaining(words),
  });
});

test("a tool that is not recorded is named once", () => {
  const tools = new UnrecordedTools();
  tools.exempt("pay");
  const content = ["pay", "mail", "transfer_to_seats", "mail"].map((toolName) => ({
    type: "tool-call",
    toolName,
  }));
  expect([...tools.warnings({ content } as LanguageModelV4GenerateResult)]).toEqual([
    expect.stringContaining('"mail"'),
  ]);
});
