/**
 * Limits of a model over a whole cluster, with workers that ask and an endpoint that refuses. The
 * test controls the time.
 */
import type { GateRequest, ModelLimits } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { ModelGate } from "../../src/leader/model-limits/model-gate.ts";
import { ModelSlots } from "../../src/leader/model-limits/model-slots.ts";
import { MovedClock } from "../support/moved-clock.ts";

const MINUTE_MS = 60_000;
/** How long an answer may be held back. */
const HOLD_MS = 1_500;

/** A worker as the gate sees it. */
class Worker {
  readonly calls = new Set<number>();
  readonly waiting = new Set<number>();
  begun = 0;
  private readonly name: string;
  private readonly gate: ModelGate;
  private readonly limits: ModelLimits;

  constructor(name: string, gate: ModelGate, limits: ModelLimits) {
    this.name = name;
    this.gate = gate;
    this.limits = limits;
  }

  want(...calls: readonly number[]): Promise<void> {
    for (const call of calls) this.waiting.add(call);
    return this.ask();
  }

  async ask(more: Partial<GateRequest> = {}, term = 1): Promise<void> {
    const { calls, waiting, limits } = this;
    const request = {
      kind: "gate",
      worker: this.name,
      model: "m",
      limits,
      calls: [...calls],
      waiting: [...waiting],
    } as const;
    const { begin } = await this.gate.ask(
      { ...request, tokens: 0, lately: { calls: 0, tokens: 0 }, pauseMs: 0, ...more },
      term,
    );
    for (const call of begin) {
      if (!this.waiting.delete(call)) continue;
      this.calls.add(call);
      this.begun++;
    }
  }

  /** Asks again after each answer, as workers do. */
  async keepAsking(clock: MovedClock, ms: number): Promise<void> {
    for (let passed = 0; passed < ms; passed += HOLD_MS) {
      const asked = this.ask();
      await clock.advance(HOLD_MS);
      await asked;
    }
  }

  end(call: number, tokens = 0): Promise<void> {
    this.calls.delete(call);
    return this.ask({ tokens });
  }
}

const of = (limits: ModelLimits) => {
  const clock = new MovedClock();
  const gate = new ModelGate(clock);
  return {
    clock,
    gate,
    workers: ["w1", "w2"].map((name) => new Worker(name, gate, limits)) as [Worker, Worker],
  };
};

describe("the concurrency limit of a model", () => {
  it("applies to all workers together, in the order of their calls", async () => {
    const { clock, workers } = of({ concurrency: 2 });
    const [one, two] = workers;
    await one.want(1, 2, 3);
    expect([...one.calls]).toEqual([1, 2]);
    const second = two.want(1);
    const first = one.ask();
    await one.end(1);
    await first;
    expect([...one.calls]).toEqual([2, 3]);
    void one.end(2);
    await second;
    expect([...two.calls]).toEqual([1]);
    await clock.advance(0);
  });

  it("frees the calls of a worker that is gone", async () => {
    const { clock, workers } = of({ concurrency: 1 });
    const [one, two] = workers;
    await one.want(1);
    for (let at = 0; at < 10_000 && two.calls.size === 0; at += 1_000) {
      const asked = two.want(1);
      await clock.advance(1_500);
      await asked;
    }
    expect([...two.calls]).toEqual([1]);
  });

  it("lets a call begin even if the first answer was lost", async () => {
    const { gate, workers } = of({ concurrency: 1 });
    const lost = {
      kind: "gate",
      worker: "w1",
      model: "m",
      limits: { concurrency: 1 },
      calls: [],
      waiting: [7],
    } as const;
    await gate.ask({ ...lost, tokens: 0, lately: { calls: 0, tokens: 0 }, pauseMs: 0 }, 1);
    await workers[0].want(7);
    expect([...workers[0].calls]).toEqual([7]);
  });
});

describe("the limits per minute of a model", () => {
  it("allow the full number of calls at once, and then one at a time", async () => {
    const { clock, workers } = of({ perMinute: 6 });
    const [one] = workers;
    await one.want(...Array.from({ length: 20 }, (_, i) => i));
    expect(one.begun).toBe(6);
    await one.keepAsking(clock, MINUTE_MS);
    expect(one.begun).toBeGreaterThanOrEqual(11);
    expect(one.begun).toBeLessThanOrEqual(12);
  });

  it("delay calls after the tokens are used up, until enough are free again", async () => {
    const { clock, workers } = of({ tokensPerMinute: 1_000 });
    const [one] = workers;
    await one.want(1);
    void one.end(1, 1_500);
    one.waiting.add(2);
    await one.keepAsking(clock, 25_000);
    expect([...one.calls]).toEqual([]);
    await one.keepAsking(clock, 10_000);
    expect([...one.calls]).toEqual([2]);
  });

  it("include the calls made under the previous leader", async () => {
    const { workers } = of({ perMinute: 6 });
    const [one] = workers;
    for (let call = 1; call <= 8; call++) one.waiting.add(call);
    await one.ask({ lately: { calls: 4, tokens: 0 } }, 2);
    expect(one.begun).toBe(2);
  });
});

describe("an endpoint that refuses calls", () => {
  it("gets none for as long as it asks, and then as many at a time as it accepted before", async () => {
    const { clock, workers } = of({});
    const [one] = workers;
    await one.want(...Array.from({ length: 20 }, (_, i) => i));
    expect(one.calls.size).toBe(20);
    // The endpoint accepts five calls and refuses the others together.
    for (const call of [...one.calls].slice(5)) {
      one.calls.delete(call);
      one.waiting.add(100 + call);
    }
    const refused = one.ask({ pauseMs: 1_000 });
    await clock.advance(900);
    expect(one.calls.size).toBe(5);
    for (const call of [...one.calls].slice(0, 5)) one.calls.delete(call);
    const ended = one.ask();
    await clock.advance(200);
    await Promise.all([refused, ended]);
    expect(one.calls.size).toBe(5);
  });
});

it("spaces take turns at a model, and so do the users of a space", () => {
  const places = new ModelSlots(0);
  const request = {
    kind: "gate",
    model: "m",
    calls: [],
    tokens: 0,
    lately: { calls: 0, tokens: 0 },
    pauseMs: 0,
  } as const;
  const batch = Array.from({ length: 100 }, (_, i) => i + 1);
  const limits = { concurrency: 5 };
  places.hear(
    {
      ...request,
      limits,
      worker: "w1",
      waiting: [...batch, 101],
      users: [...batch.map(() => 0), 7],
    },
    0,
  );
  places.hear({ ...request, limits, worker: "w2", waiting: [1, 2, 3], spaces: [9, 9, 9] }, 0);
  expect([places.begin("w1", 0), places.begin("w2", 0)]).toEqual([
    [1, 101, 2],
    [1, 2],
  ]);
});

describe("a burst of calls", () => {
  const waiting = Array.from({ length: 1_000 }, (_, i) => i + 1);
  const request: GateRequest = {
    kind: "gate",
    worker: "w1",
    model: "m",
    limits: {},
    calls: [],
    waiting,
    tokens: 0,
    lately: { calls: 0, tokens: 0 },
    pauseMs: 0,
  };
  const limits = { tokensPerMinute: 30_000 };

  it("is back at full speed half a minute after a single refusal", () => {
    const places = new ModelSlots(0);
    places.hear({ ...request, pauseMs: 1_000 }, 0);
    const counts = [1_000, 6_000, 11_000, 31_000].map((ms) => places.begin("w1", ms).length);
    expect(counts).toEqual([1, 2, 6, 1_000]);
  });

  it("reserves its estimated tokens, and gets back what it has not used", () => {
    const places = new ModelSlots(0);
    const burst = { ...request, limits, estimates: waiting.map(() => 3_000) };
    places.hear(burst, 0);
    const calls = places.begin("w1", 0);
    expect([calls.length, places.computeWaitMs(0)]).toEqual([10, 6_000]);
    const rest = { ...burst, waiting: waiting.slice(10) };
    places.hear({ ...rest, calls, runningTokens: 30_000 }, 0);
    expect([places.begin("w1", 0), places.begin("w1", 6_000)]).toEqual([[], [11]]);
    places.hear({ ...rest, tokens: 24_000 }, 6_000);
    expect(places.begin("w1", 6_000)).toEqual([11, 12, 13]);
  });

  it("goes on with calls that are larger than the limit", () => {
    const places = new ModelSlots(0);
    places.hear({ ...request, limits, estimates: waiting.map(() => 60_000) }, 0);
    expect([0, 119_000, 120_000].map((ms) => places.begin("w1", ms).length)).toEqual([1, 1, 2]);
  });
});
