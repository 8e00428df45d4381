/** `turn.usage()` of a chat agent: the same sums with and without a crash, and after Stop. */
import { generateText, type ToolSet } from "ai";
import type { ChatTurn } from "triad";
import { describe, expect, it } from "vitest";
import { calling, createModel, inputSchema, openScene, type Run } from "./chat-scene.ts";

/** Each response has 1 token in, and as many out as its prompt says. The main model has 100. */
function createScript(...rounds: readonly object[]) {
  const answers = [...rounds];
  return ({ prompt }: { readonly prompt: string }) =>
    /^\d+/.test(prompt)
      ? { text: "x".repeat(200_000), tokensIn: 1, tokensOut: Number.parseInt(prompt, 10) }
      : { text: "Done.", ...answers.shift(), tokensIn: 1, tokensOut: 100 };
}

const ask = (turn: ChatTurn, modelId: string, prompt: string): Promise<unknown> =>
  generateText({ model: turn.model(createModel(modelId), { id: modelId }), prompt });
const tool = (execute: () => unknown, options: object = {}) => ({
  inputSchema,
  execute: async () => void (await execute()),
  ...options,
});
const callInner = (turn: ChatTurn, execute: () => unknown): unknown =>
  Object(turn.tools({ inner: tool(execute) } as ToolSet)["inner"]).execute({});

/** Each tool pays the model "cheap" 7 tokens out, in two calls. */
const WORK: Readonly<Record<string, (run: Run) => object>> = {
  "a finished tool": ({ turn }) =>
    tool(() => Promise.all([ask(turn, "cheap", "3"), ask(turn, "cheap", "4")])),
  "a nested tool": ({ turn }) =>
    tool(async () => {
      await ask(turn, "cheap", "3");
      await callInner(turn, () => ask(turn, "cheap", "4"));
    }),
  "a failed tool": ({ turn }) =>
    tool(async () => {
      await ask(turn, "cheap", "3");
      await ask(turn, "cheap", "4");
      throw new Error("No sources.");
    }),
  "a retried tool": ({ turn }) => {
    const prompts = ["3", "4"];
    const execute = async (): Promise<void> => {
      await ask(turn, "cheap", prompts.shift() ?? "");
      if (prompts.length > 0) throw new Error("Busy.");
    };
    return tool(execute, { retry: { attempts: 2, backoffMs: 1 } });
  },
  "a tool with `effect: false`": ({ turn }) =>
    tool(() => ask(turn, "cheap", "3").then(() => ask(turn, "cheap", "4")), { effect: false }),
  "an interrupted tool": ({ turn, crash }) =>
    tool(async () => {
      await callInner(turn, () => ask(turn, "cheap", "3"));
      await crash();
      await ask(turn, "cheap", "4");
    }),
  "an interrupted tool that then asks something else": ({ turn, count, crash }) =>
    tool(() => ask(turn, "cheap", count === 1 ? "3" : "4").then(crash)),
};

describe.each([6, 7, 7.1] as const)("with `ai` %s, a crash loses no token", (version) => {
  it.each(Object.entries(WORK))("of %s", async (_name, work) => {
    const { conversation, bills } = openScene({
      version,
      model: createScript(calling("work"), calling("crash")),
      tools: (run) => ({ work: work(run), crash: tool(run.crash) }),
    });
    expect((await conversation.say("Hello")).status).toBe("completed");
    expect(bills).toEqual([
      { cheap: { tokensIn: 2, tokensOut: 7 }, main: { tokensIn: 3, tokensOut: 300 } },
    ]);
  });
});

it("gives a replay the sums that the first run had at the same point", async () => {
  const seen: string[][] = [[], []];
  const { conversation } = openScene({
    model: createScript(calling("work"), calling("work"), calling("crash")),
    tools: (run) => ({ work: WORK["a nested tool"]?.(run), crash: tool(run.crash) }),
    settings: ({ turn, count }) => ({
      prepareStep: () => void seen[count - 1]?.push(JSON.stringify(turn.usage())),
    }),
  });
  await conversation.say("Hello");
  expect(new Set(seen[0]).size).toBe(3);
  expect(seen[1]?.slice(0, 3)).toEqual(seen[0]);
});

it("counts only this request, also if it continues a message", async () => {
  const { conversation, bills } = openScene({
    model: createScript(calling("pay")),
    tools: ({ turn }) => ({
      pay: tool(() => ask(turn, "cheap", "3"), { needsApproval: true, answeredBy: "user" }),
    }),
  });
  await conversation.say("Pay.");
  await conversation.answer("yes");
  const main = { tokensIn: 1, tokensOut: 100 };
  expect(bills).toEqual([{ main }, { main, cheap: { tokensIn: 1, tokensOut: 3 } }]);
});

it("has the cached tokens, and the model calls inside an effect", async () => {
  const { conversation, bills } = openScene({
    model: ({ prompt }) =>
      prompt === "Summarize."
        ? { text: "Short.", tokensIn: 9, tokensInCached: 8, tokensOut: 1 }
        : { text: "Hi.", tokensIn: 1, tokensOut: 1 },
    settings: ({ turn }) => ({
      prepareStep: async () =>
        void (await turn.effect("sum", {}, () => ask(turn, "cheap", "Summarize.").then(() => 1))),
    }),
  });
  await conversation.say("Hello");
  expect(bills[0]?.["cheap"]).toEqual({ tokensIn: 9, tokensInCached: 8, tokensOut: 1 });
});

it("has the tokens of a subagent, from when the code has its answer", async () => {
  const seen: string[][] = [];
  const { conversation, bills } = openScene({
    model: createScript(calling("delegate")),
    tools: ({ turn }) => ({
      delegate: tool(() => turn.call("expert", { input: "think" }), { effect: false }),
    }),
    settings: ({ turn }) => ({ prepareStep: () => void seen.push(Object.keys(turn.usage())) }),
  });
  await conversation.say("Hello");
  expect(bills).toEqual([
    { main: { tokensIn: 2, tokensOut: 200 }, wise: { tokensIn: 1, tokensOut: 20 } },
  ]);
  expect(seen).toEqual([[], [], ["main", "wise"]]);
});

describe("Stop", () => {
  const spent = { cheap: { tokensIn: 1, tokensOut: 3 }, main: { tokensIn: 1, tokensOut: 100 } };

  it("bills the finished calls of a tool that was running, also from before a crash", async () => {
    const { conversation, bills } = openScene({
      model: createScript(calling("work")),
      tools: ({ turn, count, crash }) => ({
        work: tool(async () => {
          await (count === 1 ? ask(turn, "cheap", "3").then(crash) : turn.uuid());
          await ask(turn, "other", "0");
          await conversation.cancel();
        }),
      }),
    });
    await conversation.say("Hello");
    await expect.poll(() => bills).toEqual([{ ...spent, other: { tokensIn: 1, tokensOut: 0 } }]);
  });

  async function stopDuringSubagent(input: string, { failsReplay }: { failsReplay?: true } = {}) {
    let task = "";
    const scene = openScene({
      model: createScript(calling("work"), calling("delegate")),
      tools: ({ turn }) => ({
        work: tool(() => ask(turn, "cheap", "3")),
        delegate: tool(
          () => {
            task = turn.task;
            return turn.call("expert", { input });
          },
          { effect: false },
        ),
      }),
    });
    const { conversation, cluster } = scene;
    const reply = conversation.say("Hello");
    const { state } = cluster.leader;
    await expect.poll(() => state.task(task)?.step?.members[0]?.state).toBe("parked");
    if (input.startsWith("think"))
      await expect.poll(() => conversation.modelRequests).toHaveLength(4);
    cluster.leader.demand({ type: "EndTask", task, status: "cancelled", assign: [] });
    if (failsReplay) {
      const error = { code: "TRIAD_AGENT_UNKNOWN", message: "no worker has the agent" };
      cluster.leader.skip();
      const { fence = 0 } = state.task(task)?.step?.members[0] ?? {};
      const failure = { cause: "invalid", terminal: true, error, retryAt: 0 } as const;
      const step = { task, step: 1, member: 0, fence };
      cluster.leader.demand({ type: "StepFailed", ...step, ...failure, assign: [] });
      expect(state.task(task)).toMatchObject({ phase: "ended", status: "cancelled" });
    }
    expect((await reply).status).toBe("cancelled");
    return scene;
  }

  it.each(["wait", "book"])("saves and bills once while a subagent is to %s", async (input) => {
    const { saved, bills, conversation } = await stopDuringSubagent(input);
    await expect.poll(() => bills).toEqual([{ ...spent, main: { tokensIn: 2, tokensOut: 200 } }]);
    expect(
      saved.flatMap(({ parts }) => parts.filter((part) => "toolCallId" in part)),
    ).toMatchObject([{ type: "tool-work", state: "output-available" }, { type: "tool-delegate" }]);
    expect(conversation.modelRequests).toHaveLength(3);
  });

  it("bills what a running subagent has used", async () => {
    const { bills } = await stopDuringSubagent("think, and wait");
    expect(bills[0]?.["wise"]).toEqual({ tokensIn: 1, tokensOut: 20 });
  });

  it("ends the task without a question if the replay fails", async () => {
    const { conversation } = await stopDuringSubagent("wait", { failsReplay: true });
    expect((await conversation.say("Again.")).status).toBe("completed");
  });
});
