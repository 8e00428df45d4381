/**
 * Errors that Triad does not recognize, and the limits of retries. The services are simulated.
 * `COUNT=2000 SEED=7 vitest run unknown-errors` tries other random jobs.
 */

import { FAILED_VERDICT } from "@triad/protocol/internal";
import type { EffectOptions, Turn } from "triad";
import { describe, expect, test } from "vitest";
import { sleepOnTimer } from "../../packages/agent-worker/src/effects/timeouts/pause-step.ts";
import { clusterOf } from "../../packages/agent-worker/test/support/replays.ts";
import { failAtFirst, runEffect, runJob, runTool } from "./failing-calls.ts";
import { HttpBank } from "./http-bank.ts";
import { below, oneOf, type Random, randomOf } from "./random-program.ts";
import { SmallCluster, teamOf } from "./small-cluster.ts";

const STARTING = Object.assign(new Error("the database system is starting up"), { code: "57P03" });
const BUSY = Object.assign(new Error("busy"), { status: 503 });
const HINT = /\("pay" .*give the effect `retry`\)$/;

describe("an unrecognized error", () => {
  test("gets a minute of attempts with one key, which count as one failure of the agent", async () => {
    const { call, keys } = failAtFirst(STARTING);
    const { error, chat } = await runEffect(call);
    const { leader } = clusterOf(chat);
    expect([error?.message, keys.length, new Set(keys).size]).toEqual([STARTING.message, 9, 1]);
    expect(leader.skippedMs).toSatisfy((ms: number) => ms > 55_000 && ms < 77_200);
    expect(leader.state.agent("job")?.failures).toBe(1);
  });

  test.each([
    ["an agent with two attempts", { retry: { attempts: 2 } }, 2],
    ["an agent with five attempts", { retry: { attempts: 5 } }, 9],
    ["an agent with twelve attempts", { retry: { attempts: 12 } }, 12],
  ])("in %s", async (_what, agent, count) => {
    const { call, keys } = failAtFirst(STARTING);
    await runEffect(call, {}, agent);
    expect(keys).toHaveLength(count);
  });

  test("reaches `catch` at once, and the task's error names `retry` if that gives up", async () => {
    const { call, keys } = failAtFirst(STARTING);
    const { error } = await runJob(async (turn) => {
      await turn.effect("book", {}, String);
      await turn.effect("pay", {}, call).catch(async (failure) => {
        await turn.effect("report", {}, String);
        throw failure;
      });
    });
    expect([error?.message, keys.length]).toEqual([expect.stringMatching(HINT), 1]);
  });

  test("after a lost connection is repeated at once only in the first attempt", async () => {
    const { call, keys } = failAtFirst(new Error("Connection terminated unexpectedly"));
    await runEffect(call);
    expect(keys).toHaveLength(10);
  });

  test("after a 404 for a read is still waited out", async () => {
    const bank = await HttpBank.start(402);
    const { call } = failAtFirst(STARTING, 6);
    expect((await runEffect((key) => fetch(bank.url).then(() => call(key)))).status).toBe(
      "completed",
    );
  });
});

test.each<[string, (bank: HttpBank, key: string) => unknown, EffectOptions?]>([
  ["a bug", () => JSON.parse("{")],
  ["a rejection", (bank, key) => bank.pay(key)],
  ["a rejected read", (bank) => fetch(bank.url).then(() => Promise.reject(new Error("no order")))],
  [
    "a timeout",
    () => new Promise((resolve) => setTimeout(resolve, 30)),
    { timeoutMs: 5, onDoubt: "repeat" },
  ],
  [
    "a write without a key",
    (bank) => {
      bank.fault = undefined;
      return bank.pay("none").then(() => Promise.reject(STARTING));
    },
  ],
])("%s keeps three quick attempts, and its message names `retry`", async (_what, call, options) => {
  const bank = await HttpBank.start(402);
  let count = 0;
  const { error } = await runEffect((key) => ++count && call(bank, key), options);
  expect([error?.message, count]).toEqual([expect.stringMatching(HINT), 3]);
});

describe("`retryForMs`", () => {
  // The backoffs are 250, 500, 1,000 and 2,000 ms, each with up to a quarter more.
  test.each([
    ["a transient error", BUSY, { retryForMs: 3_500 }, 4],
    ["an unrecognized error", STARTING, { retryForMs: 3_500 }, 4],
    ["`retry`", STARTING, { retryForMs: 3_500, retry: { attempts: 100 } }, 4],
    ["a lost connection", new Error("Connection terminated"), { retryForMs: 0 }, 1],
  ])(
    "ends the retries for %s, and begins anew with a retry of the task",
    async (_what, error, options, count) => {
      const { call, keys } = failAtFirst(error);
      const { status, chat } = await runEffect(call, options);
      expect([status, keys.length]).toEqual(["failed", count]);
      await chat.retry();
      expect(keys).toHaveLength(2 * count);
    },
  );

  test("holds although the next retry is delayed by a crash", async () => {
    const { call, keys } = failAtFirst(BUSY, 1);
    const options = { retry: { backoffMs: 30_000 }, retryForMs: 60_000 };
    const step = async (turn: Turn) =>
      turn.finish({ output: await turn.effect("pay", {}, call, options) });
    const cluster = new SmallCluster(teamOf(["job"], step));
    cluster.sleep = sleepOnTimer;
    cluster.open("task", "Go.");
    await expect.poll(() => cluster.state.effect("task", 1, 0, 1)?.retryAt).toBeDefined();
    cluster.atMs += 120_000;
    cluster.lose();
    await cluster.settle("task");
    expect([cluster.task("task").error?.message, keys.length]).toEqual(["busy", 1]);
  });

  test("limits a tool's `retry`, and is refused without one", async () => {
    const { call, keys } = failAtFirst(BUSY);
    await runTool(call, { retry: {}, retryForMs: 3_500 });
    expect(keys).toHaveLength(4);
    await expect(runTool(call, { retryForMs: 1 })).rejects.toThrow("but no `retry`");
  });

  test.each([-1, "5s", 1.5])("can't be %j", async (retryForMs) => {
    const { error } = await runEffect(String, { retryForMs: retryForMs as number });
    expect(error?.code).toBe("TRIAD_STEP_INVALID");
  });
});

describe("a backoff beside an open question", () => {
  function openJob(join: (both: Promise<unknown>[]) => Promise<unknown>) {
    const { call, keys } = failAtFirst(BUSY, 2);
    const step = async (turn: Turn) => {
      const price = turn.effect("price", {}, call, { retry: { backoffMs: 30_000 } });
      return turn.finish({ output: await join([price, turn.ask("Sell?")]) });
    };
    const cluster = new SmallCluster(teamOf(["job"], step), undefined, { isStillKept: () => true });
    cluster.sleep = sleepOnTimer;
    cluster.open("task", "Go.");
    return { cluster, keys };
  }

  test("does not hold the answer back", async () => {
    const { cluster, keys } = openJob((both) => Promise.race(both));
    await cluster.rest();
    cluster.answer(cluster.questions()[0]!, '"yes"');
    await cluster.rest();
    expect([cluster.task("task").status, keys.length]).toEqual(["completed", 1]);
  });

  test("ends in time, although the step is suspended", async () => {
    const { cluster, keys } = openJob((both) => Promise.all(both));
    const beganAt = cluster.atMs;
    await cluster.settle("task");
    expect([keys.length, new Set(keys).size, cluster.questions().length]).toEqual([3, 1, 1]);
    expect(cluster.atMs - beganAt).toSatisfy((ms: number) => ms > 30_000 && ms <= 75_000);
    cluster.answer(cluster.questions()[0]!, '"yes"');
    expect(await cluster.settle("task")).toBe(true);
  });
});

/** A call to a service that Triad can't watch, such as a database or a mail server. */
class UnseenCall {
  readonly asks: boolean;
  readonly isCaught: boolean;
  runs = 0;
  writes = 0;
  /** How often an operator has had it repeated. */
  repeats = 0;
  private readonly writesBeforeError: boolean;
  private readonly outageMs: number;
  private readonly random: Random;
  private downUntil: number | undefined;

  constructor(random: Random) {
    this.random = random;
    this.asks = random() < 0.4;
    this.isCaught = random() < 0.3;
    this.writesBeforeError = random() < 0.5;
    this.outageMs = random() < 0.3 ? 0 : 1 + below(random, 30_000);
  }

  run(atMs: number): string {
    this.runs++;
    this.downUntil ??= atMs + this.outageMs;
    const isDown = atMs < this.downUntil;
    if (!isDown || this.writesBeforeError) this.writes++;
    if (isDown) throw this.drawError();
    return "done";
  }

  private drawError(): unknown {
    const word = below(this.random, 1e9).toString(36);
    return oneOf<unknown>(this.random, [
      new Error(word),
      Object.assign(new Error(word), { code: `X${word}`, errno: 1040, responseCode: 421 }),
      Object.assign(new Error("wrapped", { cause: new Error(word) }), { name: "ReplyError" }),
      new AggregateError([new Error(word)], word),
      { reason: word },
      word,
    ]);
  }
}

/** Groups of parallel calls, one after the other. An operator looks at the service, and tells the truth. */
async function playJob(seed: number): Promise<void> {
  const random = randomOf(seed);
  const draw = <T>(max: number, make: () => T): T[] =>
    Array.from({ length: 1 + below(random, max) }, make);
  const groups = draw(3, () => draw(2, () => new UnseenCall(random)));
  const calls = groups.flat();
  const caughtAfterMs = new Map<UnseenCall, number>();

  const make = (turn: Turn, call: UnseenCall): Promise<unknown> => {
    const beganAt = cluster.atMs;
    const run = (): string => call.run(cluster.atMs);
    const made = turn.effect("call", calls.indexOf(call), run, call.asks ? { onDoubt: "ask" } : {});
    return call.isCaught ? made.catch(() => caughtAfterMs.set(call, cluster.atMs - beganAt)) : made;
  };
  const step = async (turn: Turn) => {
    for (const group of groups) await Promise.all(group.map((call) => make(turn, call)));
    return turn.finish({ output: "done" });
  };
  const cluster = new SmallCluster(teamOf(["job"], step));
  const kills = new Set(draw(3, () => below(random, 40)));
  let commands = 0;
  cluster.onCommand = () => kills.has(++commands) && cluster.lose();

  let isGivenUp = false;
  const answerOne = (): boolean => {
    const question = oneOf(random, cluster.questions());
    if (question === undefined) return false;
    const call = calls[Number(cluster.state.effect("task", 1, 0, question.n)?.input)]!;
    expect(call.asks).toBe(true);
    if (call.writes > 0) cluster.answer(question, '"done"');
    else if (call.repeats === 0 && random() < 0.7) {
      call.repeats++;
      cluster.decide(question, { kind: "repeat" });
    } else {
      isGivenUp ||= !call.isCaught;
      cluster.decide(question, FAILED_VERDICT);
    }
    return true;
  };
  cluster.open("task", "Go.");
  expect(await cluster.settle("task", answerOne)).toBe(true);

  for (const { asks, runs, repeats } of calls)
    if (asks) expect(runs).toBeLessThanOrEqual(1 + repeats);
  for (const [call, ms] of caughtAfterMs) if (!call.asks) expect(ms).toBe(0);
  expect(cluster.task("task").status).toBe(isGivenUp ? "failed" : "completed");
}

test("random jobs with kills run no `ask` call twice, and outlive outages of 30 seconds", async () => {
  const first = Number(process.env["SEED"] ?? 1);
  const seeds = Array.from({ length: Number(process.env["COUNT"] ?? 150) }, (_, i) => first + i);
  const queue = seeds.values();
  const work = async (): Promise<void> => {
    for (const seed of queue) {
      await playJob(seed).catch((cause) => Promise.reject(new Error(`seed ${seed}`, { cause })));
    }
  };
  await Promise.all(Array.from({ length: 10 }, work));
});
