/**
 * The step runner with a manual clock: each dispatch has exactly one outcome, whatever the step
 * does.
 */
import { CONTEXT_DIM, floatsToBytes, limits, TriadError } from "@triad/protocol";
import { contextAfter } from "@triad/protocol/negotiation";
import pino from "pino";
import { describe, expect, test } from "vitest";
import { defineAgent, defineTeam, type StepAgentOptions, type Turn } from "../../src/index.ts";
import type { Model } from "../../src/model.ts";
import type { ModelCall, StepOutcome } from "../../src/ports.ts";
import { ConversationMemory } from "../../src/steps/conversation-memory.ts";
import { SETTLE_GRACE_MS, StepRunner } from "../../src/steps/step-runner.ts";
import { chainOf, dispatchOf, sha256, until } from "../support/make.ts";
import { ManualClock, settle } from "../support/manual-clock.ts";
import { MemoryJournal } from "../support/memory-journal.ts";
import { fakeModel, MODELS_ONLY } from "../support/models.ts";

type Step = StepAgentOptions["step"];

interface Bench {
  readonly clock: ManualClock;
  readonly runner: StepRunner;
  readonly outcomes: Map<number, StepOutcome>;
  readonly deltas: string[];
  readonly calls: ModelCall[];
  readonly order: string[];
  readonly journal: MemoryJournal;
  /** Lines of the worker's log. */
  readonly logged: Readonly<Record<string, unknown>>[];
}

function bench(step: Step, more: Partial<StepAgentOptions> = {}, model?: Model): Bench {
  const clock = new ManualClock();
  const outcomes = new Map<number, StepOutcome>();
  const deltas: string[] = [];
  const calls: ModelCall[] = [];
  const order: string[] = [];
  const journal = new MemoryJournal();
  const logged: Readonly<Record<string, unknown>>[] = [];
  const team = defineTeam({
    name: "t",
    agents: [
      defineAgent({
        name: "a",
        prompt: { template: "{{agent:text}}: {{input:text:required}} {{facts:json}}", version: 1 },
        timeoutMs: 1_000,
        step,
        ...more,
      }),
    ],
  });
  const unasked = () => Promise.reject(new Error("nobody was to be asked"));
  const memory = new ConversationMemory({ read: unasked, readBody: unasked, ask: unasked }, sha256);
  const runner = new StepRunner(
    team,
    clock,
    {
      memory,
      effects: journal,
      log: pino({}, { write: (line) => logged.push(JSON.parse(line) as (typeof logged)[number]) }),
      nowMs: () => clock.monotonicMs(),
      sleep: (ms) => new Promise<void>((resolve) => clock.schedule(ms, resolve)),
      model: () => (model ? Promise.resolve(model) : Promise.reject(new Error("no model"))),
      sdk: MODELS_ONLY,
      emit: (_fence, text) => deltas.push(text),
      modelCalled: (call) => calls.push(call),
    },
    {
      started: (fence) => order.push(`started ${fence}`),
      ended: (fence, outcome) => {
        if (outcomes.has(fence)) throw new Error(`a second outcome for ${fence}`);
        order.push(`ended ${fence}`);
        outcomes.set(fence, outcome);
      },
    },
  );
  return { clock, runner, outcomes, deltas, calls, order, journal, logged };
}

/** Runs one dispatch of agent `a` and returns the outcome. */
async function outcomeOf(
  step: Step,
  more: Parameters<typeof dispatchOf>[3] = {},
): Promise<StepOutcome> {
  const b = bench(step);
  b.runner.run(dispatchOf(1, "a", "hello", more));
  await settle();
  const outcome = b.outcomes.get(1);
  if (outcome === undefined) throw new Error("the step has not ended");
  expect(b.runner.inFlight).toBe(0);
  return outcome;
}

describe("the result of a step", () => {
  test("contains output, facts and quality", async () => {
    const outcome = await outcomeOf((turn) =>
      turn.finish({
        output: { a: [1] },
        facts: { area: "north", gone: null, absent: undefined },
        quality: 0.5,
      }),
    );
    expect(outcome).toMatchObject({
      kind: "finished",
      output: '{"a":[1]}',
      facts: { area: "north", gone: null },
      quality: 0.5,
      next: { kind: "finish" },
    });
    expect(outcome.kind === "finished" && Object.keys(outcome.facts)).toEqual(["area", "gone"]);
  });

  test("contains a hand-off by name or by skills", async () => {
    expect(await outcomeOf((turn) => turn.handoff({ to: "b" }))).toMatchObject({
      next: { kind: "handoff", to: "b" },
    });
    expect(await outcomeOf((turn) => turn.handoff({ requires: { s: 1 } }))).toMatchObject({
      next: { kind: "handoff", requires: { s: 1 } },
    });
  });

  test.each<[string, Step]>([
    ["undefined", () => undefined as never],
    [
      "an object that turn.finish did not create",
      () => ({ kind: "finish", output: "", facts: {} }),
    ],
    ["null", () => null as never],
    ["a hand-off without a target", (turn) => turn.handoff({})],
    ["a hand-off to a number", (turn) => turn.handoff({ to: 7 as never })],
    ["a hand-off with empty requirements", (turn) => turn.handoff({ requires: {} })],
    ["a negative weight", (turn) => turn.handoff({ requires: { s: -1 } })],
    ["a quality above 1", (turn) => turn.finish({ quality: 1.5 })],
  ])("is refused with TRIAD_STEP_INVALID without a retry: %s", async (_what, step) => {
    expect(await outcomeOf(step)).toMatchObject({
      kind: "failed",
      cause: "invalid",
      terminal: true,
      error: { code: "TRIAD_STEP_INVALID" },
    });
  });

  test("can't be a hand-off in an ensemble", async () => {
    expect(await outcomeOf((turn) => turn.handoff({ to: "b" }), { ensemble: true })).toMatchObject({
      terminal: true,
      error: { code: "TRIAD_STEP_INVALID" },
    });
    expect(await outcomeOf((turn) => turn.finish(), { ensemble: true })).toMatchObject({
      kind: "finished",
    });
  });

  const circular: Record<string, unknown> = {};
  circular["self"] = circular;
  test.each<[string, Step]>([
    ["a function as output", (turn) => turn.finish({ output: () => 1 })],
    ["a circular output", (turn) => turn.finish({ output: circular })],
    ["a Date as a fact", (turn) => turn.finish({ facts: { when: new Date(0) } })],
    ["a list with a missing element", (turn) => turn.finish({ facts: { list: new Array(2) } })],
    ["NaN as a fact", (turn) => turn.finish({ facts: { n: Number.NaN } })],
    [
      "a fact with the name __proto__",
      (turn) => turn.finish({ facts: JSON.parse('{"__proto__": 1}') as Record<string, unknown> }),
    ],
    ["a list instead of facts", (turn) => turn.finish({ facts: [] as never })],
  ])("is refused with TRIAD_BODY_INVALID without a retry: %s", async (_what, step) => {
    expect(await outcomeOf(step)).toMatchObject({
      kind: "failed",
      cause: "invalid",
      terminal: true,
      error: { code: "TRIAD_BODY_INVALID" },
    });
  });

  test.each<[unknown, string]>([
    [
      { lines: [{ amount: 10n }] },
      "order.lines[0].amount is a BigInt, which is not JSON: write it as text or as a number",
    ],
    [{ constructor: "red team" }, 'order.constructor: no field may have the name "constructor"'],
    [circular, "order.self contains itself"],
    [{ "two words": [undefined] }, 'order["two words"][0] is undefined, which is not JSON'],
  ])("is refused with the place of the value that is not JSON: %o", async (order, message) => {
    expect(await outcomeOf((turn) => turn.finish({ facts: { order } }))).toMatchObject({
      error: { code: "TRIAD_BODY_INVALID", message },
    });
  });

  test("omits nested fields that are undefined", async () => {
    const value = { note: undefined, paid: true };
    const outcome = await outcomeOf((turn) =>
      turn.finish({ output: [value], facts: { order: value } }),
    );
    expect(outcome).toMatchObject({ output: '[{"paid":true}]', facts: { order: { paid: true } } });
  });

  test("contains the facts as they were when the step returned them", async () => {
    let looks = 0;
    const list = [1];
    const proxy = new Proxy({ a: 1 }, {});
    const outcome = await outcomeOf((turn) => {
      const result = turn.finish({
        facts: {
          list,
          proxy,
          getter: {
            get looks() {
              return ++looks;
            },
          },
        },
      });
      list.push(2);
      return result;
    });
    expect(structuredClone(outcome)).toMatchObject({
      kind: "finished",
      facts: { list: [1], proxy: { a: 1 }, getter: { looks: 2 } },
    });
  });

  test("contains facts in a fixed order, whatever the order in the step", async () => {
    const outcome = await outcomeOf((turn) =>
      turn.finish({ facts: { z: { b: [{ y: 1, x: 2 }], a: 1 }, k: 1 } }),
    );
    expect(outcome.kind === "finished" && JSON.stringify(outcome.facts)).toBe(
      '{"k":1,"z":{"a":1,"b":[{"x":2,"y":1}]}}',
    );
  });

  test("has a size that includes the facts as the cluster counts them", async () => {
    const output = "x".repeat(100_000);
    const outcome = await outcomeOf((turn) =>
      turn.finish({ output, facts: { numbers: new Array(5_000).fill(0.5) } }),
    );
    expect(outcome.kind === "finished" && outcome.bytes).toBeGreaterThan(
      limits.INLINE_BODY_BYTES_MAX,
    );
  });

  test("has separate size limits in bytes for output and facts", async () => {
    const half = limits.BODY_BYTES_MAX / 2;
    // 5 bytes are for the fact's name and the header of a text of that length.
    const facts = { f: "y".repeat(limits.FACTS_BYTES_MAX - 5) };
    const fits = await outcomeOf((turn) => turn.finish({ output: "ü".repeat(half), facts }));
    expect(fits).toMatchObject({
      kind: "finished",
      bytes: limits.BODY_BYTES_MAX + limits.FACTS_BYTES_MAX,
    });
    const tooLarge = { terminal: true, error: { code: "TRIAD_BODY_TOO_LARGE" } };
    expect(
      await outcomeOf((turn) => turn.finish({ output: `${"ü".repeat(half)}x` })),
    ).toMatchObject(tooLarge);
    expect(await outcomeOf((turn) => turn.finish({ facts: { f: `${facts.f}y` } }))).toMatchObject(
      tooLarge,
    );
    const names = Object.fromEntries(
      Array.from({ length: 800 }, (_, i) => [`${i}`.padEnd(limits.FACT_NAME_LENGTH_MAX, "漢"), 1]),
    );
    expect(await outcomeOf((turn) => turn.finish({ facts: names }))).toMatchObject(tooLarge);
  });
});

describe("a step that fails", () => {
  test("keeps its own error message and can be retried", async () => {
    for (const step of [
      () => {
        throw new Error("no rooms");
      },
      () => Promise.reject(new Error("no rooms")),
    ]) {
      expect(await outcomeOf(step)).toMatchObject({
        kind: "failed",
        cause: "threw",
        terminal: false,
        error: { code: "TRIAD_STEP_FAILED", message: "no rooms" },
      });
    }
  });

  test.each([
    ["text", "text"],
    [undefined, "undefined"],
    [{ message: "mine" }, "mine"],
    [7, "7"],
  ])("can throw any value, here %j", async (thrown, message) => {
    const outcome = await outcomeOf(() => Promise.reject(thrown));
    expect(outcome).toMatchObject({
      error: { code: "TRIAD_STEP_FAILED", message: expect.stringContaining(message) },
    });
  });

  const unreadable = new Proxy(
    {},
    {
      has: () => {
        throw new Error("looked at");
      },
    },
  );
  test.each<[string, unknown]>([
    ["an error with a number as message", Object.assign(new Error("x"), { message: 42 })],
    ["an object that throws when it is read", unreadable],
    ["very large details", new TriadError("TRIAD_STEP_FAILED", "x", "y".repeat(2_000_000))],
    ["details with a function", new TriadError("TRIAD_STEP_FAILED", "x", [() => 1])],
    ["details with a missing element", new TriadError("TRIAD_STEP_FAILED", "x", new Array(1))],
  ])("has a small and valid failure for the log although it throws %s", async (_what, thrown) => {
    const outcome = await outcomeOf(() => Promise.reject(thrown));
    expect(outcome).toMatchObject({
      kind: "failed",
      cause: "threw",
      error: { code: "TRIAD_STEP_FAILED", message: expect.any(String) },
    });
    expect(JSON.stringify(structuredClone(outcome)).length).toBeLessThan(16_384);
  });

  test("logs the message, causes and stack of every failed attempt, without frames of the worker", async () => {
    const refused = new Error("connect ECONNREFUSED");
    const b = bench(() => Promise.reject(new TypeError("fetch failed", { cause: refused })));
    b.runner.run(dispatchOf(1, "a", "hello"));
    await settle();
    expect(b.logged).toEqual([
      expect.objectContaining({
        agent: "a",
        step: 1,
        attempt: 1,
        code: "TRIAD_STEP_FAILED",
        msg: "the attempt failed: fetch failed: connect ECONNREFUSED",
      }),
    ]);
    expect(b.logged[0]?.["stack"]).toMatch(
      /^TypeError: fetch failed\n.*step-runner\.test\.ts.*\ncaused by Error: connect ECONNREFUSED\n/s,
    );
    // The stack holds no frames of the worker itself.
    expect(b.logged[0]?.["stack"]).not.toContain("agent-worker/src/");
    const late = bench(() => new Promise(() => undefined));
    late.runner.run(dispatchOf(1, "a", ""));
    await late.clock.advance(1_000 + SETTLE_GRACE_MS + 100);
    expect(late.logged).toEqual([expect.objectContaining({ code: "TRIAD_STEP_TIMEOUT" })]);
  });

  test("has the code TRIAD_AGENT_UNKNOWN if the team has no such agent, and is not retried", async () => {
    const b = bench((turn) => turn.finish());
    b.runner.run(dispatchOf(1, "nobody", ""));
    expect(b.outcomes.get(1)).toMatchObject({
      kind: "failed",
      terminal: true,
      error: { code: "TRIAD_AGENT_UNKNOWN" },
    });
  });
});

describe("a step that times out or is aborted", () => {
  const patient: Step = (turn) =>
    new Promise((_, reject) =>
      turn.signal.addEventListener("abort", () => reject(turn.signal.reason)),
    );
  const deaf: Step = () => new Promise(() => undefined);

  test("gets the signal at its timeout and fails, whatever it returns then", async () => {
    for (const step of [
      patient,
      ((turn: Turn) =>
        new Promise((resolve) =>
          turn.signal.addEventListener("abort", () => resolve(turn.finish())),
        )) as Step,
    ]) {
      const b = bench(step);
      b.runner.run(dispatchOf(1, "a", ""));
      await b.clock.advance(999);
      expect(b.outcomes.size).toBe(0);
      await b.clock.advance(30);
      expect(b.outcomes.get(1)).toMatchObject({
        kind: "failed",
        cause: "timeout",
        terminal: false,
        error: { code: "TRIAD_STEP_TIMEOUT" },
      });
    }
  });

  test("S2: fails after its grace period if it ignores the signal, and its late result is ignored", async () => {
    let finish: (() => void) | undefined;
    const b = bench((turn) => new Promise((resolve) => (finish = () => resolve(turn.finish()))));
    b.runner.run(dispatchOf(1, "a", ""));
    await b.clock.advance(1_000 + SETTLE_GRACE_MS - 1);
    expect(b.outcomes.size).toBe(0);
    await b.clock.advance(50);
    expect(b.outcomes.get(1)).toMatchObject({ cause: "timeout" });
    finish?.();
    await settle();
    expect(b.order).toEqual(["started 1", "ended 1"]);
  });

  test("ends as aborted exactly once, and sends no more deltas", async () => {
    let turnOf: Turn | undefined;
    const b = bench((turn) => {
      turnOf = turn;
      return new Promise(() => undefined);
    });
    b.runner.run(dispatchOf(1, "a", ""));
    b.runner.abort(1);
    b.runner.abort(1);
    b.runner.abort(99);
    // The signal is first requested here, and has already fired.
    expect(turnOf?.signal.aborted).toBe(true);
    turnOf?.emit("too late");
    await b.clock.advance(SETTLE_GRACE_MS + 50);
    expect(b.outcomes.get(1)).toMatchObject({ kind: "aborted" });
    expect(b.deltas).toEqual([]);
  });

  test("does not count the time that it waits for an overloaded model, and delays no other step's timeout", async () => {
    let calls = 0;
    const generate = (): Promise<never> =>
      ++calls < 3
        ? Promise.reject(
            new TriadError("TRIAD_MODEL_FAILED", "status 429", {
              status: 429,
              retryable: true,
              retryAfterMs: 5_000,
            }),
          )
        : new Promise(() => undefined);
    const ask: Step = async (turn) => turn.finish({ output: (await turn.generate()).text });
    const b = bench(
      (turn) => (turn.input === "ask" ? ask(turn) : patient(turn)),
      // Otherwise the step would give its worker back while it waits.
      { outageWaitMs: 0 },
      fakeModel("busy", generate),
    );
    b.runner.run(dispatchOf(1, "a", "ask"));
    await until(() => calls === 1, "the first call");
    await b.clock.advance(3_300);
    b.runner.run(dispatchOf(2, "a", ""));
    await b.clock.advance(1_030);
    expect([[...b.outcomes.keys()], calls]).toEqual([[2], 1]);
    while (calls < 3 && !b.outcomes.has(1)) await b.clock.advance(10);
    await b.clock.advance(980);
    expect(b.outcomes.has(1)).toBe(false);
    await b.clock.advance(50 + SETTLE_GRACE_MS);
    expect(b.outcomes.get(1)).toMatchObject({ cause: "timeout" });
  });

  test("has its own timeout when a hundred steps run at the same time", async () => {
    const b = bench(deaf);
    for (let i = 1; i <= 100; i++) {
      b.runner.run(dispatchOf(i, "a", ""));
      await b.clock.advance(1);
    }
    await b.clock.advance(5_000);
    expect(b.outcomes.size).toBe(100);
    expect(b.runner.inFlight).toBe(0);
  });
});

describe("the turn of a step", () => {
  test("has frozen facts, without properties of Object.prototype", async () => {
    const outcome = await outcomeOf(
      (turn) => {
        expect(turn.facts["area"]).toBe("north");
        expect(turn.facts["toString"]).toBeUndefined();
        expect(() => (turn.facts["list"] as string[]).push("x")).toThrow();
        expect(() => ((turn.facts as Record<string, unknown>)["new"] = 1)).toThrow();
        return turn.finish({ output: JSON.stringify(turn.facts) });
      },
      { facts: { area: "north", list: ["a"] } },
    );
    expect(outcome).toMatchObject({ output: '{"area":"north","list":["a"]}' });
  });

  test("has the same idempotency key for every attempt and start, but not for another task, step or member", async () => {
    const keyOf = async (more: Parameters<typeof dispatchOf>[3]): Promise<string> => {
      const outcome = await outcomeOf((turn) => turn.finish({ output: turn.idempotencyKey }), {
        task: "t-1",
        ...more,
      });
      return outcome.kind === "finished" ? outcome.output : "";
    };
    const key = await keyOf({});
    expect(key).toMatch(/^[0-9a-f]{64}$/);
    expect(await keyOf({ attempt: 3, start: 9, fence: 1 })).toBe(key);
    for (const other of [{ task: "t-2" }, { step: 2 }, { member: 1 }])
      expect(await keyOf(other)).not.toBe(key);
  });

  test("has the negotiated context, or zeros for a new agent", async () => {
    const context = Float32Array.from({ length: CONTEXT_DIM }, (_, i) => i / 1024);
    const read: Step = (turn) =>
      turn.finish({ output: `${turn.context.length} ${turn.context[5]}` });
    expect(await outcomeOf(read, { context: floatsToBytes(context) })).toMatchObject({
      output: `${CONTEXT_DIM} ${5 / 1024}`,
    });
    expect(await outcomeOf(read)).toMatchObject({ output: `${CONTEXT_DIM} 0` });
  });

  test("computes the context from its transcript if the dispatch has terms", async () => {
    const events = chainOf([{ by: "b", text: "a room for two" }]);
    const terms = [0.2, 1, 0.2, null] as const;
    const read: Step = (turn) => turn.finish({ output: turn.context.join() });
    const outcome = await outcomeOf(read, {
      events,
      eventsTotal: 1,
      root: events[0]?.id ?? "",
      terms,
    });
    const wanted = contextAfter(events, "a", terms);
    expect(Math.hypot(...wanted)).toBeGreaterThan(0.5);
    expect(outcome).toMatchObject({ output: wanted.join() });
  });

  test("renders the prompt, and the outcome reports what the view showed", async () => {
    const events = chainOf([{ by: "b", text: "hi" }]);
    const outcome = await outcomeOf(
      (turn) => turn.finish({ output: turn.prompt({ agent: "me" }) }),
      {
        facts: { area: "north" },
        events,
        eventsTotal: 5,
        root: events[0]?.id ?? "",
      },
    );
    expect(outcome).toMatchObject({
      output: 'me: hello {"area":"north"}',
      view: { factsShown: 1, eventsShown: 0 },
    });
  });

  test("refuses a prompt with a blank required slot, and the step is not retried", async () => {
    const b = bench((turn) => turn.finish({ output: turn.prompt() }));
    b.runner.run(dispatchOf(1, "a", " "));
    await settle();
    expect(b.outcomes.get(1)).toMatchObject({
      terminal: true,
      error: { code: "TRIAD_SLOT_MISSING" },
    });
  });
});

describe("turn.generate", () => {
  const model = fakeModel("fake", async (request, _signal, piece) => {
    if (piece === undefined)
      return { text: `answer to ${request.prompt}`, tokensIn: 1_000_000, tokensOut: 500_000 };
    for (const part of ["a", "b"]) piece(part);
    return { text: "ab", tokensIn: 1, tokensOut: 2 };
  });

  test("uses the agent's prompt by default, adds up usage and cost, and streams if requested", async () => {
    const b = bench(
      async (turn) => {
        const { text } = await turn.generate();
        await turn.generate({ prompt: "x", stream: true });
        return turn.finish({ output: text });
      },
      { price: { inputUsdPerMillion: 2, outputUsdPerMillion: 4 } },
      model,
    );
    b.runner.run(dispatchOf(1, "a", "hello"));
    await until(() => b.outcomes.has(1), "the end of the step");
    expect(b.outcomes.get(1)).toMatchObject({
      kind: "finished",
      output: "answer to a: hello {}",
      usage: { tokensIn: 1_000_001, tokensOut: 500_002 },
    });
    const outcome = b.outcomes.get(1);
    expect(outcome?.kind === "finished" && outcome.usage.costUsd).toBeCloseTo(4, 4);
    expect(b.deltas).toEqual(["a", "b"]);
    expect(b.calls.map((call) => [call.model, call.ok])).toEqual([
      ["fake", true],
      ["fake", true],
    ]);
  });
});

describe("the budget of a task", () => {
  const price = { inputUsdPerMillion: 1_000, outputUsdPerMillion: 1_000 };
  const answered = { text: "said", tokensIn: 900, tokensOut: 100 };
  let asked = 0;
  const model = fakeModel("m", async () => {
    asked++;
    return answered;
  });
  const spend = async (
    budgetLeftUsd: number,
    times: number,
    more: Partial<StepAgentOptions> = { price },
  ): Promise<StepOutcome | undefined> => {
    asked = 0;
    const step = async (turn: Turn) => {
      for (let i = 0; i < times; i++) await turn.generate({ prompt: `question ${i}` });
      return turn.finish({ output: "done" });
    };
    const b = bench(step, more, model);
    b.runner.run(dispatchOf(1, "a", "hello", { budgetLeftUsd }));
    await until(() => b.outcomes.has(1), "the end of the step");
    return b.outcomes.get(1);
  };

  test("allows a model call while anything is left, and none after that", async () => {
    expect(await spend(1.5, 2)).toMatchObject({ kind: "finished", usage: { costUsd: 2 } });
    expect(await spend(1.5, 3)).toMatchObject({
      kind: "failed",
      terminal: true,
      error: { code: "TRIAD_BUDGET_EXCEEDED" },
    });
    expect(asked).toBe(2);
  });

  test("gives the same decisions in a repeated start, although the calls ended in another order", async () => {
    const slow = Promise.withResolvers<void>();
    let calls = 0;
    const paced = fakeModel("m", async ({ prompt }) => {
      calls++;
      if (prompt === "slow") await slow.promise;
      return answered;
    });
    const step = async (turn: Turn) => {
      const first = turn.generate({ prompt: "slow" });
      await turn.generate({ prompt: "quick" });
      // In the first start, the slow call has not cost anything yet.
      await turn.generate({ prompt: "next" });
      slow.resolve();
      await first;
      return turn.finish({ output: "done" });
    };
    const b = bench(step, { price }, paced);
    b.runner.run(dispatchOf(1, "a", "hello", { task: "t", budgetLeftUsd: 1.5 }));
    await until(() => b.outcomes.has(1), "the end of the step");
    expect(b.outcomes.get(1)).toMatchObject({ kind: "finished", usage: { costUsd: 3 } });
    b.runner.run(
      dispatchOf(2, "a", "hello", {
        task: "t",
        start: 2,
        budgetLeftUsd: 1.5,
        effects: [...b.journal.entries.values()],
      }),
    );
    await until(() => b.outcomes.has(2), "the end of the step");
    expect(b.outcomes.get(2)).toMatchObject({ kind: "finished", usage: { costUsd: 3 } });
    expect(calls).toBe(3);
  });

  test("of 0 allows only models that cost nothing", async () => {
    expect(await spend(0, 1)).toMatchObject({
      kind: "failed",
      error: { code: "TRIAD_BUDGET_EXCEEDED", details: { leftUsd: 0 } },
    });
    expect(asked).toBe(0);
    const price = { inputUsdPerMillion: 0, outputUsdPerMillion: 0 };
    expect(await spend(0, 1, { price })).toMatchObject({ kind: "finished", usage: { costUsd: 0 } });
  });
});
