/**
 * How models affect a step's time and attempts. An overloaded endpoint costs only time, and a
 * hopeless wait is not repeated.
 */
import { TriadError } from "@triad/protocol";
import { expect, onTestFinished, test, vi } from "vitest";
import { defineAgent, defineTeam } from "../../src/index.ts";
import { runStep, type ScriptedModel } from "../../src/testing.ts";
import { askByPolicy } from "../support/ask-by-policy.ts";

const refused = (details: object): TriadError =>
  new TriadError("TRIAD_MODEL_FAILED", "status 429", { status: 429, retryable: true, ...details });

const ask = (model: ScriptedModel, timeoutMs: number) => {
  const agent = defineAgent({
    name: "a",
    prompt: { template: "{{input:text:required}}", version: 1 },
    timeoutMs,
    step: async (turn) => turn.finish({ output: (await turn.generate()).text }),
  });
  return runStep(defineTeam({ name: "t", agents: [agent] }), "a", { input: "hello", model });
};

test("a call that an overloaded model refuses is made again in the same attempt", async () => {
  let calls = 0;
  const model: ScriptedModel = () => {
    if (++calls < 3) throw refused({ retryAfterMs: 150 });
    return "at last";
  };
  expect(await ask(model, 60_000)).toMatchObject({ outcome: "finished", output: "at last" });
  expect(calls).toBe(3);
});

test("a step that times out in a model call names the model and the setting, and is not repeated", async () => {
  // The call must take nearly all of the step's time, so the clock stands still until it has begun.
  vi.useFakeTimers({ toFake: ["performance", "setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const called = Promise.withResolvers<void>();
  const slow: ScriptedModel = () => {
    called.resolve();
    return new Promise((resolve) => setTimeout(() => resolve("42"), 800));
  };
  const asked = ask(slow, 200);
  await called.promise;
  await vi.advanceTimersByTimeAsync(800);
  expect((await asked).error).toEqual({
    code: "TRIAD_STEP_TIMEOUT",
    message:
      "the step did not end within its 200 ms: it was waiting for the model of its agent; to allow more time, raise the agent's `timeoutMs`",
    terminal: true,
  });
});

/** The pauses of a call that is refused for ever, in a team that waits out no outage. */
async function pausesAfter(details: object, random = 0): Promise<readonly number[]> {
  const pauses: number[] = [];
  const error = new TriadError("TRIAD_MODEL_FAILED", "no", { retryable: true, ...details });
  const sleep = async (ms: number): Promise<void> => void pauses.push(ms);
  await expect(
    askByPolicy(() => Promise.reject(error), { random: () => random, sleep }),
  ).rejects.toBe(error);
  return pauses;
}

test.each([
  ["a rate limit without a time", { status: 429 }],
  ["a rate limit with a time of nothing", { status: 429, retryAfterMs: 0 }],
  ["a rate limit with hardly any time", { status: 429, retryAfterMs: 1 }],
  ["an overload", { status: 529 }],
  ["a restart behind a gateway", { status: 502 }],
  ["a server that is away", { status: 503 }],
  ["a lost connection", { status: null }],
])("a model call waits longer and longer, but not for ever, after %s", async (_what, details) => {
  expect(await pausesAfter(details)).toEqual([
    250, 375, 563, 844, 1_266, 1_898, 2_848, 4_271, 6_407, 9_611,
  ]);
});

test("a model call waits for up to an hour if the endpoint says when to come back, and never less than it says", async () => {
  const pauses = await pausesAfter({ status: 429, retryAfterMs: 3_000 });
  expect(pauses.slice(0, 12)).toEqual([
    ...Array(7).fill(3_000),
    4_271,
    6_407,
    9_611,
    14_416,
    15_000,
  ]);
  expect(pauses.reduce((sum, ms) => sum + ms, 0)).toBeGreaterThanOrEqual(3_600_000);
});

test("model calls that were refused together are repeated at different times", async () => {
  const first = async (random: number) => (await pausesAfter({ status: 429 }, random))[0];
  expect(await Promise.all([0, 0.5, 1].map(first))).toEqual([250, 313, 375]);
});

test.each([
  [
    "an error that is not retryable",
    new TriadError("TRIAD_MODEL_FAILED", "no", { status: 401, retryable: false }),
  ],
  ["a pause that is too long", refused({ retryAfterMs: 900_000 })],
  ["an answer of which a part was passed on", refused({ isPartial: true })],
  ["an error of another kind", new Error("no")],
])("a model call fails at once, without a repetition, after %s", async (_what, error) => {
  let calls = 0;
  const asked = askByPolicy(async () => {
    calls++;
    throw error;
  });
  await expect(asked).rejects.toBe(error);
  expect(calls).toBe(1);
});
