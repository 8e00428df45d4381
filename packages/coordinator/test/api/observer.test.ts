/** What an observer counts as happening now, and which tasks it reports. */
import type { Sample, TaskRow } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { Observer } from "../../src/api/reads/observer.ts";
import { LiveIndex } from "../../src/leader/live/live-index.ts";
import type { AppliedEntry } from "../../src/leader/replica.ts";
import {
  fenceOf,
  finished,
  openTask,
  pick,
  registerTeam,
  registerWorker,
} from "../state/memory-state.ts";
import { ObservedState } from "./observed-state.ts";

const unasked = (): never => {
  throw new Error("nobody was to be asked");
};

async function firstOf<T>(items: AsyncIterable<T>): Promise<T> {
  for await (const item of items) return item;
  throw new Error("it ended without a word");
}

function observed({ startedAt = 0, state = new ObservedState() } = {}) {
  let nowMs = startedAt;
  const timers: (() => void)[] = [];
  const schedule = (_: number, run: () => void): (() => void) => {
    timers.push(run);
    return () => undefined;
  };
  const tick = (): void => {
    nowMs += 1_000;
    for (const run of timers.splice(0)) run();
  };
  let tell: (notice: AppliedEntry) => void = unasked;
  const observer = new Observer({
    self: "c1",
    history: state,
    index: LiveIndex.of(state),
    health: () => ({ checks: {}, lagMs: {} }),
    cluster: () => ({
      cluster: "one",
      leader: null,
      term: 0,
      coordinators: [],
      workers: [],
      tasks: { running: 0, completed: 0, failed: 0 },
    }),
    waiting: () => undefined,
    clock: { monotonicMs: () => 0, wallMs: () => nowMs, schedule, soon: unasked },
    onApplied: (listener) => {
      tell = listener;
      return () => undefined;
    },
  });
  /** `at`: log time of the next entry. If undefined, the clock's time. */
  const log: { at?: number } = {};
  const apply = (...commands: Parameters<ObservedState["apply"]>[0]): void => {
    const at = log.at ?? nowMs;
    const { events } = state.apply(commands, at);
    tell({ index: state.index, events, at });
  };
  const restore = (): void => tell({ index: state.index, events: [], at: 0, restored: true });
  return { state, observer, apply, tick, log, restore };
}

function commitOne({ state, apply }: ReturnType<typeof observed>, task: string): void {
  apply(openTask(task, { assign: [pick(state, task, 1, "alice", "w1")] }));
  apply(finished(state, task));
}

async function samplesOf({ observer }: ReturnType<typeof observed>): Promise<readonly Sample[]> {
  const hello = await firstOf(observer.live(new AbortController().signal));
  return hello.event === "hello" ? hello.data.samples : [];
}

/** The seconds in which a task was completed. */
async function endsOf(one: ReturnType<typeof observed>): Promise<readonly number[]> {
  return (await samplesOf(one)).flatMap(({ at, completed }) => Array<number>(completed).fill(at));
}

describe("an observer", () => {
  it("counts replayed entries at their log time, and lists their steps in the agent's history", async () => {
    const one = observed({ startedAt: 100_000 });
    one.apply(registerTeam());
    one.apply(registerWorker("w1", "b1"));
    one.log.at = 98_500;
    commitOne(one, "replayed");
    delete one.log.at;
    commitOne(one, "live");
    one.tick();
    expect(await endsOf(one)).toEqual([99_000, 101_000]);
    expect(one.observer.agentHistory("alice").steps.map(({ task }) => task)).toEqual([
      "live",
      "replayed",
    ]);
  });

  it("counts late entries at their log time, and ignores those of more than ten minutes ago", async () => {
    const one = observed({ startedAt: 1_000_000 });
    one.apply(registerTeam());
    one.apply(registerWorker("w1", "b1"));
    for (let second = 0; second < 20; second++) one.tick();
    one.log.at = 1_003_500;
    commitOne(one, "while it stood still");
    one.log.at = 300_000;
    commitOne(one, "long before it began");
    one.tick();
    expect(await endsOf(one)).toEqual([1_004_000]);
    expect(await samplesOf(one)).toHaveLength(21);
  });

  it("knows after its start which tasks ended in the last ten minutes, and after a snapshot those that it missed", async () => {
    const state = new ObservedState();
    state.apply([registerTeam()], 1);
    state.apply([registerWorker("w1", "b1")], 1);
    const fail = (task: string, at: number): void => {
      state.apply([openTask(task, { assign: [pick(state, task, 1, "alice", "w1")] })], at);
      state.apply(
        [
          {
            type: "EndTask",
            task,
            status: "expired",
            error: { code: "TRIAD_DEADLINE", message: "" },
            assign: [],
          },
        ],
        at,
      );
    };
    fail("long ago", 100_000);
    for (let n = 0; n < 250; n++) fail(`lately ${n}`, 900_500);
    const one = observed({ startedAt: 1_000_000, state });
    one.tick();
    const samples = await samplesOf(one);
    expect(samples.filter(({ expired = 0 }) => expired > 0)).toMatchObject([
      { at: 901_000, expired: 250, restored: true },
    ]);
    expect(samples).toHaveLength(101);
    one.log.at = 1_000_400;
    commitOne(one, "seen");
    fail("missed", 1_000_800);
    one.restore();
    expect((await samplesOf(one)).reduce((sum, { expired = 0 }) => sum + expired, 0)).toBe(251);
  });

  it("shows the ten questions of the oldest tasks, in whatever order the tasks are in memory", async () => {
    const state = new ObservedState();
    state.apply([registerTeam()], 1);
    state.apply([registerWorker("w1", "b1")], 1);
    // In memory, t-10 comes before t-2.
    for (let n = 1; n <= 12; n++) {
      const task = `t-${n}`;
      state.apply([openTask(task, { assign: [pick(state, task, 1, "alice", "w1")] })], n * 1_000);
      const place = { task, step: 1, member: 0, fence: fenceOf(state, task), n: 1 };
      state.apply(
        [
          {
            type: "EffectIntended",
            ...place,
            name: "ask",
            inputDigest: "",
            onDoubt: "ask",
            question: "Refund?",
          },
        ],
        n * 1_000,
      );
    }
    const one = observed({ startedAt: 1_000_000, state });
    const events = one.observer.live(new AbortController().signal)[Symbol.asyncIterator]();
    await events.next();
    one.tick();
    const { value } = await events.next();
    expect(
      value?.event === "overview" && value.data.parked.map(({ task }: TaskRow) => task),
    ).toEqual(Array.from({ length: 10 }, (_, i) => `t-${i + 1}`));
  });

  it("returns the history of every agent in the team, even without steps, and of no other", () => {
    const one = observed();
    expect(() => one.observer.agentHistory("alice")).toThrow(
      expect.objectContaining({ code: "TRIAD_AGENT_UNKNOWN" }),
    );
    one.apply(registerTeam());
    expect(one.observer.agentHistory("bob")).toEqual({ agent: "bob", points: [], steps: [] });
    expect(() => one.observer.agentHistory("nobody")).toThrow(
      expect.objectContaining({ code: "TRIAD_AGENT_UNKNOWN" }),
    );
  });
});
