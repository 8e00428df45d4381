/**
 * What a step writes to the log about its effects, and what it does with the log's answers. A call
 * is made only after its intent is in the log.
 */
import { type CommandResult, limits, type ModelAnswer } from "@triad/protocol";
import pino from "pino";
import { describe, expect, test } from "vitest";
import { defineAgent, defineTeam, type StepAgentOptions } from "../../src/index.ts";
import type { Model, ModelRequest } from "../../src/model.ts";
import type { ModelCall, StepOutcome } from "../../src/ports.ts";
import { ConversationMemory } from "../../src/steps/conversation-memory.ts";
import { StepRunner } from "../../src/steps/step-runner.ts";
import { dispatchOf, sha256, until } from "../support/make.ts";
import { ManualClock, settle } from "../support/manual-clock.ts";
import { MemoryJournal } from "../support/memory-journal.ts";
import { fakeModel, MODELS_ONLY } from "../support/models.ts";

type Step = StepAgentOptions["step"];

/**
 * Starts a step again and again with the same journal, as after lost workers and failed attempts.
 */
class Starts {
  readonly journal = new MemoryJournal();
  readonly clock = new ManualClock();
  readonly deltas: string[] = [];
  readonly modelCalls: ModelCall[] = [];
  readonly requests: ModelRequest[] = [];
  readonly outcomes = new Map<number, StepOutcome>();
  private readonly runner: StepRunner;
  private fence = 0;

  constructor(step: Step, model: (request: ModelRequest) => string | ModelAnswer = () => "answer") {
    const agent = defineAgent({
      name: "a",
      prompt: { template: "{{input:text}}", version: 1 },
      model: "fake:m",
      timeoutMs: 1_000,
      step,
    });
    const answer = async (request: ModelRequest) => {
      this.requests.push(request);
      const said = model(request);
      return typeof said === "string" ? { text: said, tokensIn: 3, tokensOut: 2 } : said;
    };
    const fake: Model = fakeModel("fake", answer);
    const unasked = () => Promise.reject(new Error("nobody was to be asked"));
    const nobody = { read: unasked, readBody: unasked, ask: unasked };
    this.runner = new StepRunner(
      defineTeam({ name: "t", agents: [agent] }),
      this.clock,
      {
        memory: new ConversationMemory(nobody, sha256),
        effects: this.journal,
        log: pino({ level: "silent" }),
        nowMs: () => this.clock.monotonicMs(),
        model: () => Promise.resolve(fake),
        sdk: MODELS_ONLY,
        emit: (_fence, text) => void this.deltas.push(text),
        modelCalled: (call) => void this.modelCalls.push(call),
      },
      {
        started: () => undefined,
        ended: (fence, outcome) => void this.outcomes.set(fence, outcome),
      },
    );
  }

  /** Starts the step with everything that is journaled so far. Returns the fence. */
  begin(attempt = 1): number {
    this.journal.attempt = attempt;
    const fence = ++this.fence;
    this.runner.run(
      dispatchOf(fence, "a", "in", {
        task: "t",
        attempt,
        start: fence,
        effects: [...this.journal.entries.values()],
      }),
    );
    return fence;
  }

  async start(attempt = 1): Promise<StepOutcome> {
    const fence = this.begin(attempt);
    await until(() => this.outcomes.has(fence), "the end of the start");
    return this.outcomes.get(fence)!;
  }

  abort(fence: number): void {
    this.runner.abort(fence);
  }
}

describe("an effect with a known outcome", () => {
  test("returns its result in later starts and attempts without another call", async () => {
    const keys: string[] = [];
    const starts = new Starts(async (turn) => {
      const seat = await turn.effect("book", { seat: 7 }, (key) => {
        keys.push(key);
        return { booked: 7, gone: undefined };
      });
      return turn.finish({ output: seat });
    });
    for (const attempt of [1, 1, 2])
      expect(await starts.start(attempt)).toMatchObject({
        kind: "finished",
        output: '{"booked":7}',
      });
    expect(keys).toEqual([expect.stringMatching(/^[0-9a-f]{64}$/)]);
    expect(starts.journal.said).toEqual(["intend 1", "returned 1"]);
  });

  test("returns undefined again if it returned undefined", async () => {
    const starts = new Starts(async (turn) =>
      turn.finish({ output: `${await turn.effect("tell", null, () => undefined)}` }),
    );
    for (const attempt of [1, 1])
      expect(await starts.start(attempt)).toMatchObject({ output: "undefined" });
    expect(starts.journal.said).toEqual(["intend 1", "returned 1"]);
  });
});

describe("an effect without a known outcome", () => {
  test("is called only after its intent and all earlier outcomes are in the log", async () => {
    const order: string[] = [];
    const starts = new Starts(async (turn) => {
      await turn.effect("one", null, () => void order.push("one"));
      order.push("between");
      await turn.effect("two", null, () => void order.push("two"));
      return turn.finish();
    });
    const gates = new Map<string, PromiseWithResolvers<undefined>>();
    starts.journal.answer = (command) => {
      const gate = Promise.withResolvers<undefined>();
      gates.set(`${command.type} ${command.n}`, gate);
      return gate.promise as Promise<never>;
    };
    const open = async (what: string) => {
      gates.get(what)?.resolve(undefined);
      await settle();
    };
    const fence = starts.begin();
    await settle();
    expect(order).toEqual([]);
    await open("EffectIntended 1");
    // The outcome of the first call and the intent of the second are sent together.
    expect(order).toEqual(["one", "between"]);
    expect([...gates.keys()]).toEqual(["EffectIntended 1", "EffectDone 1", "EffectIntended 2"]);
    await open("EffectIntended 2");
    expect(order).toEqual(["one", "between"]);
    await open("EffectDone 1");
    expect(order).toEqual(["one", "between", "two"]);
    await open("EffectDone 2");
    expect(starts.outcomes.get(fence)?.kind).toBe("finished");
  });

  test("is not called if its step waits for a person, and no more of the agent's code runs", async () => {
    let calls = 0;
    const starts = new Starts(
      (turn) => turn.effect("pay", null, () => ++calls).finally(() => ++calls) as never,
    );
    starts.journal.answer = () => ({ outcome: "ok", effect: { round: 0, parked: true } });
    expect(await starts.start()).toMatchObject({ kind: "aborted" });
    expect(calls).toBe(0);
  });

  test.each<CommandResult>([{ outcome: "fenced" }, { outcome: "ended" }])(
    "is not called if its intent is answered with %j",
    async (answer) => {
      let calls = 0;
      const starts = new Starts(async (turn) =>
        turn.finish({ output: await turn.effect("pay", null, () => ++calls) }),
      );
      starts.journal.answer = () => answer;
      expect(await starts.start()).toMatchObject({
        kind: "failed",
        error: { code: "TRIAD_CANCELLED" },
      });
      expect(calls).toBe(0);
    },
  );

  test("waits for a leader, and is not called if the step is aborted meanwhile", async () => {
    let calls = 0;
    const starts = new Starts(async (turn) =>
      turn.finish({ output: await turn.effect("pay", null, () => ++calls) }),
    );
    starts.journal.answer = () => new Promise<never>(() => undefined);
    const fence = starts.begin();
    await settle();
    starts.abort(fence);
    await settle();
    expect(starts.outcomes.get(fence)).toMatchObject({ kind: "aborted" });
    expect(calls).toBe(0);
  });

  test("records no outcome if the step was aborted during the call", async () => {
    const starts = new Starts(async (turn) => {
      await turn.effect("slow", null, () => {
        const { promise, reject } = Promise.withResolvers<never>();
        turn.signal.addEventListener("abort", () => reject(turn.signal.reason));
        return promise;
      });
      return turn.finish();
    });
    const fence = starts.begin();
    await settle();
    starts.abort(fence);
    await settle();
    expect(starts.journal.said).toEqual(["intend 1"]);
  });

  test("gets a new key if the log counts the repetition as a new call", async () => {
    const keys: string[] = [];
    const starts = new Starts(async (turn) =>
      turn.finish({ output: await turn.effect("pay", null, (key) => void keys.push(key)) }),
    );
    for (const round of [0, 1, 1]) {
      starts.journal.answer = (command) =>
        command.type === "EffectIntended"
          ? { outcome: "ok", effect: { round, parked: false } }
          : { outcome: "ok" };
      await starts.start();
    }
    expect(keys[0]).not.toBe(keys[1]);
    expect(keys[1]).toBe(keys[2]);
  });
});

describe("an invalid effect", () => {
  test.each<[string, string, Step]>([
    [
      "a call within a call",
      "TRIAD_STEP_INVALID",
      async (turn) => turn.effect("a", 1, () => turn.effect("b", 2, () => 3)),
    ],
    ["no name", "TRIAD_STEP_INVALID", async (turn) => turn.effect("", 1, () => 3)],
    [
      "an unknown policy",
      "TRIAD_STEP_INVALID",
      async (turn) => turn.effect("a", 1, () => 3, { onDoubt: "guess" as never }),
    ],
    [
      "too many",
      "TRIAD_EFFECTS_TOO_MANY",
      async (turn) => {
        for (let i = 0; i <= limits.EFFECTS_MAX; i++) await turn.effect("a", i, () => i);
        return turn.finish();
      },
    ],
  ] as [string, string, Step][])(
    "fails the step without a retry: %s, %s",
    async (_what, code, step) => {
      expect(await new Starts(step).start()).toMatchObject({
        kind: "failed",
        terminal: true,
        error: { code },
      });
    },
  );

  test("fails the step if the log refuses its outcome", async () => {
    const starts = new Starts(async (turn) => {
      await turn.effect("a", 1, () => 1);
      await turn.effect("b", 1, () => 1);
      return turn.finish();
    });
    starts.journal.answer = (command) =>
      command.type === "EffectDone"
        ? { outcome: "refused", code: "TRIAD_EFFECTS_TOO_LARGE", message: "full" }
        : undefined;
    expect(await starts.start()).toMatchObject({
      kind: "failed",
      terminal: true,
      error: { code: "TRIAD_EFFECTS_TOO_LARGE" },
    });
  });
});

describe("turn.generate", () => {
  test("returns a recorded answer without a new request, counts its usage, and streams it again in a new attempt", async () => {
    const starts = new Starts(async (turn) => {
      const { text } = await turn.generate({ prompt: "p", stream: true });
      return turn.finish({ output: text });
    });
    for (const attempt of [1, 1, 2]) {
      expect(await starts.start(attempt)).toMatchObject({
        output: "answer",
        usage: { tokensIn: 3, tokensOut: 2 },
      });
    }
    expect([starts.requests.length, starts.modelCalls.length]).toEqual([1, 1]);
    expect(starts.requests[0]?.idempotencyKey).toMatch(/^[0-9a-f]{64}$/);
    expect(starts.deltas).toEqual(["answer", "answer"]);
  });
});
