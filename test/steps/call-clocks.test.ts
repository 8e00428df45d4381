/** A tool or an effect has its own clock, and a step's time counts from its last result. */
import { defineAgent, defineTeam, defineTool, type ToolCallContext, type Turn } from "triad";
import { testConversation } from "triad/testing";
import { expect, test } from "vitest";
import { z } from "zod";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";

const SECOND = 1_000;
const BUILD = { calls: [{ name: "build", input: {} }] };
const pause = (ms: number): Promise<string> =>
  new Promise((resolve) => setTimeout(() => resolve("built"), ms));

/** The tool ignores its signal. The model calls it once for each of these times. */
async function runBuilds(seconds: readonly number[], tool: object = {}) {
  using _time = virtualTime();
  const log: string[] = [];
  const times = [...seconds];
  async function execute(_input: object, { abortSignal }: ToolCallContext): Promise<string> {
    log.push("start");
    abortSignal.addEventListener("abort", () => log.push("abort"));
    return pause((times.shift() ?? 0) * SECOND).finally(() => log.push("end"));
  }
  const build = defineTool({ description: "Builds.", inputSchema: z.object({}), execute, ...tool });
  const agents = [
    defineAgent({
      name: "builder",
      instructions: "Build.",
      timeoutMs: 5 * SECOND,
      tools: { build },
    }),
  ];
  const chat = testConversation(defineTeam({ name: "ci", model: "openai:simulated", agents }), {
    model: [...seconds.map(() => BUILD), "Done."],
  });
  expect((await chat.say("Build it.")).output).toBe("Done.");
  return {
    log: log.join(" "),
    result: JSON.stringify(chat.modelRequests.at(-1)?.messages?.at(-1)),
  };
}

async function runJob(step: (turn: Turn) => Promise<unknown>, options: object = {}) {
  using _time = virtualTime();
  const job = defineAgent({
    name: "job",
    retry: { attempts: 1 },
    timeoutMs: 5 * SECOND,
    step: async (turn) => turn.finish({ output: String(await step(turn)) }),
    ...options,
  });
  const slow = defineAgent({
    name: "slow",
    step: (turn) => turn.sleep("1h").then(() => turn.finish()),
  });
  const team = defineTeam({
    name: "jobs",
    model: "openai:simulated",
    entry: "job",
    agents: [job, slow],
  });
  const chat = testConversation(team, { model: () => pause(2 * SECOND) });
  return { ...(await chat.say("Go.")), chat };
}

test("a tool runs until its own limit, beyond its agent's", async () => {
  const { log, result } = await runBuilds([7], { timeoutMs: 30 * SECOND });
  expect([log, result]).toEqual(["start end", expect.stringContaining("built")]);
});

test("a tool that its agent's limit cuts off is not repeated", async () => {
  const { log, result } = await runBuilds([7]);
  expect([log, result]).toEqual(["start abort", expect.stringContaining("outcome is unknown")]);
});

test("a repeat waits for a call that still runs, for one more time limit", async () => {
  expect((await runBuilds([7, 1])).log).toBe("start abort end start end");
  expect((await runBuilds([7], { readOnly: true })).log).toBe("start abort end start end");
  const { log, result } = await runBuilds([20, 1]);
  expect([log, result]).toEqual(["start abort start end", expect.stringContaining("built")]);
});

test("a step works as long as it gets results", async () => {
  const { output } = await runJob(async (turn) => {
    for (let i = 0; i < 5; i++) await turn.generate({ prompt: `Draft ${i}` });
    return turn.effect("export", {}, () => pause(8 * SECOND), { timeoutMs: 9 * SECOND });
  });
  expect(output).toBe("built");
});

test("a step without a result ends, and an effect's limit fires only its own signal", async () => {
  const aborted: boolean[] = [];
  const { error } = await runJob(async (turn) => {
    const run = (): Promise<unknown> => pause(2_000).then(() => aborted.push(turn.signal.aborted));
    await expect(turn.effect("slow", {}, run, { timeoutMs: 1_500 })).rejects.toThrow("1500 ms");
    await pause(SECOND);
    aborted.push(turn.signal.aborted);
    return pause(5 * SECOND);
  });
  expect([error?.code, aborted]).toEqual(["TRIAD_STEP_TIMEOUT", [true, true, false]]);
});

test("a faulty loop ends at `modelCallsMax`", async () => {
  const loop = async (turn: Turn): Promise<never> => {
    for (;;) await turn.generate({ prompt: "Again." });
  };
  const { error, chat } = await runJob(loop, { modelCallsMax: 3 });
  expect(error?.message).toContain("raise the agent's `modelCallsMax`");
  expect(chat.modelRequests).toHaveLength(3);
});

test("a call without `await` gets a warning, and one that loses a race gets none", async () => {
  const forgotten = await runJob(async (turn) => void turn.call("slow", { input: "Work." }));
  expect(forgotten.chat.warnings.join()).toContain("use `turn.start`");
  const raced = await runJob((turn) =>
    Promise.race([turn.call("slow", { input: "Work." }), turn.sleep(10)]),
  );
  await raced.chat.wait("1m");
  expect(raced.chat.warnings).toEqual([]);
});
