/**
 * The cancel, the undo and the retry of a long task read only a few thousand records with each
 * command, also if the task began at level 3.
 */

import type { Facts } from "@triad/protocol";
import { FEATURE_LEVEL, type FileView, type StepFinished } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { toPersonKey } from "../../src/rules/state/accounts/person.ts";
import { readFacts, readFactsAt } from "../../src/rules/state/conversations/facts.ts";
import { getPinnedView } from "../../src/rules/state/conversations/pinned-view.ts";
import { readUser } from "../../src/rules/state/features/memory/user-memory.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import {
  AT,
  begun,
  type Counted,
  cancel,
  ERROR,
  intend,
  placeOf,
  ROUNDS,
  remains,
  rounds,
  stepOf,
  withCall,
} from "./counted-state.ts";
import { finished, openTask, pick } from "./memory-state.ts";

const BOOK = { name: "tool:book", undo: true } as const;
/** Rounds that did nothing outside, so an undo of an earlier step takes their facts back too. */
const THINK = { name: "generate" } as const;

const valuesOf = (facts: Facts): object =>
  Object.fromEntries(Object.entries(facts).map(([name, { value }]) => [name, value]));
const fileOf = (name: string): FileView => ({
  id: name.repeat(64),
  name,
  type: "text/plain",
  bytes: 1,
});

function ticks(state: Counted): void {
  while (state.meta().hasPostponed === true) state.one({ type: "Tick" });
}

function raised(state: Counted): Counted {
  state.records.set(keys.level, { level: FEATURE_LEVEL });
  return state;
}

function assign(state: Counted, task: string, agent = "alice"): void {
  state.one({ type: "Assign", assign: [pick(state, task, stepOf(state, task), agent, "w1")] });
}

function fail(state: Counted, task: string): void {
  state.one({ type: "EndTask", task, status: "failed", error: ERROR, assign: [] });
  ticks(state);
}

function undoAll(state: Counted, task: string, agent = "alice"): void {
  while (state.task(task)?.undoing !== undefined) {
    assign(state, task, agent);
    state.one(finished(state, task));
  }
}

/**
 * The open step goes to the agent `v1`, whose steps are code. That one books, and hands the task
 * back.
 */
function bookInCode(state: Counted, task: string, end: Partial<StepFinished> = {}): void {
  state.one(finished(state, task, { next: { kind: "handoff", to: "v1" } }));
  assign(state, task, "v1");
  intend(state, task, BOOK);
  state.one({
    type: "EffectDone",
    ...placeOf(state, task),
    n: 1,
    outcome: { kind: "returned", value: "1" },
  });
  state.one(finished(state, task, { next: { kind: "handoff", to: "alice" }, ...end }));
  assign(state, task);
}

const retry = (state: Counted, task: string): unknown =>
  state.one({ type: "RetryTask", task, request: "r", assign: [] }).status;

describe("a retry that goes back over 10,000 rounds", () => {
  it("has only the earlier steps and their files, makes the others anew, and leaves nothing behind", () => {
    const state = begun();
    rounds(state, "t", 1, THINK, { files: [fileOf("a")] });
    bookInCode(state, "t");
    rounds(state, "t", ROUNDS, THINK, (step) => ({ facts: { round: step }, files: [fileOf("b")] }));
    fail(state, "t");
    undoAll(state, "t", "v1");
    expect(retry(state, "t")).toBe("running");
    expect(state.task("t")).toMatchObject({ steps: 2, step: { n: 3 }, outputFiles: [fileOf("a")] });
    expect([2, 3, 4, 9, ROUNDS].map((n) => state.step("t", n)?.n)).toEqual([
      2,
      undefined,
      undefined,
      undefined,
      undefined,
    ]);
    assign(state, "t", "v1");
    const call = {
      task: "called",
      conversation: "of-call",
      input: "Read.",
      to: "alice",
      facts: {},
    };
    intend(state, "t", { n: 2, name: "call", call });
    expect(state.input("called")?.facts).toEqual({});
    for (let n = 3; n <= 16; n++) {
      state.one(finished(state, "t", { output: `again ${n}`, goesOn: "round" }));
      expect([state.step("t", n)?.agent, state.step("t", n + 1)]).toEqual(["v1", undefined]);
      assign(state, "t", "v1");
    }
    state.one(finished(state, "t"));
    state.one({ type: "ForgetConversation", conversation: "c" });
    expect(remains(state, AT)).toEqual([]);
  });

  it("of a called task answers with the facts of the steps that count", () => {
    const state = withCall();
    rounds(state, "called", ROUNDS / 2, THINK, (step) => ({
      facts: step === 1 ? { first: 1 } : { last: step },
    }));
    bookInCode(state, "called");
    rounds(state, "called", ROUNDS / 2, THINK, (step) => ({ facts: { last: step, lost: true } }));
    fail(state, "t");
    undoAll(state, "called", "v1");
    undoAll(state, "t");
    expect(retry(state, "t")).toBe("running");
    assign(state, "t");
    intend(state, "t", {
      name: "call",
      call: { task: "other", conversation: "other", input: "Read.", to: "alice", facts: {} },
    });
    assign(state, "called", "v1");
    state.one(finished(state, "called"));
    const { outcome } = state.effect("t", 1, 0, 1) ?? {};
    expect(outcome?.kind === "returned" && JSON.parse(outcome.value).facts).toEqual({
      first: 1,
      last: ROUNDS / 2,
    });
  });
}, 120_000);

describe("an undo before 10,000 rounds that each set facts", () => {
  let built: Counted | undefined;
  const long = (): Counted => {
    if (built === undefined) {
      built = begun();
      rounds(built, "t", 1, THINK, {
        facts: { round: "kept", other: "kept", "user:seat": "kept" },
      });
      rounds(built, "t", 1, BOOK);
      rounds(built, "t", ROUNDS, THINK, (step) => ({
        facts: { round: step, other: step, added: step, "user:seat": step },
      }));
    }
    return built.copy();
  };
  const seat = (state: Counted): unknown =>
    readUser(state, toPersonKey("", "ada"))?.facts["user:seat"]?.value;

  it("gives them their earlier values back", () => {
    const state = long();
    state.one(cancel("t"));
    ticks(state);
    expect([valuesOf(readFacts(state, "c")), seat(state), stepOf(state, "t")]).toEqual([
      { round: "kept", other: "kept" },
      "kept",
      2,
    ]);
  });

  it("leaves a fact that was set since", () => {
    const state = long();
    state.one({ type: "SetUserFacts", space: "", user: "ada", facts: { "user:seat": "aisle" } });
    state.one(cancel("t"));
    ticks(state);
    expect(seat(state)).toBe("aisle");
  });

  it("shows each step the facts of its time", () => {
    const state = long();
    const conversation = state.conversation("c");
    if (conversation === undefined) throw new Error("no conversation");
    for (const step of [3, 256, 257, 258, 513, 5_000, ROUNDS])
      expect(valuesOf(readFactsAt(state, conversation, step + 1))).toEqual({
        round: step,
        other: step,
        added: step,
      });
    state.one(cancel("t"));
    ticks(state);
    assign(state, "t");
    const task = state.task("t");
    expect(task && valuesOf(getPinnedView(state, task, 0).facts())).toEqual({
      round: "kept",
      other: "kept",
    });
  });
}, 120_000);

describe("a long task with nothing left to undo ends at once", () => {
  it("if all was undone before a retry", () => {
    const state = begun();
    rounds(state, "t", 2_000, BOOK);
    fail(state, "t");
    undoAll(state, "t");
    expect(retry(state, "t")).toBe("running");
    state.one(cancel("t"));
    expect(state.task("t")?.status).toBe("cancelled");
  });

  it("if all its calls have failed", () => {
    const state = begun();
    for (let n = 1; n <= ROUNDS; n++) {
      intend(state, "t", BOOK);
      state.one({
        type: "EffectDone",
        ...placeOf(state, "t"),
        n: 1,
        outcome: { kind: "threw", error: ERROR },
      });
      state.one(
        finished(state, "t", {
          output: "",
          round: "{}",
          goesOn: "round",
          assign: [pick(state, "t", n + 1, "alice", "w1")],
        }),
      );
    }
    state.one(cancel("t"));
    expect(state.task("t")?.status).toBe("cancelled");
  });
}, 120_000);

it("the routing of a task of 10,000 rounds that only ask a model can be corrected", {
  timeout: 120_000,
}, () => {
  const state = begun();
  rounds(state, "t", ROUNDS, THINK);
  expect(
    state.one({ type: "CorrectRouting", task: "t", agent: "bob", embedding: new Uint8Array(0) })
      .outcome,
  ).toBe("ok");
});

describe("a task of 10,000 rounds from level 3", () => {
  it("stops at its cancel, ends a few ticks later, and only then lets the next task begin", () => {
    const state = begun(3);
    rounds(state, "t", ROUNDS, {});
    raised(state).one(openTask("next", { conversation: "c" }));
    const late = finished(state, "t");
    expect(state.one(cancel("t")).status).toBe("cancelled");
    expect([
      state.one(late).outcome,
      state.one({ type: "EndTask", task: "t", status: "failed", error: ERROR, assign: [] }).outcome,
    ]).toEqual(["fenced", "duplicate"]);
    expect(["t", "next"].map((id) => state.task(id)?.phase)).toEqual(["open", "queued"]);
    ticks(state);
    expect(state.task("t")).toMatchObject({
      status: "cancelled",
      error: null,
      failedStep: { n: ROUNDS + 1 },
    });
    expect([state.task("t")?.undoing, state.task("next")?.phase]).toEqual([undefined, "open"]);
    state.one(cancel("next"));
    state.one({ type: "ForgetConversation", conversation: "c" });
    expect(remains(state, AT)).toEqual([]);
  });

  it("undoes its work of both levels, and can be retried", () => {
    const state = begun(3);
    rounds(state, "t", 1, BOOK);
    rounds(state, "t", ROUNDS, {});
    rounds(raised(state), "t", 1, BOOK);
    fail(state, "t");
    for (const step of [ROUNDS + 2, 1]) {
      expect(stepOf(state, "t")).toBe(step);
      assign(state, "t");
      state.one(finished(state, "t"));
    }
    expect(state.task("t")).toMatchObject({ status: "failed", error: ERROR });
    expect(retry(state, "t")).toBe("running");
  });

  describe("that was called", () => {
    let built: Counted | undefined;
    const long = (): Counted => {
      if (built === undefined) {
        built = withCall(3);
        rounds(built, "called", 1, BOOK, { facts: { first: 1 } });
        rounds(built, "called", ROUNDS, {}, (step) => ({
          facts: step === 300 ? { middle: 2 } : {},
        }));
      }
      return raised(built.copy());
    };

    it("begins the undo with its caller", () => {
      const state = long();
      state.one(cancel("t"));
      ticks(state);
      expect(
        ["t", "called"].map((id) => [state.task(id)?.undoing?.status, stepOf(state, id)]),
      ).toEqual([
        ["cancelled", 1],
        ["cancelled", 1],
      ]);
    });

    it("answers with all its facts", () => {
      const state = long();
      state.one(finished(state, "called", { facts: { last: 3 } }));
      ticks(state);
      const { outcome } = state.effect("t", 1, 0, 1) ?? {};
      expect(outcome?.kind === "returned" && JSON.parse(outcome.value).facts).toEqual({
        first: 1,
        middle: 2,
        last: 3,
      });
    });
  });
}, 120_000);
