/**
 * The pool of actors with simulated threads: which dispatches it accepts, what it proposes, and
 * what heartbeats would report.
 */
import {
  type Command,
  type CommandResult,
  type DispatchItem,
  type LiveEvent,
  limits,
} from "@triad/protocol";
import { describe, expect, test } from "vitest";
import type { EffectCommand, StepOutcome, Threads, WorkerMetrics } from "../../src/ports.ts";
import { AgentPool } from "../../src/process/pool/agent-pool.ts";
import { itemOf } from "../support/make.ts";
import { ManualClock } from "../support/manual-clock.ts";

const DONE: StepOutcome = {
  kind: "finished",
  output: "o",
  facts: {},
  usage: { tokensIn: 0, tokensOut: 0, costUsd: 0 },
  serviceMs: 1,
  next: { kind: "finish" },
  bytes: 1,
};

class FakeThreads implements Threads {
  readonly count: number;
  readonly stateBytes = 0;
  readonly up: boolean[];
  readonly ran: { readonly thread: number | "alone"; readonly fence: number }[] = [];
  readonly stalled = new Set<number>();
  readonly aborted: number[] = [];

  constructor(count: number) {
    this.count = count;
    this.up = new Array<boolean>(count).fill(true);
  }

  isReady(thread: number): boolean {
    return this.up[thread] ?? false;
  }

  isStalled(thread: number): boolean {
    return this.stalled.has(thread);
  }
  run(thread: number, dispatch: DispatchItem): void {
    if (!this.up[thread]) throw new Error("run on a thread that is down");
    this.ran.push({ thread, fence: dispatch.fence });
  }

  runAlone(dispatch: DispatchItem): void {
    this.ran.push({ thread: "alone", fence: dispatch.fence });
  }

  abort(fence: number): void {
    this.aborted.push(fence);
  }

  close(): Promise<void> {
    return Promise.resolve();
  }

  threadOf(fence: number): number | "alone" | undefined {
    return this.ran.findLast((run) => run.fence === fence)?.thread;
  }
}

function bench(count = 2) {
  const threads = new FakeThreads(count);
  const clock = new ManualClock();
  const commands: Command[] = [];
  const abandoned: number[] = [];
  const live: LiveEvent[] = [];
  const ended: string[] = [];
  let depth = 0;
  const metrics: WorkerMetrics = {
    stepEnded: (agent, outcome) => ended.push(`${agent} ${outcome}`),
    mailboxDepth: (value) => {
      depth = value;
    },
    inFlight: () => undefined,
    fencedWrites: () => undefined,
    modelCalled: () => undefined,
    toolCalled: () => undefined,
    viewRecall: () => undefined,
    frameDropped: () => undefined,
  };
  const answers: {
    readonly command: EffectCommand;
    readonly answer: (result: CommandResult) => void;
  }[] = [];
  const sink = {
    settle: (command: Command) => void commands.push(command),
    abandon: (fence: number) => void abandoned.push(fence),
    live: (event: LiveEvent) => void live.push(event),
    record: (command: EffectCommand) =>
      new Promise<CommandResult>((answer) => void answers.push({ command, answer })),
  };
  const warnings: string[] = [];
  const pool = new AgentPool({
    warn: (_details, message) => void warnings.push(message),
    worker: "w1",
    threads,
    sink,
    metrics,
    clock,
    timeoutMsOf: () => 1_000,
    lacking: () => void ended.push("lacking"),
  });
  return {
    warnings,
    pool,
    threads,
    clock,
    commands,
    abandoned,
    answers,
    live,
    ended,
    depth: () => depth,
  };
}

const same = { conversation: "c-same" };

describe("a dispatch that its thread can't complete", () => {
  test("is released and reported, and runs when it arrives again complete", () => {
    const { pool, threads, commands, ended } = bench();
    for (const fence of [1, 2]) pool.deliver(itemOf(fence, "a", "", same));
    pool.lacking(1);
    expect([pool.fences, ended, commands]).toEqual([[2], ["lacking"], []]);
    // The next step runs meanwhile.
    expect(threads.ran.map((run) => run.fence)).toEqual([1, 2]);
    pool.deliver(itemOf(1, "a", "", same));
    pool.ended(2, DONE);
    expect(threads.ran.map((run) => run.fence)).toEqual([1, 2, 1]);
    pool.ended(1, DONE);
    expect(commands).toHaveLength(2);
  });

  test("is not accepted again if it was aborted before", () => {
    const { pool, commands, ended } = bench();
    pool.deliver(itemOf(1, "a", ""));
    pool.abort([1]);
    pool.lacking(1);
    pool.deliver(itemOf(1, "a", ""));
    expect([pool.fences, ended, commands]).toEqual([[], [], []]);
  });
});

describe("an effect of a step", () => {
  const intent = (fence: number) =>
    ({
      type: "EffectIntended",
      task: `t-${fence}`,
      step: 1,
      member: 0,
      fence,
      n: 1,
      name: "pay",
      inputDigest: "",
      onDoubt: "sameKey",
    }) as const;

  test.each<[CommandResult, number[], boolean]>([
    [{ outcome: "ok", effect: { round: 0, parked: false } }, [], true],
    [{ outcome: "refused", code: "TRIAD_EFFECT_MISMATCH" }, [], true],
    [{ outcome: "fenced" }, [1], false],
    [{ outcome: "ended" }, [1], false],
    // The step waits for a person. Its signal does not fire, and its result does not count.
    [{ outcome: "ok", effect: { round: 0, parked: true } }, [], false],
  ])(
    "whose record is answered with %j aborts the step or lets it continue",
    async (result, aborted, isOpen) => {
      const { pool, threads, answers, commands } = bench();
      pool.deliver(itemOf(1, "a", ""));
      const recorded = pool.record(intent(1), 100);
      answers[0]?.answer(result);
      expect(await recorded).toEqual(result);
      expect(threads.aborted).toEqual(aborted);
      // If it was ended, its thread's outcome is ignored.
      pool.ended(1, DONE);
      expect(commands.length).toBe(isOpen ? 1 : 0);
    },
  );

  const allowed: CommandResult = { outcome: "ok", effect: { round: 0, parked: false } };

  test.each<[CommandResult, CommandResult, number[]]>([
    [{ outcome: "fenced" }, { outcome: "fenced" }, [1]],
    [{ ...allowed, outcome: "duplicate" }, allowed, []],
  ])(
    "that is allowed after a long silence asks again, and follows the answer %j",
    async (second, result, aborted) => {
      const { pool, threads, answers, clock } = bench();
      pool.deliver(itemOf(1, "a", ""));
      const recorded = pool.record(intent(1), 100);
      await clock.advance(20_000);
      answers[0]?.answer(allowed);
      await clock.advance(20_000);
      expect(answers.map(({ command }) => command)).toEqual([intent(1), intent(1)]);
      answers[1]?.answer(second);
      expect([await recorded, threads.aborted]).toEqual([result, aborted]);
    },
  );

  test("does not ask a leader again that is slow but not silent", async () => {
    const { pool, answers, clock } = bench();
    const fences = [1, 2, 3, 4];
    for (const fence of fences) pool.deliver(itemOf(fence, "a", "", { conversation: `c${fence}` }));
    const recorded = Promise.all(fences.map((fence) => pool.record(intent(fence), 100)));
    for (const fence of fences) {
      await clock.advance(1_500);
      answers[fence - 1]?.answer(allowed);
    }
    expect([await recorded, answers.length]).toEqual([fences.map(() => allowed), 4]);
  });

  test("is not recorded if the step is not running or was aborted", async () => {
    const { pool, answers } = bench();
    expect(await pool.record(intent(7), 100)).toEqual({ outcome: "fenced" });
    pool.deliver(itemOf(1, "a", ""));
    pool.abort([1]);
    expect(await pool.record(intent(1), 100)).toEqual({ outcome: "fenced" });
    expect(answers).toEqual([]);
  });
});

describe("the pool of agents", () => {
  test("runs the steps of one actor one after the other, and those of different actors at the same time", () => {
    const { pool, threads, commands, depth } = bench();
    for (const fence of [1, 2, 3]) pool.deliver(itemOf(fence, "a", "", same));
    pool.deliver(itemOf(4, "b", "", same));
    expect(threads.ran.map(({ fence }) => fence)).toEqual([1, 4]);
    expect(depth()).toBe(2);
    pool.ended(1, DONE);
    expect(threads.ran.map(({ fence }) => fence)).toEqual([1, 4, 2]);
    expect(commands).toMatchObject([{ type: "StepFinished", fence: 1 }]);
    expect(pool.fences).toEqual([1, 2, 3, 4]);
    pool.settled(1);
    expect(pool.fences).toEqual([2, 3, 4]);
  });

  test("abandons the result of an aborted step, and aborts a running one in its thread", () => {
    const { pool, threads, abandoned } = bench();
    for (const fence of [1, 2]) pool.deliver(itemOf(fence, "a", ""));
    pool.ended(1, DONE);
    pool.abort([1, 2]);
    expect([abandoned, threads.aborted]).toEqual([[1, 2], [2]]);
    pool.abortAll("cluster");
    expect([abandoned, threads.aborted]).toEqual([[1, 2, 1], [2]]);
  });

  test("P1: runs a fence only once, until it is old enough to be forgotten", async () => {
    const { pool, threads, clock } = bench();
    pool.deliver(itemOf(1, "a", ""));
    pool.deliver(itemOf(1, "a", ""));
    pool.ended(1, DONE);
    pool.deliver(itemOf(1, "a", ""));
    pool.settled(1);
    await clock.advance(limits.ENDED_FENCES_MS - 1);
    pool.deliver(itemOf(1, "a", ""));
    expect(threads.ran.length).toBe(1);
    await clock.advance(2);
    pool.deliver(itemOf(1, "a", ""));
    expect(threads.ran.length).toBe(2);
  });

  test("P3: sends an actor to its previous thread, and a new one to the thread with the fewest steps", () => {
    const { pool, threads } = bench();
    pool.deliver(itemOf(1, "a", "", { conversation: "c-1" }));
    pool.deliver(itemOf(2, "a", "", { conversation: "c-2" }));
    const [first, second] = [threads.threadOf(1), threads.threadOf(2)];
    expect(first).not.toBe(second);
    pool.ended(1, DONE);
    pool.ended(2, DONE);
    pool.deliver(itemOf(3, "a", "", { conversation: "c-2" }));
    pool.deliver(itemOf(4, "a", "", { conversation: "c-1" }));
    expect([threads.threadOf(3), threads.threadOf(4)]).toEqual([second, first]);
  });

  test("keeps a step until a thread is ready", () => {
    const { pool, threads } = bench();
    threads.up.fill(false);
    pool.deliver(itemOf(1, "a", ""));
    expect(threads.ran).toEqual([]);
    expect(pool.fences).toEqual([1]);
    threads.up[1] = true;
    pool.ready(1);
    expect(threads.ran).toEqual([{ thread: 1, fence: 1 }]);
  });

  test("does not hold a step whose mailbox is full, and accepts it when it is sent again", () => {
    const { pool, threads } = bench();
    for (let fence = 1; fence <= limits.MAILBOX_MAX + 2; fence++)
      pool.deliver(itemOf(fence, "a", "", same));
    expect(pool.fences.length).toBe(limits.MAILBOX_MAX + 1);
    pool.ended(1, DONE);
    pool.deliver(itemOf(limits.MAILBOX_MAX + 2, "a", "", same));
    expect(pool.fences).toContain(limits.MAILBOX_MAX + 2);
    expect(threads.ran.length).toBe(2);
  });

  test("drops aborted steps that wait, signals running ones, and proposes no results for them", () => {
    const { pool, threads, commands, ended } = bench();
    pool.deliver(itemOf(1, "a", "", same));
    pool.deliver(itemOf(2, "a", "", same));
    pool.abort([1, 2, 3]);
    expect([threads.aborted, pool.fences]).toEqual([[1], [1]]);
    pool.ended(1, DONE);
    expect([commands, pool.fences, ended]).toEqual([[], [], ["a aborted"]]);
    expect(pool.isIdle).toBe(true);
  });

  test("keeps finished results when it aborts all other steps", () => {
    const { pool, commands } = bench();
    for (const fence of [1, 2, 3]) pool.deliver(itemOf(fence, "a", ""));
    pool.ended(1, DONE);
    expect(pool.abortAll("cluster")).toBe(2);
    expect(pool.abortAll("cluster")).toBe(0);
    expect(pool.fences).toEqual([1, 2, 3]);
    expect(commands.length).toBe(1);
  });

  test("fails killed steps, reports lost ones to run alone, and moves steps that had not begun", () => {
    const { pool, threads, commands } = bench();
    for (const fence of [1, 2, 3]) pool.deliver(itemOf(fence, "a", ""));
    const dead = threads.threadOf(1);
    if (typeof dead !== "number") throw new Error("not on a thread");
    threads.up[dead] = false;
    pool.died(dead, [{ fence: 1, outcome: "killed" }], "it exited with 7");
    pool.died(dead, [{ fence: 3, outcome: "again" }], "it exited with 7");
    expect(commands).toMatchObject([
      {
        type: "StepFailed",
        fence: 1,
        cause: "killed",
        terminal: false,
        error: { code: "TRIAD_STEP_KILLED" },
      },
    ]);
    expect(threads.ran.at(-1)).toEqual({ thread: 1 - dead, fence: 3 });
    pool.died(1 - dead, [{ fence: 2, outcome: "lost" }], "gone");
    expect(commands.at(-1)).toMatchObject({ type: "StepLost", fence: 2, alone: true });
  });

  test("keeps an actor's next step until a thread is ready again after its thread died", () => {
    const { pool, threads } = bench(1);
    pool.deliver(itemOf(1, "a", "", same));
    pool.deliver(itemOf(2, "a", "", same));
    threads.up[0] = false;
    pool.died(0, [{ fence: 1, outcome: "killed" }], "gone");
    expect(threads.ran.length).toBe(1);
    threads.up[0] = true;
    pool.ready(0);
    expect(threads.ran.at(-1)).toEqual({ thread: 0, fence: 2 });
  });

  const intent = (fence: number, kind: "model" | "tool", name: string): EffectCommand => ({
    type: "EffectIntended",
    task: "t",
    step: 1,
    member: 0,
    fence,
    n: 1,
    kind,
    name,
    inputDigest: "",
    onDoubt: "sameKey",
  });

  test("lets a lost step that only waited for its model run beside others, until its third loss", () => {
    const { pool, commands } = bench(1);
    for (const fence of [1, 2, 3]) {
      pool.deliver(itemOf(fence, "a", "", { task: "t" }));
      void pool.record(intent(fence, "model", "generate"), 1);
      pool.died(0, [{ fence, outcome: "lost" }], "gone");
    }
    expect(commands).toMatchObject([{ alone: false }, { alone: false }, { alone: true }]);
  });

  test("names the tools of a blocked thread, and moves all its conversations but those with sessions", () => {
    const { pool, threads, warnings } = bench();
    threads.up[1] = false;
    pool.deliver(itemOf(1, "a", "", same));
    const sessions = [{ server: "s", key: "k", id: "1" }];
    const outcome = { kind: "returned", value: "1" } as const;
    void pool.record(
      { type: "EffectDone", task: "t", step: 1, member: 0, fence: 1, n: 1, outcome, sessions },
      1,
    );
    pool.ended(1, DONE);
    for (const fence of [2, 3]) pool.deliver(itemOf(fence, "a", ""));
    void pool.record(intent(2, "tool", "tool:convert"), 1);

    threads.up.reverse();
    threads.stalled.add(0);
    pool.stalled(0, [3]);
    pool.deliver(itemOf(4, "a", "", same));
    expect(warnings).toEqual([expect.stringMatching(/blocked.*It runs: tool:convert$/)]);
    expect([threads.threadOf(3), threads.threadOf(4)]).toEqual([1, undefined]);

    threads.up[0] = true;
    pool.ready(0);
    expect(threads.threadOf(4)).toBe(0);
  });

  test("runs a step that is marked as alone on the extra thread", () => {
    const { pool, threads, commands } = bench();
    pool.deliver(itemOf(1, "a", "", { alone: true }));
    expect(threads.ran).toEqual([{ thread: "alone", fence: 1 }]);
    pool.died(-1, [{ fence: 1, outcome: "killed" }], "it blocked");
    expect(commands).toMatchObject([{ type: "StepFailed", cause: "killed" }]);
  });

  test("numbers live events from 0 in each start, splits long text, and sends none after the end", () => {
    const { pool, live } = bench();
    pool.deliver(itemOf(1, "a", "", { attempt: 2, start: 3 }));
    pool.started(1);
    const text = "🙂".repeat(limits.DELTA_BYTES_MAX / 4);
    pool.delta(1, text);
    pool.ended(1, DONE);
    pool.delta(1, "late");
    expect(live.map((event) => event.n)).toEqual(Array.from({ length: live.length }, (_, i) => i));
    expect(live.length).toBeGreaterThan(2);
    expect(live.every((event) => event.text.isWellFormed())).toBe(true);
    expect(live[0]).toMatchObject({
      event: "started",
      fence: 1,
      attempt: 2,
      start: 3,
      agent: "a",
      worker: "w1",
    });
    expect(
      live
        .slice(1)
        .map((event) => event.text)
        .join(""),
    ).toBe(text);
    expect(live.every((event) => Buffer.byteLength(event.text) <= limits.DELTA_BYTES_MAX)).toBe(
      true,
    );
  });
});
