/** What the tasks of a space cost, and what they take of the cluster while they wait. */
import { type Command, encodeLevelEntry, hasShare, limits, type OpenTask } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { LiveIndex } from "../../src/leader/live/live-index.ts";
import { StateMachine } from "../../src/log/state-machine.ts";
import { addToShare, readShare } from "../../src/rules/state/accounts/shares.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import type { Writes } from "../../src/rules/state/store/transaction.ts";
import {
  fenceOf,
  finished,
  MemoryState,
  manifest,
  openTask,
  pick,
  ready,
  registerTeam,
  registerWorker,
  sha256,
} from "./memory-state.ts";

const AT = 2_000;
const usd = (costUsd: number) => ({ tokensIn: 1, tokensOut: 1, costUsd });
const ended = (task: string): Command => ({
  type: "EndTask",
  task,
  status: "cancelled",
  assign: [],
});
const placeOf = (state: MemoryState, task: string) => ({
  task,
  step: 1,
  member: 0,
  fence: fenceOf(state, task),
});
const intent = (state: MemoryState, task: string, n: number, name: string) =>
  ({
    type: "EffectIntended",
    ...placeOf(state, task),
    n,
    name,
    inputDigest: `${n}`,
    onDoubt: "sameKey",
  }) as const;

function open(state: MemoryState, task: string, more: Partial<OpenTask> = {}): string | undefined {
  return state.one(
    openTask(task, {
      conversation: `c-${task}`,
      assign: [pick(state, task, 1, "alice", "w1")],
      ...more,
    }),
    AT,
  ).code;
}

function pay(state: MemoryState, task: string, costUsd: number): void {
  state.one(intent(state, task, 1, "generate"), AT);
  state.one(
    {
      type: "EffectDone",
      ...placeOf(state, task),
      n: 1,
      outcome: { kind: "returned", value: "{}" },
      usage: usd(costUsd),
    },
    AT,
  );
}

function call(state: MemoryState, caller: string, task: string): void {
  const order = { task, conversation: `c-${task}`, input: "part", to: "bob", facts: {} };
  state.one(
    {
      ...intent(state, caller, 2, "call"),
      call: order,
      assign: [pick(state, task, 1, "bob", "w2")],
    },
    AT,
  );
  state.one({ type: "StepWaits", ...placeOf(state, caller), assign: [] }, AT);
}

const ask = (state: MemoryState, task: string): unknown =>
  state.one({ ...intent(state, task, 3, "ask"), question: "Really?" }, AT);
const spent = (state: MemoryState): number | undefined => state.space("acme")?.month.usd;

function write(state: MemoryState, writes: Writes): void {
  for (const [key, record] of writes) {
    if (record === undefined) state.records.delete(key);
    else state.records.set(key, record);
  }
}

describe("a paid call", () => {
  it("counts at once, and for all its callers although they are cancelled", () => {
    const state = ready();
    open(state, "lead@acme");
    call(state, "lead@acme", "middle@acme");
    pay(state, "middle@acme", 1);
    call(state, "middle@acme", "reader@acme");
    pay(state, "reader@acme", 2);
    expect(spent(state)).toBe(3);
    const late = {
      type: "CallPaid",
      ...placeOf(state, "reader@acme"),
      n: 1,
      usage: usd(4),
      model: "m",
    } as const;
    state.one(ended("lead@acme"), AT);
    expect(state.task("lead@acme")?.usage?.costUsd).toBe(3);
    // The second report repeats the first, and the third is about an answer that was recorded.
    const outcomes = [late, late, { ...late, n: 2, effect: 1 }].map(
      (report) => state.one(report, AT).outcome,
    );
    expect(outcomes).toEqual(["ok", "duplicate", "duplicate"]);
    expect(
      ["lead", "middle", "reader"].map((name) => state.task(`${name}@acme`)?.usage?.costUsd),
    ).toEqual([7, 7, 6]);
    expect([spent(state), state.get(keys.usage(0, "acme", "bob", "m"))]).toMatchObject([
      7,
      { costUsd: 4, failedCalls: 1 },
    ]);
  });

  it("stops the next step, although the leader has picked a worker for it", () => {
    const state = ready();
    state.one({ type: "LimitSpace", space: "acme", limits: { usdPerMonth: 1 } }, AT);
    open(state, "t@acme");
    pay(state, "t@acme", 1);
    state.one(
      finished(state, "t@acme", {
        next: { kind: "handoff", to: "bob" },
        assign: [pick(state, "t@acme", 2, "bob", "w1")],
      }),
      AT,
    );
    expect(state.task("t@acme")?.step).toMatchObject({ n: 2, members: [{ state: "waiting" }] });
  });
});

describe("a task that waits", () => {
  it("for a person leaves its place among the space's active tasks, also if the agent that it called asks", () => {
    const state = ready();
    state.one({ type: "LimitSpace", space: "acme", limits: { activeTasks: 1 } }, AT);
    open(state, "lead@acme");
    call(state, "lead@acme", "clerk@acme");
    expect(open(state, "chat@acme")).toBe("TRIAD_SPACE_LIMIT");
    ask(state, "clerk@acme");
    expect(readShare(state, "acme")).toEqual({
      open: 2,
      resting: 2,
      bytes: 0,
      forPeople: 1,
      scorings: 0,
    });
    const index = LiveIndex.of(state);
    expect([index.workingTasks().size, index.open.size, index.open.asking]).toEqual([0, 2, 1]);
    state.one({ type: "LimitSpace", space: "acme", limits: { tasks: 1 } }, AT);
    expect(open(state, "chat@acme")).toBe("TRIAD_SPACE_LIMIT");
    state.one({ type: "LimitSpace", space: "acme", limits: { activeTasks: 1 } }, AT);
    expect(open(state, "later@acme", { startAt: 9_000 })).toBeUndefined();
    expect(open(state, "chat@acme")).toBe("TRIAD_SPACE_LIMIT");
    const verdict = { kind: "done", value: "true" } as const;
    index.note(
      state.apply(
        [{ type: "EffectResolved", task: "clerk@acme", n: 3, verdict, request: "r", assign: [] }],
        AT,
      ).writes,
    );
    expect([...index.workingTasks().keys()].sort()).toEqual(["clerk@acme", "lead@acme"]);
    state.apply([ended("lead@acme"), ended("later@acme")], AT);
    expect([state.get(keys.share("acme")), state.meta()]).toMatchObject([
      undefined,
      { running: 0, resting: 0, openBytes: 0 },
    ]);
  });

  it("fails if its agent leaves the team", () => {
    const state = new MemoryState();
    state.one(registerTeam(), AT);
    const { token = 0 } = state.one(registerWorker("w1", "b1"), AT);
    open(state, "t");
    ask(state, "t");
    state.one({ type: "WorkerLost", worker: "w1", token, reason: "left" }, AT);
    state.one(
      registerTeam(manifest({ agents: manifest().agents.filter(({ name }) => name !== "alice") })),
      AT,
    );
    state.one({ type: "Tick" }, AT + 2 * limits.VERSION_EMPTY_MS);
    expect([state.task("t")?.error?.code, state.list(keys.rests).size]).toEqual([
      "TRIAD_AGENT_UNKNOWN",
      0,
    ]);
  });

  it("from level 2 rests once the level is raised, and what it has spent counts", () => {
    const state = new MemoryState(2);
    state.apply([registerTeam(), registerWorker("w1", "b1"), registerWorker("w2", "b2")], AT);
    open(state, "lead@acme");
    pay(state, "lead@acme", 1);
    call(state, "lead@acme", "clerk@acme");
    pay(state, "clerk@acme", 2);
    ask(state, "clerk@acme");
    open(state, "busy");
    const index = LiveIndex.of(state);
    const { writes } = new StateMachine(state, sha256).apply(encodeLevelEntry(3));
    write(state, writes);
    index.note(writes);
    expect([
      spent(state),
      readShare(state, "acme").forPeople,
      [...index.workingTasks().keys()],
    ]).toEqual([3, 1, ["busy"]]);
    state.apply([ended("lead@acme"), ended("busy")], AT);
    expect([spent(state), state.list("share/").size, state.meta().openBytes]).toEqual([3, 0, 0]);
  });
});

describe("what the cluster has only once", () => {
  it("is there for a space that is alone up to the limit, and never used up by it", () => {
    const taken: number[] = [];
    for (let all = 0; taken.length < 4; ) {
      let own = 0;
      for (; hasShare(own, all, 64); own++) all++;
      taken.push(own);
    }
    expect(taken).toEqual([64, 32, 16, 8]);
  });

  it.for([
    {
      what: "running tasks",
      open: limits.OPEN_TASKS_MAX,
      resting: 0,
      bytes: 0,
      code: "TRIAD_OVERLOADED",
    },
    {
      what: "inputs",
      open: 1,
      resting: 0,
      bytes: limits.OPEN_TASK_BYTES_MAX,
      code: "TRIAD_OVERLOADED",
    },
    { what: "a million waiting tasks", open: 1e6, resting: 1e6, bytes: 0, code: undefined },
    {
      what: "waiting tasks",
      open: limits.RESTING_TASKS_MAX,
      resting: limits.RESTING_TASKS_MAX,
      bytes: 0,
      code: "TRIAD_OVERLOADED",
    },
  ])(
    "has room for others beside the $what of one space",
    ({ open: running, resting, bytes, code }) => {
      const state = ready();
      const { tx } = state;
      addToShare(tx, "acme", { open: running, resting, bytes });
      tx.put(keys.meta, { ...state.meta(), running, resting, openBytes: bytes });
      write(state, tx.writes());
      expect(["t@acme", "t@globex", "t"].map((task) => open(state, task))).toEqual([
        code,
        undefined,
        undefined,
      ]);
    },
  );

  it("has keys and schedules for others when one space has all that it may", () => {
    const state = ready();
    const key = (id: string): Command => ({ type: "AddKey", key: id, digest: id, can: ["read"] });
    const schedule = (id: string): Command => {
      return {
        type: "AddSchedule",
        schedule: id,
        requestDigest: id,
        cron: "@daily",
        zone: "UTC",
        order: openTask("t"),
        nextAt: 9_000,
      };
    };
    state.apply([key("0@acme"), schedule("0@acme")], AT);
    for (const [keyOf, count] of [
      [keys.accessKey, limits.ACCESS_KEYS_MAX],
      [keys.schedule, limits.SCHEDULES_MAX],
    ] as const) {
      const first = state.get(keyOf("0@acme"));
      for (let i = 1; i < count; i++)
        state.records.set(keyOf(`${i}@acme`), { ...first, id: `${i}@acme` } as never);
    }
    const { results } = state.apply(
      [key("more@acme"), schedule("more@acme"), key("one@globex"), schedule("one@globex")],
      AT,
    );
    expect(results.map(({ code }) => code)).toEqual([
      "TRIAD_KEYS_MAX",
      "TRIAD_SCHEDULES_MAX",
      undefined,
      undefined,
    ]);
  });
});
