/**
 * How several answers become one: votes, the facts of members that agree, and the step of a judge
 * or writer that joins them.
 */
import type { FactsDelta, Strategy } from "@triad/protocol";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { fenceOf, finished, type MemoryState, openTask, pick, ready } from "./memory-state.ts";

type Ensemble = Partial<Extract<Strategy, { kind: "ensemble" }>>;
const NAMES = ["v1", "v2", "v3"];

function open(more: Ensemble = {}, weights: readonly number[] = [1024, 1024, 1024]): MemoryState {
  const state = ready();
  const assign = NAMES.map((name, member) =>
    pick(state, "t", 1, name, "w1", { member, voteWeight: weights[member] ?? 0 }),
  );
  const strategy: Strategy = { kind: "ensemble", agents: 3, aggregate: "majority", ...more };
  expect(state.one(openTask("t", { requires: { vote: 1 }, strategy, assign }), 2_000).outcome).toBe(
    "ok",
  );
  return state;
}

const answer = (
  state: MemoryState,
  member: number,
  output: string,
  facts: FactsDelta = {},
): void => {
  expect(state.one(finished(state, "t", { member, output, facts }), 2_100 + member).outcome).toBe(
    "ok",
  );
};
const outcomes = (state: MemoryState): unknown =>
  state.tx.step("t", 1)?.members?.map((member) => member.outcome);

describe("a vote", () => {
  it("ends with the answer that decides it, and aborts the other members", () => {
    const state = open();
    answer(state, 1, "left");
    expect(state.tx.task("t")?.phase).toBe("open");
    const last = fenceOf(state, "t", 0);
    const { events } = state.apply([finished(state, "t", { member: 2, output: " left " })], 2_200);
    expect(state.tx.task("t")).toMatchObject({ status: "completed", output: "left" });
    expect(events).toContainEqual({ kind: "voided", worker: "w1", fence: last });
    expect(outcomes(state)).toEqual(["voided", "won", "agreed"]);
  });

  it("by `best` takes the answer and the facts of the member that rated itself highest", () => {
    const state = open({ aggregate: "best" });
    for (const [member, quality] of [0.5, 0.9, 0.7].entries())
      state.one(
        finished(state, "t", { member, output: ` ${member}`, facts: { from: member }, quality }),
        2_100 + member,
      );
    expect(state.tx.task("t")).toMatchObject({ status: "completed", output: " 1" });
    expect(state.tx.step("t", 1)).toMatchObject({
      facts: { from: 1 },
      verdict: { aggregate: "best" },
    });
    expect(outcomes(state)).toEqual(["differed", "won", "differed"]);
  });

  it("assigns only a lost member again", () => {
    const state = open();
    state.one(
      {
        type: "StepLost",
        task: "t",
        step: 1,
        member: 1,
        fence: fenceOf(state, "t", 1),
        alone: true,
        assign: [],
      },
      2_100,
    );
    expect(state.tx.task("t")?.step?.members.map((member) => member.state)).toEqual([
      "assigned",
      "waiting",
      "assigned",
    ]);
    state.one({ type: "Assign", assign: [pick(state, "t", 1, "v2", "w2", { member: 1 })] }, 2_200);
    expect(state.tx.task("t")?.step?.members[1]).toMatchObject({
      state: "assigned",
      alone: true,
      start: 2,
      attempt: 1,
    });
  });

  it("without two equal answers has no majority, and fails if one is required", () => {
    for (const moreThan of [undefined, 0.5]) {
      const state = open(moreThan === undefined ? {} : { moreThan });
      for (const [member, name] of NAMES.entries()) answer(state, member, name);
      const task = state.tx.task("t");
      expect(state.tx.step("t", 1)?.verdict).toEqual({
        aggregate: "majority",
        votes: 1,
        of: 3,
        majority: false,
      });
      expect([task?.agreement, state.tx.step("t", 1)?.agreement]).toEqual([1 / 3, 1 / 3]);
      if (moreThan === undefined) expect(task).toMatchObject({ status: "completed", output: "v1" });
      else
        expect([task?.status, task?.error?.code, outcomes(state)]).toEqual([
          "failed",
          "TRIAD_NO_MAJORITY",
          Array(3).fill("differed"),
        ]);
    }
  });
});

const ORDERS = [
  [0, 1, 2],
  [0, 2, 1],
  [1, 0, 2],
  [1, 2, 0],
  [2, 0, 1],
  [2, 1, 0],
] as const;

/** The task's results for every order of answers. Skips members that the vote does not wait for. */
function inEveryOrder(
  answers: readonly (readonly [output: string, facts: FactsDelta])[],
  more: Ensemble = {},
  weights?: readonly number[],
): unknown[] {
  return ORDERS.map((order) => {
    const state = open(more, weights);
    for (const member of order)
      if (state.tx.task("t")?.phase === "open") answer(state, member, ...answers[member]!);
    const step = state.tx.step("t", 1);
    const { majority, contradictions } = step?.verdict ?? {};
    return { output: state.tx.task("t")?.output, facts: step?.facts, majority, contradictions };
  });
}

describe("the facts of members that agree", () => {
  it.each([
    [
      "all members agree",
      ["yes", { side: 1, a: 1 }],
      ["yes", { side: 2, b: 2 }],
      ["yes", { side: 2 }],
      { a: 1, b: 2, side: 2 },
      ["side"],
    ],
    [
      "one member differs",
      ["yes", { a: 1 }],
      ["no", { b: 2 }],
      ["yes ", { c: 3 }],
      { a: 1, c: 3 },
      undefined,
    ],
    [
      "members without facts can decide",
      ["yes", {}],
      ["yes", { b: 2 }],
      ["yes", {}],
      {},
      undefined,
    ],
    [
      "the member with facts is needed to decide",
      ["yes", {}],
      ["yes", { b: 2 }],
      ["no", {}],
      { b: 2 },
      undefined,
    ],
  ] as const)(
    "are the same for every order of the answers: %s",
    (_name, first, second, third, facts, contradictions) => {
      const results = inEveryOrder([first, second, third]);
      expect(results).toEqual(
        Array(ORDERS.length).fill({ output: "yes", facts, majority: true, contradictions }),
      );
    },
  );
});

it("the result of a vote does not depend on the order of the answers", () => {
  const said = fc.tuple(
    fc.constantFrom("a", "b", " a\n"),
    fc.dictionary(fc.constantFrom("x", "y"), fc.integer({ min: 0, max: 1 }), { maxKeys: 2 }),
  );
  const how = fc.record({
    aggregate: fc.constantFrom("majority", "weighted"),
    moreThan: fc.constantFrom(0, 0.5, 0.7),
  });
  const weights = fc.array(fc.constantFrom(0, 400, 1024, 3000), { minLength: 3, maxLength: 3 });
  fc.assert(
    fc.property(
      fc.array(said, { minLength: 3, maxLength: 3 }),
      how,
      weights,
      (answers, more, weighed) => {
        const [first, ...others] = inEveryOrder(answers, more, weighed);
        for (const other of others) expect(other).toEqual(first);
      },
    ),
    { numRuns: 100 },
  );
});

it("a vote with awaitAll waits for every member, and keeps the facts of all that agree", () => {
  const results = inEveryOrder(
    [
      ["yes", {}],
      ["yes", { b: 2 }],
      ["yes", {}],
    ],
    { awaitAll: true },
  );
  expect(results).toEqual(
    Array(ORDERS.length).fill({
      output: "yes",
      facts: { b: 2 },
      majority: true,
      contradictions: undefined,
    }),
  );
});

describe("a step that joins the answers", () => {
  const judged = (): MemoryState => {
    const state = open({ aggregate: "judge", by: { to: "alice" } });
    answer(state, 2, "three", { by: 3 });
    answer(state, 0, "one", { by: 1 });
    const last = finished(state, "t", {
      member: 1,
      output: " two\n",
      facts: { by: 2 },
      assign: [pick(state, "t", 2, "alice", "w1")],
    });
    state.one(last, 2_200);
    return state;
  };
  const choice = (said: unknown) => ({ output: JSON.stringify(said), facts: { judged: true } });

  it("starts with the last answer, and the choice of a judge becomes the output with its facts", () => {
    const state = judged();
    expect(state.tx.task("t")).toMatchObject({
      phase: "open",
      steps: 1,
      handoffs: 0,
      step: { n: 2, joins: true },
    });
    expect([outcomes(state), state.tx.step("t", 1)?.facts]).toEqual([
      Array(3).fill("answered"),
      {},
    ]);
    state.one(finished(state, "t", choice({ answer: "v2", why: "it is shorter" })), 2_300);
    expect(state.tx.task("t")).toMatchObject({ status: "completed", output: " two\n" });
    const step = state.tx.step("t", 2);
    expect(step).toMatchObject({ agent: "alice", facts: { by: 2, judged: true } });
    expect(step?.verdict).toEqual({ aggregate: "judge", chosen: "v2", why: "it is shorter" });
  });

  it.each([{ answer: "v4", why: "x" }, { answer: "v2" }, "v2", { answer: "v2", why: " " }])(
    "refuses the choice %j, and can be retried",
    (said) => {
      const state = judged();
      state.one(finished(state, "t", choice(said)), 2_300);
      expect(state.tx.task("t")).toMatchObject({
        status: "failed",
        error: { code: "TRIAD_CHOICE_INVALID" },
        failedStep: { n: 2 },
      });
      // A person may have the answers judged again, because they are stored.
      state.one(
        {
          type: "RetryTask",
          task: "t",
          request: "r",
          assign: [pick(state, "t", 2, "alice", "w1")],
        },
        2_400,
      );
      state.one(finished(state, "t", choice({ answer: "v3", why: "x" })), 2_500);
      expect(state.tx.task("t")).toMatchObject({ status: "completed", output: "three" });
    },
  );

  it("takes the output of a writer, with the facts of all members", () => {
    const state = open({ aggregate: "merge", by: { requires: { a: 1 } }, quorum: 2 });
    answer(state, 0, "one", { by: 1, own: 1 });
    const error = { code: "TRIAD_STEP_FAILED", message: "x" };
    const failed = {
      type: "StepFailed",
      task: "t",
      step: 1,
      member: 1,
      cause: "threw",
      terminal: true,
      error,
      retryAt: 0,
      assign: [],
    } as const;
    state.one({ ...failed, fence: fenceOf(state, "t", 1) }, 2_100);
    answer(state, 2, "three", { by: 3 });
    state.one({ type: "Assign", assign: [pick(state, "t", 2, "alice", "w1")] }, 2_200);
    state.one(finished(state, "t", { output: "both", facts: { own: 2 } }), 2_300);
    expect(state.tx.task("t")).toMatchObject({ status: "completed", output: "both" });
    expect(state.tx.step("t", 1)).toMatchObject({
      facts: { by: 1, own: 1 },
      verdict: { aggregate: "merge", contradictions: ["by"] },
    });
  });

  it.each([
    [{ aggregate: "judge" }, "TRIAD_BAD_REQUEST"],
    [{ aggregate: "majority", by: { to: "alice" } }, "TRIAD_BAD_REQUEST"],
    [{ aggregate: "merge", by: { to: "nobody" } }, "TRIAD_AGENT_UNKNOWN"],
    [{ aggregate: "merge", by: { requires: { magic: 1 } } }, "TRIAD_SKILL_UNKNOWN"],
    [{ aggregate: "judge", by: { requires: { a: 1, b: 1 } } }, "TRIAD_NO_CANDIDATE"],
  ] as const)("is refused when the log is applied: %j", (how, code) => {
    const strategy: Strategy = { kind: "ensemble", agents: 3, ...how };
    expect(ready().one(openTask("t", { requires: { vote: 1 }, strategy }), 2_000).code).toBe(code);
  });
});
