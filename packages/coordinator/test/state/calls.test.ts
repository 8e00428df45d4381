/**
 * Tasks that a step calls: opened together with the effect, answered in the entry in which they
 * end, and cancelled with their caller.
 */
import type { Assignment, CallOrder, EffectIntended, StepFailed } from "@triad/protocol";
import { limits } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { awaitedTasks } from "../../src/api/views/tasks/called-tasks.ts";
import { readKnownEffects } from "../../src/rules/state/store/journal.ts";
import {
  fenceOf,
  finished,
  type MemoryState,
  manifest,
  openTask,
  pick,
  ready,
  registerTeam,
} from "./memory-state.ts";

function begun(more: Parameters<typeof openTask>[1] = {}): MemoryState {
  const state = ready();
  state.one(
    openTask("t", {
      facts: { customer: 7 },
      assign: [pick(state, "t", 1, "alice", "w1")],
      ...more,
    }),
    1_000,
  );
  return state;
}

function calls(
  state: MemoryState,
  n: number,
  order: Partial<CallOrder> = {},
  caller = "t",
  assign: readonly Assignment[] = [],
): EffectIntended {
  const call = {
    task: `${caller}-${n}`,
    conversation: `of-${caller}-${n}`,
    input: `part ${n}`,
    to: "bob",
    facts: {},
    ...order,
  };
  const place = { task: caller, step: 1, member: 0, fence: fenceOf(state, caller) };
  return {
    type: "EffectIntended",
    ...place,
    n,
    name: "call",
    inputDigest: `x${n}`,
    onDoubt: "sameKey",
    call,
    assign,
  };
}

const take = (state: MemoryState, task: string, agent = "bob"): Assignment =>
  pick(state, task, 1, agent, "w2");
const waits = (state: MemoryState, task = "t") =>
  ({
    type: "StepWaits",
    task,
    step: 1,
    member: 0,
    fence: fenceOf(state, task),
    assign: [],
  }) as const;
const member = (state: MemoryState, task = "t") => state.tx.task(task)?.step?.members[0];

describe("a call to another agent", () => {
  it("opens a task with the caller's facts, and returns its result to the caller", () => {
    const state = begun();
    expect(
      state.one(calls(state, 1, { facts: { part: 1 } }, "t", [take(state, "t-1")]), 1_001).outcome,
    ).toBe("ok");
    expect(member(state, "t-1")).toMatchObject({ agent: "bob", state: "assigned" });
    const events = [1, 2].map((seq) => state.tx.event("of-t-1", seq));
    expect(events).toMatchObject([
      { type: "observed", text: "hello" },
      { type: "opened", text: "part 1", facts: { customer: 7, part: 1 } },
    ]);
    expect(state.one(waits(state), 1_002).outcome).toBe("ok");
    expect([member(state)?.state, state.tx.task("t")?.status]).toEqual(["parked", "running"]);
    expect(awaitedTasks(state, state.tx.task("t")!)).toMatchObject([
      { task: "t-1", status: "running", agent: "bob" },
    ]);
    const end = finished(state, "t-1", {
      output: "it is 3",
      facts: { sum: 3 },
      quality: 0.8,
      assign: [pick(state, "t", 1, "alice", "w1")],
    });
    state.one(end, 1_003);
    expect(member(state)).toMatchObject({ state: "assigned", attempt: 1, start: 2 });
    const [known] = readKnownEffects(state.tx, "t", 1, member(state)!).effects;
    const value = known?.outcome.kind === "returned" ? JSON.parse(known.outcome.value) : known;
    expect(value).toEqual({
      task: "t-1",
      agent: "bob",
      facts: { sum: 3 },
      quality: 0.8,
      costUsd: 0,
      output: "it is 3",
    });
  });

  it("that fails causes an error in the caller's step, which names the task", () => {
    const state = begun();
    state.one(calls(state, 1, {}, "t", [take(state, "t-1")]), 1_001);
    state.one(
      {
        type: "EndTask",
        task: "t-1",
        status: "expired",
        error: { code: "TRIAD_DEADLINE", message: "late" },
        assign: [],
      },
      1_002,
    );
    expect(state.tx.effect("t", 1, 0, 1)?.outcome).toMatchObject({
      kind: "threw",
      error: {
        code: "TRIAD_CALL_FAILED",
        message: expect.stringContaining("t-1 is expired: TRIAD_DEADLINE"),
        details: { task: "t-1", status: "expired" },
      },
    });
  });

  it("fails at once if no agent can take it", () => {
    const state = begun();
    state.one(calls(state, 1, { to: "nobody" }), 1_001);
    state.one(calls(state, 2, { requires: { unknown: 1 } }), 1_002);
    const codes = [1, 2]
      .map((n) => state.tx.effect("t", 1, 0, n)?.outcome)
      .map((one) => (one?.kind === "threw" ? one.error.code : one));
    expect(codes).toEqual(["TRIAD_AGENT_UNKNOWN", "TRIAD_SKILL_UNKNOWN"]);
    state.one(waits(state), 1_003);
    expect(member(state)).toMatchObject({ state: "waiting", retryAt: 0 });
  });

  it("continues when its caller restarts, and is not opened twice", () => {
    const state = begun();
    state.one(calls(state, 1), 1_001);
    const lost = { task: "t", step: 1, member: 0, fence: fenceOf(state, "t") };
    state.one(
      { type: "StepLost", ...lost, alone: false, assign: [pick(state, "t", 1, "alice", "w2")] },
      1_002,
    );
    expect(readKnownEffects(state.tx, "t", 1, member(state)!).openEffects).toMatchObject([
      { n: 1, call: "t-1" },
    ]);
    expect(state.one(calls(state, 1, { task: "t-1b", conversation: "other" }), 1_003).outcome).toBe(
      "ok",
    );
    expect([state.tx.task("t-1b"), state.tx.effect("t", 1, 0, 1)?.call]).toEqual([
      undefined,
      "t-1",
    ]);
  });

  it("stays within the caller's budget and deadline, is for the same user, and its cost counts for the caller", () => {
    const state = begun({ budgetUsd: 1, deadlineAt: 5_000, user: "ada" });
    state.one(
      calls(state, 1, { budgetUsd: 3, deadlineMs: 60_000 }, "t", [take(state, "t-1")]),
      1_001,
    );
    expect(state.tx.task("t-1")).toMatchObject({
      deadlineAt: 5_000,
      user: "ada",
      budget: { limitUsd: 1 },
      parent: { task: "t", step: 1, n: 1, depth: 1 },
    });
    state.one(
      finished(state, "t-1", { usage: { tokensIn: 5, tokensOut: 6, costUsd: 0.4 } }),
      1_002,
    );
    expect(state.tx.task("t")).toMatchObject({
      budget: { spentUsd: 0.4 },
      usage: { tokensIn: 5, tokensOut: 6, costUsd: 0.4 },
    });
  });

  it("is cancelled with its caller, and so are its own calls", () => {
    const state = begun();
    state.one(calls(state, 1, {}, "t", [take(state, "t-1")]), 1_001);
    state.one(calls(state, 1, { to: "alice" }, "t-1"), 1_002);
    state.one({ type: "EndTask", task: "t", status: "cancelled", assign: [] }, 1_003);
    expect(["t", "t-1", "t-1-1"].map((id) => state.tx.task(id)?.status)).toEqual([
      "cancelled",
      "cancelled",
      "cancelled",
    ]);
    expect(state.tx.meta().running).toBe(0);
  });

  it("is cancelled if the step ends without waiting for it", () => {
    const state = begun();
    state.one(calls(state, 1), 1_001);
    state.one(finished(state, "t", { next: { kind: "handoff", to: "bob" } }), 1_002);
    expect([state.tx.task("t-1")?.status, state.tx.task("t")?.phase]).toEqual([
      "cancelled",
      "open",
    ]);
  });

  it("has a maximum depth", () => {
    const state = begun();
    let caller = "t";
    for (let depth = 1; depth <= limits.CALL_DEPTH_MAX; depth++) {
      const called = `${caller}-1`;
      state.one(calls(state, 1, { to: "bob" }, caller, [take(state, called)]), 1_000 + depth);
      caller = called;
    }
    state.one(calls(state, 1, {}, caller), 2_000);
    expect(state.tx.effect(caller, 1, 0, 1)?.outcome).toMatchObject({
      kind: "threw",
      error: { code: "TRIAD_CALLS_TOO_DEEP" },
    });
  });
});

describe("a retry of the caller", () => {
  const error = { code: "TRIAD_STEP_FAILED", message: "no" };
  const fails = (state: MemoryState, task: string, again: readonly number[] = []): StepFailed => ({
    type: "StepFailed",
    task,
    step: 1,
    member: 0,
    fence: fenceOf(state, task),
    cause: "threw",
    terminal: true,
    error,
    retryAt: 0,
    again,
    assign: [],
  });
  const retries = (task: string) =>
    ({
      type: "RetryTask",
      task,
      request: "r",
      assign: [pick(ready(), task, 1, "alice", "w1")],
    }) as const;

  /** The first call has failed, and with it the caller. The second one was cancelled. */
  function failed(): MemoryState {
    const state = begun();
    for (const n of [1, 2]) state.one(calls(state, n, {}, "t", [take(state, `t-${n}`)]), 1_001);
    state.one(waits(state), 1_002);
    state.one(fails(state, "t-1"), 1_003);
    state.one({ type: "Assign", assign: [pick(state, "t", 1, "alice", "w1")] }, 2_100);
    state.one(fails(state, "t", [1]), 2_101);
    expect(["t", "t-1", "t-2"].map((id) => state.tx.task(id)?.status)).toEqual([
      "failed",
      "failed",
      "cancelled",
    ]);
    return state;
  }

  it("continues the called tasks that failed or were cancelled with it", () => {
    const state = failed();
    state.one(retries("t"), 3_000);
    for (const n of [1, 2])
      state.one(calls(state, n, { task: `other-${n}` }, "t", [take(state, `t-${n}`)]), 3_001);
    expect(["t-1", "t-2"].map((id) => state.tx.task(id)?.status)).toEqual(["running", "running"]);
    expect(["other-1", "other-2"].map((id) => state.tx.task(id))).toEqual([undefined, undefined]);
    state.one(waits(state), 3_002);
    for (const id of ["t-1", "t-2"]) state.one(finished(state, id), 3_003);
    expect([1, 2].map((n) => state.tx.effect("t", 1, 0, n)?.state)).toEqual(["done", "done"]);
  });

  it("takes the result of a called task that somebody has retried", () => {
    const state = failed();
    expect(state.one(retries("t-1"), 3_000).outcome).toBe("ok");
    state.one({ type: "Assign", assign: [take(state, "t-1")] }, 3_001);
    state.one(finished(state, "t-1", { output: "mended" }), 3_001);
    state.one(retries("t"), 3_002);
    state.one(calls(state, 1), 3_003);
    expect(state.tx.effect("t", 1, 0, 1)?.outcome).toMatchObject({
      kind: "returned",
      value: expect.stringContaining("mended"),
    });
  });

  it("is the only way once the caller has gone on without the called task", () => {
    const state = begun();
    state.one(calls(state, 1, {}, "t", [take(state, "t-1")]), 1_001);
    state.one(fails(state, "t-1"), 1_002);
    state.one(finished(state, "t"), 1_003);
    expect(state.one(retries("t-1"), 1_004)).toMatchObject({
      code: "TRIAD_TASK_NOT_RETRYABLE",
      message: expect.stringContaining("continued without it"),
    });
  });
});

it("answers of called tasks that don't fit a dispatch are stored as chunks", () => {
  const state = begun();
  const outputs = [1, 2, 3].map((n) => `${n}`.repeat(100_000));
  for (const n of [1, 2, 3]) state.one(calls(state, n, {}, "t", [take(state, `t-${n}`)]), 1_001);
  state.one(waits(state), 1_002);
  for (const [i, output] of outputs.entries())
    state.one(finished(state, `t-${i + 1}`, { output }), 1_003);
  const outcomes = [1, 2, 3].map((n) => state.tx.effect("t", 1, 0, n)?.outcome);
  const texts = outcomes.map((one) =>
    one?.kind !== "returned"
      ? one
      : one.body === undefined
        ? JSON.parse(one.value).output
        : state.tx.chunk(one.body.ref)?.text,
  );
  expect(texts).toEqual(outputs);
});

it("a question of a called agent reaches those who follow the caller, and leaves the caller's conversation free", () => {
  const state = begun({ conversation: "c" });
  state.one(calls(state, 1, {}, "t", [take(state, "t-1")]), 1_001);
  state.one(waits(state), 1_002);
  const place = { task: "t-1", step: 1, member: 0, fence: fenceOf(state, "t-1") };
  state.one(
    {
      type: "EffectIntended",
      ...place,
      n: 1,
      name: "ask",
      inputDigest: "q",
      onDoubt: "ask",
      question: "How many?",
    },
    1_003,
  );
  expect(state.eventsOf("t").at(-1)).toMatchObject({
    event: "waiting",
    effect: 1,
    called: { task: "t-1", step: 1 },
  });
  state.one(
    openTask("next", { conversation: "c", assign: [pick(state, "next", 1, "alice", "w1")] }),
    1_004,
  );
  expect(state.tx.task("next")?.status).toBe("running");
});

describe("a step that waits for several calls", () => {
  it("starts again a second after the first one has ended, or at once when all have", () => {
    const state = begun();
    for (const n of [1, 2, 3])
      state.one(calls(state, n, {}, "t", [take(state, `t-${n}`)]), 1_000 + n);
    state.one(waits(state), 1_010);
    state.one(finished(state, "t-2"), 1_020);
    expect(member(state)).toMatchObject({ state: "waiting", retryAt: 2_020 });
    state.one(finished(state, "t-1"), 1_500);
    expect(member(state)?.retryAt).toBe(2_020);
    state.one(finished(state, "t-3"), 1_600);
    expect(member(state)?.retryAt).toBe(0);
  });

  it("does not wait if all of them have already ended", () => {
    const state = begun();
    state.one(calls(state, 1, {}, "t", [take(state, "t-1")]), 1_001);
    state.one(finished(state, "t-1"), 1_002);
    state.one({ ...waits(state), assign: [pick(state, "t", 1, "alice", "w1")] }, 1_003);
    expect(member(state)).toMatchObject({ state: "assigned", start: 2 });
  });
});

describe("a task with a start time", () => {
  it("does not block its conversation before that time", () => {
    const state = ready();
    state.one(openTask("later", { conversation: "c", startAt: 9_000, assign: [] }), 1_000);
    state.one(
      openTask("now", { conversation: "c", assign: [pick(state, "now", 1, "alice", "w1")] }),
      1_001,
    );
    expect(["later", "now"].map((id) => state.tx.task(id)?.status)).toEqual(["queued", "running"]);
    const start = { type: "StartTask", task: "later", assign: [] } as const;
    expect(state.one(start, 8_000).outcome).toBe("refused");
    expect(state.one(start, 9_000).outcome).toBe("ok");
    expect(state.tx.task("later")?.phase).toBe("queued");
    state.one(finished(state, "now"), 9_001);
    expect(state.tx.task("later")?.phase).toBe("open");
    expect(state.one(start, 9_002).outcome).toBe("duplicate");
  });
});

it("a task fails if its agent left the team before its start time", () => {
  const state = ready();
  state.one(openTask("later", { to: "bob", startAt: 9_000 }), 1_000);
  const { agents, ...rest } = manifest();
  const team = { ...rest, agents: agents.filter(({ name }) => name !== "bob") };
  for (const worker of ["w1", "w2"])
    state.one(
      { type: "WorkerLost", worker, token: state.tx.worker(worker)?.token ?? 0, reason: "left" },
      2_000,
    );
  expect(state.one(registerTeam(team), 2_001).outcome).toBe("ok");
  state.one({ type: "StartTask", task: "later", assign: [] }, 9_000);
  expect(state.tx.task("later")).toMatchObject({
    status: "failed",
    error: { code: "TRIAD_AGENT_UNKNOWN" },
  });
});

describe("a task for a busy conversation", () => {
  it("cancels the tasks there with `interrupt`, and is refused with `reject`", () => {
    const state = ready();
    for (const id of ["a", "b"])
      state.one(
        openTask(id, { conversation: "c", assign: [pick(state, id, 1, "alice", "w1")] }),
        1_000,
      );
    expect(
      state.one(openTask("x", { conversation: "c", whenBusy: "reject" }), 1_001),
    ).toMatchObject({ code: "TRIAD_CONVERSATION_BUSY" });
    state.one(openTask("y", { conversation: "c", whenBusy: "interrupt" }), 1_002);
    expect(["a", "b", "y"].map((id) => state.tx.task(id)?.status)).toEqual([
      "cancelled",
      "cancelled",
      "running",
    ]);
    expect(state.tx.task("a")?.error?.code).toBe("TRIAD_INTERRUPTED");
  });
});
