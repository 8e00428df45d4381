/**
 * Steps that call other agents, run with the worker's own runner. Answers may arrive in any order.
 */
import { describe, expect, test } from "vitest";
import { z } from "zod";
import { defineAgent, defineTeam, type Turn } from "../../src/index.ts";
import { runStep } from "../../src/testing.ts";
import { StepStarts } from "../support/step-starts.ts";

const prompt = { template: "{{input:text:required}}", version: 1 };
const team = (step: (turn: Turn) => ReturnType<Parameters<typeof defineAgent>[0]["step"]>) =>
  defineTeam({ name: "calls", agents: [defineAgent({ name: "lead", prompt, step })] });

describe("turn.call", () => {
  test("returns the answers of the called agents and calls each one only once", async () => {
    let starts = 0;
    const run = await runStep(
      team(async (turn) => {
        starts++;
        const [a, b] = await Promise.all([
          turn.call("reader", { input: "page 1" }),
          turn.call({ requires: { reading: 1 } }, { input: { page: 2 } }),
        ]);
        const sum = await turn.call("writer", { input: `${a.output} ${b.output}` });
        return turn.finish({ output: sum.output });
      }),
      "lead",
      {
        input: "x",
        calls: {
          reader: (input) => `read ${input}`,
          writer: (input) => input.toUpperCase(),
          "*": (input) => `found ${input}`,
        },
      },
    );
    expect([run.outcome, run.output, run.error]).toEqual([
      "finished",
      'READ PAGE 1 FOUND {"PAGE":2}',
      undefined,
    ]);
    expect(starts).toBeGreaterThan(2);
  });

  test("throws when the call fails, and the step can handle the error", async () => {
    const run = await runStep(
      team(async (turn) => {
        const answer = await turn
          .call("nobody", { input: "x" })
          .catch((error: Error & { code?: string }) => ({ output: error.code ?? "" }));
        return turn.finish({ output: answer.output });
      }),
      "lead",
      { input: "x" },
    );
    expect(run.output).toBe("TRIAD_CALL_FAILED");
  });

  test("refuses a text above the limit by naming the call, the size and the limit", async () => {
    const calling = team(async (turn) =>
      turn.finish({ output: (await turn.call("reader", { input: "x".repeat(4_200_000) })).output }),
    );
    const run = await runStep(calling, "lead", { input: "x", calls: { "*": (input) => input } });
    expect([run.outcome, run.error?.code]).toEqual(["failed", "TRIAD_BODY_TOO_LARGE"]);
    expect(run.error?.message).toMatch(
      /call to "reader" has 4200000 bytes; at most 4194304 are allowed/,
    );
  });
});

describe("the schema of a call", () => {
  const count = z.object({ words: z.number() });
  const counting = (schema: typeof count, said: string) =>
    runStep(
      team(async (turn) => {
        const { output } = await turn.call("counter", { input: "a b", schema });
        return turn.finish({ output: output.words + 1 });
      }),
      "lead",
      { input: "x", calls: { counter: () => said } },
    );

  test("gives the answer its type, also if a model put words around it", async () => {
    expect(await counting(count, '{"words":2}')).toMatchObject({
      outcome: "finished",
      output: "3",
    });
    expect((await counting(count, 'Here it is:\n```json\n{"words":2}\n```')).output).toBe("3");
  });

  test("refuses an answer that does not fit, for good, because the agent is not asked again", async () => {
    const { outcome, error } = await counting(count, '{"words":"two"}');
    expect([outcome, error?.code]).toEqual(["failed", "TRIAD_OUTPUT_INVALID"]);
    expect(error?.message).toMatch(
      /^the answer of agent "counter" \(task \S+\) does not fit the schema: words: /,
    );
    expect((await counting("{}" as never, "{}")).error?.code).toBe("TRIAD_STEP_INVALID");
  });

  test("holds for all answers of a fan-out, and may be one for texts", async () => {
    const run = await runStep(
      team(async (turn) => {
        const calls = ["one", "2", "three"].map((input) => ({ to: "reader", input }));
        const texts = await turn.fanOut(calls, { schema: z.string() });
        const numbers = await turn.fanOut(calls, { schema: z.number(), onError: "keep" });
        return turn.finish({
          output: [
            ...texts.map(({ output }) => output),
            ...numbers.map((one) => (one.error === undefined ? one.output * 2 : one.error.code)),
          ],
        });
      }),
      "lead",
      { input: "x", calls: { reader: (input) => input } },
    );
    expect(JSON.parse(run.output)).toEqual([
      "one",
      "2",
      "three",
      "TRIAD_OUTPUT_INVALID",
      4,
      "TRIAD_OUTPUT_INVALID",
    ]);
  });
});

test("turn.fanOut returns answers in the order of its list, with errors as values if onError is keep", async () => {
  const run = await runStep(
    team(async (turn) => {
      const calls = Array.from({ length: 40 }, (_, i) => ({
        to: i === 7 ? "nobody" : "reader",
        input: `${i}`,
      }));
      const all = await turn.fanOut(calls, { atOnce: 5, onError: "keep" });
      return turn.finish({ output: all.map((one) => one.error?.code ?? one.output).join() });
    }),
    "lead",
    { input: "x", calls: { reader: (input) => input } },
  );
  expect(run.output).toBe(
    Array.from({ length: 40 }, (_, i) => (i === 7 ? "TRIAD_CALL_FAILED" : `${i}`)).join(),
  );
});

test("turn.sleep ends by itself in a test of a step", async () => {
  const run = await runStep(
    team(async (turn) => {
      await turn.sleep("2 days");
      await turn.sleep(new Date("2090-01-01T08:00Z"));
      await turn.sleep("tomorrow at 9 in Berlin");
      return turn.finish({ output: "awake" });
    }),
    "lead",
    { input: "x" },
  );
  expect(run.output).toBe("awake");
});

test("turn.sleep limits the time of an effect", async () => {
  const run = await runStep(
    team(async (turn) => {
      const slow = turn.effect(
        "slow",
        {},
        () => new Promise((resolve) => setTimeout(() => resolve("done"), 300)),
      );
      return turn.finish({ output: await Promise.race([slow, turn.sleep(30).then(() => "late")]) });
    }),
    "lead",
    { input: "x" },
  );
  expect([run.error, run.output]).toEqual([undefined, "late"]);
});

test("turn.sleep with a time that differs at each start sleeps only once", async () => {
  const starts = new StepStarts(async (turn) => {
    await turn.sleep(new Date(Date.now() + 90_500));
    return turn.finish({ output: "awake" });
  });
  expect(await starts.start()).toMatchObject({ kind: "waits" });
  starts.journal.wake();
  expect(await starts.start()).toMatchObject({ output: "awake" });
});

test("questions and sleeps in parallel branches wait at the same time, and Promise.race can use the first", async () => {
  const starts = new StepStarts(async (turn) => {
    const approved = await Promise.all([
      turn.ask("May it be paid, Ada?"),
      turn.ask("May it be paid, Ben?"),
    ]);
    const first = await Promise.race([
      turn.ask("When?"),
      turn.sleep("2 days").then(() => "nobody said"),
    ]);
    return turn.finish({ output: [...approved, first].join() });
  });
  expect(await starts.start()).toMatchObject({ kind: "waits" });
  expect(starts.journal.openEffects).toHaveLength(2);
  starts.journal.resolve({ value: '"Ada says yes"' });
  expect(await starts.start()).toMatchObject({ kind: "waits" });
  starts.journal.resolve({ value: '"Ben too"' });
  expect(await starts.start()).toMatchObject({ kind: "waits" });
  starts.journal.wake();
  expect(await starts.start()).toMatchObject({ output: "Ada says yes,Ben too,nobody said" });
});

test("turn.fanOut starts no further calls after one has failed", async () => {
  const called: string[] = [];
  const read = (input: string): string => {
    called.push(input);
    return input;
  };
  const run = await runStep(
    team(async (turn) => {
      const calls = ["bad", "b", "c", "d", "e"].map((input) => ({
        to: input === "bad" ? "nobody" : "reader",
        input,
      }));
      const error: unknown = await turn
        .fanOut(calls, { atOnce: 2 })
        .catch((reason: unknown) => reason);
      await turn.sleep("1 day");
      return turn.finish({ output: (error as Error).message });
    }),
    "lead",
    { input: "x", calls: { reader: read } },
  );
  expect([run.outcome, called]).toEqual(["finished", ["b"]]);
});

test.each([
  ["the error of the call", (error: unknown) => error],
  [
    "an error with that error as its cause",
    (error: unknown) => new Error("no answer", { cause: error }),
  ],
  ["another error", () => new Error("no answer")],
])(
  "a step that throws %s fails without another attempt, because the called agent had its own",
  async (_what, errorOf) => {
    const starts = new StepStarts(async (turn) => {
      const { output } = await turn.call("payer", { input: "order 7" }).catch((error: unknown) => {
        throw errorOf(error);
      });
      return turn.finish({ output });
    });
    await starts.start();
    // A person who has mended the cause can retry the task: then the agent is called again.
    expect(await starts.start()).toMatchObject({ kind: "failed", terminal: true, again: [1] });
  },
);
