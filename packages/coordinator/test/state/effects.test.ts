/**
 * The journal of a step's effects: what is never called again, what is called again and under which
 * key, and when a person is asked.
 */
import { type EffectIntended, limits, type OnDoubt, seqOfOwn } from "@triad/protocol";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { keys } from "../../src/rules/state/records/keys.ts";
import { readKnownEffects } from "../../src/rules/state/store/journal.ts";
import { effectMoves, playEffects, replays } from "./effect-history.ts";
import { fenceOf, finished, type MemoryState, openTask, pick, ready } from "./memory-state.ts";

describe("the journal of effects under random histories", () => {
  it("has one outcome per effect, is written only by the current start, and is removed with its task", () => {
    fc.assert(
      fc.property(effectMoves, (moves) => {
        playEffects(moves);
      }),
      { numRuns: 1_000 },
    );
  });

  it("is the same after a replay of the log", () => {
    fc.assert(
      fc.property(effectMoves, (moves) => {
        const { stateHash, log } = playEffects(moves);
        replays(log, stateHash);
      }),
      { numRuns: 100 },
    );
  });
});

function begun(): MemoryState {
  const state = ready();
  state.one(openTask("t", { assign: [pick(state, "t", 1, "alice", "w1")] }), 1_000);
  return state;
}

const intended = (
  state: MemoryState,
  n = 1,
  more: Partial<EffectIntended> = {},
): EffectIntended => ({
  type: "EffectIntended",
  task: "t",
  step: 1,
  member: 0,
  fence: more.fence ?? fenceOf(state, "t", more.member ?? 0),
  n,
  name: "pay",
  inputDigest: "x",
  onDoubt: "sameKey",
  ...more,
});

const returned = (state: MemoryState, n: number, value: string, fence = fenceOf(state, "t")) =>
  ({
    type: "EffectDone",
    task: "t",
    step: 1,
    member: 0,
    fence,
    n,
    outcome: { kind: "returned", value },
  }) as const;

const threw = (state: MemoryState, n: number) =>
  ({
    type: "EffectDone",
    task: "t",
    step: 1,
    member: 0,
    fence: fenceOf(state, "t"),
    n,
    outcome: { kind: "threw", error: { code: "TRIAD_STEP_FAILED", message: "refused" } },
  }) as const;

/** The worker is lost, and another one takes the step. */
function restart(state: MemoryState, member = 0): void {
  const agent = state.tx.task("t")?.step?.members[member]?.agent ?? "";
  const place = { task: "t", step: 1, member, fence: fenceOf(state, "t", member) };
  state.one(
    {
      type: "StepLost",
      ...place,
      alone: false,
      assign: [pick(state, "t", 1, agent, "w2", { member })],
    },
    2_000,
  );
}

function nextAttempt(state: MemoryState): void {
  const error = { code: "TRIAD_STEP_FAILED", message: "x" };
  const place = { task: "t", step: 1, member: 0, fence: fenceOf(state, "t") };
  state.one(
    {
      type: "StepFailed",
      ...place,
      cause: "threw",
      terminal: false,
      error,
      retryAt: 0,
      assign: [pick(state, "t", 1, "alice", "w1")],
    },
    2_000,
  );
}

const member = (state: MemoryState, n = 0) => {
  const found = state.tx.task("t")?.step?.members[n];
  if (found === undefined) throw new Error("no open step");
  return found;
};

describe("a finished effect", () => {
  it("is passed to the next start and the next attempt, and is never called again", () => {
    const state = begun();
    expect(state.one(intended(state), 1_001)).toMatchObject({
      outcome: "ok",
      effect: { round: 0, parked: false },
    });
    expect(state.one(returned(state, 1, "7"), 1_002).outcome).toBe("ok");
    expect(readKnownEffects(state.tx, "t", 1, member(state)).effects).toEqual([]);
    restart(state);
    const told = [
      {
        n: 1,
        name: "pay",
        inputDigest: "x",
        attempt: 1,
        outcome: { kind: "returned", value: "7" },
        seq: seqOfOwn(1) + 1,
      },
    ];
    expect(readKnownEffects(state.tx, "t", 1, member(state)).effects).toEqual(told);
    nextAttempt(state);
    expect(readKnownEffects(state.tx, "t", 1, member(state)).effects).toEqual(told);
    expect(state.one(intended(state), 1_003)).toMatchObject({
      outcome: "refused",
      code: "TRIAD_EFFECT_MISMATCH",
    });
    expect(state.one(returned(state, 1, "8"), 1_004).outcome).toBe("refused");
    expect(state.tx.effect("t", 1, 0, 1)?.outcome).toEqual({ kind: "returned", value: "7" });
  });

  it("is called again by a later attempt if it failed, even as another call", () => {
    const state = begun();
    state.one(intended(state), 1_001);
    state.one(threw(state, 1), 1_002);
    expect(state.tx.journal("t", 1, 0)?.bytes).toBeGreaterThan(0);
    nextAttempt(state);
    expect(state.one(intended(state, 1, { name: "other" }), 1_003)).toMatchObject({
      outcome: "ok",
    });
    expect(state.tx.journal("t", 1, 0)).toEqual({ count: 1, bytes: 0, failures: 1 });
  });

  it("may be in one entry with the next intent, and a repetition of both changes nothing", () => {
    const state = begun();
    state.one(intended(state), 1_001);
    const both = [returned(state, 1, "1"), intended(state, 2)];
    expect(state.apply(both, 1_002).results.map((result) => result.outcome)).toEqual(["ok", "ok"]);
    const records = new Map(state.list("effect/"));
    expect(state.apply(both, 1_003).results.map((result) => result.outcome)).toEqual([
      "duplicate",
      "duplicate",
    ]);
    expect(state.list("effect/")).toEqual(records);
  });
});

describe("an effect in doubt", () => {
  it.each<[OnDoubt, number]>([
    ["sameKey", 0],
    ["repeat", 1],
  ])("is called again with %s, and gets %i new keys", (onDoubt, round) => {
    const state = begun();
    state.one(intended(state, 1, { onDoubt }), 1_001);
    restart(state);
    expect(state.one(intended(state, 1, { onDoubt }), 1_002)).toMatchObject({
      outcome: "ok",
      effect: { round, parked: false },
    });
    restart(state);
    expect(state.one(intended(state, 1, { onDoubt }), 1_003)).toMatchObject({
      effect: { round: 2 * round },
    });
  });

  it("follows the rule that it began with, not a later one", () => {
    const state = begun();
    state.one(intended(state, 1, { onDoubt: "ask" }), 1_001);
    restart(state);
    expect(state.one(intended(state, 1, { onDoubt: "repeat" }), 1_002).effect?.parked).toBe(true);
  });

  it.each([{ name: "refund" }, { inputDigest: "y" }])(
    "is refused as a mismatch if the call has changed: %j",
    (more) => {
      const state = begun();
      state.one(intended(state), 1_001);
      restart(state);
      const before = new Map(state.list("effect/"));
      expect(state.one(intended(state, 1, more), 1_002)).toMatchObject({
        outcome: "refused",
        code: "TRIAD_EFFECT_MISMATCH",
      });
      expect(state.list("effect/")).toEqual(before);
    },
  );

  it("takes no outcome from an earlier start", () => {
    const state = begun();
    state.one(intended(state), 1_001);
    const late = returned(state, 1, "1");
    restart(state);
    expect(state.one(late, 1_002).outcome).toBe("fenced");
    expect(state.tx.effect("t", 1, 0, 1)?.state).toBe("intended");
  });
});

describe("a step that waits for a person", () => {
  function waiting(): MemoryState {
    const state = begun();
    state.one(intended(state, 1, { onDoubt: "ask" }), 1_001);
    restart(state);
    const { events } = state.apply([intended(state, 1, { onDoubt: "ask" })], 1_002);
    expect(events).toContainEqual({
      kind: "voided",
      task: "t",
      worker: "w2",
      fence: expect.any(Number),
    });
    return state;
  }
  const resolve = (
    verdict: { kind: "done"; value: string } | { kind: "repeat" },
    request = "r",
    n = 1,
  ) => ({ type: "EffectResolved", task: "t", n, verdict, request, assign: [] }) as const;
  const assign = (state: MemoryState) =>
    state.one({ type: "Assign", assign: [pick(state, "t", 1, "alice", "w1")] }, 1_010);

  it("has no worker, shows `waiting`, and can't be assigned", () => {
    const state = waiting();
    expect(state.tx.task("t")?.status).toBe("waiting");
    expect(state.eventsOf("t").at(-1)).toMatchObject({ event: "waiting", step: 1, text: "pay" });
    assign(state);
    expect(member(state)).toMatchObject({ state: "parked", fence: 0 });
  });

  it("continues with the answer, and takes only one", () => {
    const state = waiting();
    expect(state.one(resolve({ kind: "done", value: '"paid"' }), 1_003)).toMatchObject({
      outcome: "ok",
      status: "running",
    });
    expect(state.one(resolve({ kind: "repeat" }), 1_004).outcome).toBe("duplicate");
    expect(state.one(resolve({ kind: "repeat" }, "another"), 1_005)).toMatchObject({
      code: "TRIAD_EFFECT_NOT_WAITING",
    });
    assign(state);
    expect(readKnownEffects(state.tx, "t", 1, member(state)).effects).toMatchObject([
      { n: 1, outcome: { kind: "returned", value: '"paid"' } },
    ]);
    expect(member(state)).toMatchObject({ state: "assigned", attempt: 1, start: 3 });
  });

  it("repeats the call with a new key if told to, and asks again if that call is in doubt", () => {
    const state = waiting();
    state.one(resolve({ kind: "repeat" }), 1_003);
    assign(state);
    expect(state.one(intended(state, 1, { onDoubt: "ask" }), 1_011)).toMatchObject({
      effect: { round: 1, parked: false },
    });
    restart(state);
    expect(state.one(intended(state, 1, { onDoubt: "ask" }), 1_012)).toMatchObject({
      effect: { parked: true },
    });
  });

  it("can repeat only the call that it made", () => {
    const state = waiting();
    state.one(resolve({ kind: "repeat" }), 1_003);
    assign(state);
    expect(state.one(intended(state, 1, { name: "refund" }), 1_011)).toMatchObject({
      code: "TRIAD_EFFECT_MISMATCH",
    });
  });

  it("can be cancelled, and its effects stay until its question is answered", () => {
    const state = waiting();
    state.one({ type: "EndTask", task: "t", status: "cancelled", assign: [] }, 1_003);
    expect(state.tx.task("t")?.status).toBe("cancelled");
    expect(state.tx.effects("t", 1, 0)).toMatchObject([{ n: 1, name: "pay", state: "asked" }]);
    const answer = { ...resolve({ kind: "repeat" }), step: 1 };
    expect(state.one(answer, 2_000 + limits.RETENTION_MS_DEFAULT)).toMatchObject({
      outcome: "ok",
      status: "cancelled",
    });
    state.one({ type: "Tick" }, 3_000 + limits.RETENTION_MS_DEFAULT);
    expect([...state.list("effect/").keys(), ...state.list("journal/").keys()]).toEqual([]);
  });

  it("may ask any number of questions without being treated as unstable", () => {
    const state = begun();
    for (let n = 1; n <= limits.STARTS_MAX + 1; n++) {
      state.one(intended(state, n, { name: "ask", onDoubt: "ask", question: `${n}?` }), 1_000 + n);
      const assign = [pick(state, "t", 1, "alice", "w1")];
      state.one({ ...resolve({ kind: "done", value: `"yes"` }, `r-${n}`, n), assign }, 1_000 + n);
    }
    restart(state);
    expect([state.tx.task("t")?.status, member(state).state]).toEqual(["running", "assigned"]);
  });

  it("is parked as soon as it asks a question, and passes the answer to its next start", () => {
    const state = begun();
    const question = intended(state, 1, { name: "ask", onDoubt: "ask", question: "which card?" });
    expect(state.one(question, 1_001)).toMatchObject({ outcome: "ok", effect: { parked: true } });
    state.one(resolve({ kind: "done", value: '"the blue one"' }), 1_002);
    assign(state);
    expect(readKnownEffects(state.tx, "t", 1, member(state)).effects).toMatchObject([
      { name: "ask", outcome: { value: '"the blue one"' } },
    ]);
  });

  it("is answered separately for each member of an ensemble", () => {
    const state = ready();
    const picks = ["v1", "v2", "v3"].map((name, i) =>
      pick(state, "t", 1, name, "w1", { member: i, voteWeight: 1_000 }),
    );
    const strategy = { kind: "ensemble", agents: 3, aggregate: "majority" } as const;
    state.one(openTask("t", { requires: { vote: 1 }, strategy, assign: picks }), 1_000);
    for (const m of [0, 1])
      state.one(
        intended(state, 1, { member: m, name: "ask", onDoubt: "ask", question: `${m}?` }),
        1_001,
      );
    expect(state.one(resolve({ kind: "done", value: "1" }), 1_002)).toMatchObject({
      code: "TRIAD_BAD_REQUEST",
      details: { members: [0, 1] },
    });
    expect(state.one({ ...resolve({ kind: "done", value: "1" }), member: 1 }, 1_003).status).toBe(
      "waiting",
    );
    expect(state.one(resolve({ kind: "done", value: "1" }, "r2"), 1_004).status).toBe("running");
  });
});

describe("the limits of effects", () => {
  it("apply to the size of one result, and of all results of a step", () => {
    const state = begun();
    state.one(intended(state), 1_001);
    const large = "y".repeat(limits.INLINE_BODY_BYTES_MAX);
    expect(state.one(returned(state, 1, `${large}y`), 1_002)).toMatchObject({
      code: "TRIAD_BODY_TOO_LARGE",
    });
    expect(state.one(returned(state, 1, large), 1_003).outcome).toBe("ok");
    const count = limits.EFFECTS_BYTES_MAX / limits.INLINE_BODY_BYTES_MAX;
    for (let n = 2; n <= count; n++)
      state.apply([intended(state, n), returned(state, n, large)], 1_004);
    state.one(intended(state, count + 1), 1_004);
    expect(state.one(returned(state, count + 1, "1"), 1_005)).toMatchObject({
      code: "TRIAD_EFFECTS_TOO_LARGE",
    });
  });

  it("apply to the number of effects", () => {
    const state = begun();
    expect(state.one(intended(state, limits.EFFECTS_MAX), 1_001).outcome).toBe("ok");
    expect(state.one(intended(state, limits.EFFECTS_MAX + 1), 1_002)).toMatchObject({
      code: "TRIAD_EFFECTS_TOO_MANY",
    });
  });

  it("allow no effect after the end of the step", () => {
    const state = begun();
    const late = intended(state);
    state.one(finished(state, "t"), 1_001);
    expect(state.one(late, 1_002).outcome).toBe("ended");
  });
});

describe("a question whether a call was made", () => {
  it("allows the call if the answer is no", () => {
    const state = begun();
    state.one(intended(state, 1, { onDoubt: "ask", question: "Has it been made?" }), 1_001);
    state.one(
      {
        type: "EffectResolved",
        task: "t",
        n: 1,
        verdict: { kind: "repeat" },
        request: "r",
        assign: [pick(state, "t", 1, "alice", "w1")],
      },
      1_002,
    );
    expect(state.one(intended(state, 1, { like: "p" }), 1_003)).toMatchObject({
      outcome: "ok",
      effect: { round: 1, parked: false },
    });
    expect(state.tx.effect("t", 1, 0, 1)).toMatchObject({
      state: "intended",
      question: null,
      onDoubt: "sameKey",
      like: "p",
    });
  });
});

describe("a question with choices and a time limit", () => {
  const question = (state: MemoryState, otherwise?: string) => {
    const answer = {
      choices: ["yes", "no"],
      withinMs: 60_000,
      ...(otherwise === undefined ? {} : { otherwise }),
    };
    return intended(state, 1, { name: "ask", onDoubt: "ask", question: "Refund?", answer });
  };
  const late = {
    type: "EffectResolved",
    task: "t",
    n: 1,
    verdict: { kind: "late" },
    request: "late",
    assign: [],
  } as const;

  it("ends with its default answer when the time is over, and not before", () => {
    const state = begun();
    state.one(question(state, '"no"'), 2_000);
    expect(state.one(late, 61_999)).toMatchObject({ code: "TRIAD_EFFECT_NOT_WAITING" });
    expect(state.one(late, 62_000)).toMatchObject({ outcome: "ok", status: "running" });
    expect(state.tx.effect("t", 1, 0, 1)?.outcome).toEqual({ kind: "returned", value: '"no"' });
  });

  it("explains why a second answer or a late one does not count", () => {
    const state = begun();
    state.one(question(state), 2_000);
    const answer = { ...late, verdict: { kind: "done", value: '"no"' }, by: "Ada" } as const;
    state.one({ ...answer, request: "first" }, 2_001);
    expect(state.one({ ...answer, request: "second" }, 2_002).message).toBe(
      "the question of effect 1 has been answered by Ada",
    );
    const other = begun();
    other.one(question(other), 2_000);
    other.one(late, 62_000);
    expect(other.one({ ...answer, request: "after" }, 62_001).message).toBe(
      "nobody answered the question of effect 1 in time",
    );
    other.one(
      {
        type: "EndTask",
        task: "t",
        status: "expired",
        error: { code: "TRIAD_DEADLINE", message: "" },
        assign: [],
      },
      62_002,
    );
    expect(other.one({ ...answer, request: "last" }, 62_003).message).toBe(
      "task t has ended: expired",
    );
  });

  it("causes an error in the step if it has no default answer, and records who answered", () => {
    const state = begun();
    state.one(question(state), 2_000);
    state.one(late, 62_000);
    expect(state.tx.effect("t", 1, 0, 1)?.outcome).toMatchObject({
      kind: "threw",
      error: { code: "TRIAD_ANSWER_LATE" },
    });
    const other = begun();
    other.one(question(other), 2_000);
    other.one({ ...late, verdict: { kind: "done", value: '"yes"' }, by: "ann" }, 2_001);
    expect(other.tx.effect("t", 1, 0, 1)).toMatchObject({
      by: "ann",
      state: "done",
      startedAt: 2_000,
      endedAt: 2_001,
    });
  });
});

describe("a conversation with a task that waits for a person", () => {
  const ask = (state: MemoryState, task: string) =>
    state.one(
      {
        ...intended(state, 1, {
          fence: fenceOf(state, task),
          name: "ask",
          onDoubt: "ask",
          question: "?",
        }),
        task,
      },
      1_100,
    );
  const answer = (task: string) =>
    ({
      type: "EffectResolved",
      task,
      n: 1,
      verdict: { kind: "done", value: "1" },
      request: task,
      assign: [],
    }) as const;
  const open = (state: MemoryState, task: string) =>
    state.one(
      openTask(task, { conversation: "c", assign: [pick(state, task, 1, "alice", "w1")] }),
      1_200,
    );
  const status = (state: MemoryState) =>
    ["a", "b", "c"].map((id) => state.tx.task(id)?.status ?? "none");

  it("runs the next task, and continues the waiting one before those in the queue", () => {
    const state = ready();
    open(state, "a");
    open(state, "b");
    expect(status(state)).toEqual(["running", "queued", "none"]);
    ask(state, "a");
    expect(status(state)).toEqual(["waiting", "running", "none"]);
    open(state, "c");
    expect(status(state)).toEqual(["waiting", "running", "queued"]);
    state.one(answer("a"), 1_300);
    expect(status(state)).toEqual(["queued", "running", "queued"]);
    state.one({ type: "Assign", assign: [pick(state, "b", 1, "alice", "w1")] }, 1_400);
    state.one(finished(state, "b"), 1_500);
    expect(status(state)).toEqual(["running", "completed", "queued"]);
    state.one({ type: "Assign", assign: [pick(state, "a", 1, "alice", "w1")] }, 1_600);
    state.one(finished(state, "a"), 1_700);
    expect(status(state)).toEqual(["completed", "completed", "running"]);
  });

  it("continues when the waiting task is cancelled, and records its end in the transcript", () => {
    const state = ready();
    open(state, "a");
    ask(state, "a");
    open(state, "b");
    state.one({ type: "EndTask", task: "a", status: "cancelled", assign: [] }, 1_300);
    expect(status(state)).toEqual(["cancelled", "running", "none"]);
    expect(
      [...state.list("event/c/").values()].map((event) => (event as { type: string }).type),
    ).toEqual(["opened", "opened", "ended"]);
  });
});

describe("a task that failed in a step", () => {
  it("can be retried with the effects that it finished, and with new attempts", () => {
    const state = begun();
    state.apply([intended(state), returned(state, 1, "7")], 1_001);
    const error = { code: "TRIAD_STEP_FAILED", message: "a mistake" };
    const place = { task: "t", step: 1, member: 0, fence: fenceOf(state, "t") };
    state.one(
      {
        type: "StepFailed",
        ...place,
        cause: "threw",
        terminal: true,
        error,
        retryAt: 0,
        stack: "at pay",
        assign: [],
      },
      1_002,
    );
    expect(state.tx.task("t")).toMatchObject({ status: "failed", error });
    expect([...state.list(keys.failures("t", 1, 0)).values()]).toMatchObject([
      { attempt: 1, agent: "alice", error, stack: "at pay" },
    ]);
    const retry = { type: "RetryTask", task: "t", request: "again", assign: [] } as const;
    expect(state.one(retry, 1_003)).toMatchObject({ outcome: "ok", status: "running" });
    expect(state.one(retry, 1_004).outcome).toBe("duplicate");
    state.one({ type: "Assign", assign: [pick(state, "t", 1, "alice", "w1")] }, 1_005);
    expect(readKnownEffects(state.tx, "t", 1, member(state)).effects).toMatchObject([
      { n: 1, outcome: { value: "7" } },
    ]);
    expect(member(state)).toMatchObject({ attempt: 2, forgiven: 1 });
    state.one(finished(state, "t"), 1_006);
    expect(state.tx.meta()).toMatchObject({ running: 0, ended: { completed: 1, failed: 0 } });
    expect(state.one({ ...retry, request: "more" }, 1_007)).toMatchObject({
      code: "TRIAD_TASK_NOT_RETRYABLE",
    });
  });
});
