/**
 * A step whose branches ask people, sleep and call other agents at the same time. They all wait
 * together, and each outcome lets the step continue.
 */
import { type EffectIntended, limits } from "@triad/protocol";
import { expect, it } from "vitest";
import { findWakeTime } from "../../src/rules/state/conversations/conversation-order.ts";
import { listOpenWaits } from "../../src/rules/state/store/journal.ts";
import { fenceOf, finished, type MemoryState, openTask, pick, ready } from "./memory-state.ts";

function begun(): MemoryState {
  const state = ready();
  state.one(openTask("t", { assign: [pick(state, "t", 1, "alice", "w1")] }), 1_000);
  return state;
}

const place = (state: MemoryState) => ({
  task: "t",
  step: 1,
  member: 0,
  fence: fenceOf(state, "t"),
});
const asks = (
  state: MemoryState,
  n: number,
  more: Partial<EffectIntended> = {},
): EffectIntended => ({
  type: "EffectIntended",
  ...place(state),
  n,
  name: "ask",
  inputDigest: `x${n}`,
  onDoubt: "ask",
  question: `${n}?`,
  more: true,
  ...more,
});
const sleeps = (state: MemoryState, n: number, withinMs: number): EffectIntended =>
  asks(state, n, { name: limits.SLEEP, answer: { withinMs, otherwise: "" } });
const calls = (state: MemoryState, n: number): EffectIntended => ({
  type: "EffectIntended",
  ...place(state),
  n,
  name: "call",
  inputDigest: `x${n}`,
  onDoubt: "sameKey",

  call: { task: `t-${n}`, conversation: `of-${n}`, input: "part", to: "bob", facts: {} },
  assign: [pick(state, `t-${n}`, 1, "bob", "w2")],
});
const waits = (state: MemoryState) => ({ type: "StepWaits", ...place(state), assign: [] }) as const;
const again = (state: MemoryState) =>
  ({ type: "Assign", assign: [pick(state, "t", 1, "alice", "w1")] }) as const;
const member = (state: MemoryState) => state.tx.task("t")?.step?.members[0];
const waitsFor = (state: MemoryState): readonly number[] => {
  const step = state.tx.task("t")?.step ?? null;
  return step === null ? [] : listOpenWaits(state.tx, "t", step).map(({ effect }) => effect.n);
};

it("a step asks all its questions at once, and those without an answer again", () => {
  const state = begun();
  for (const n of [1, 2])
    expect(state.one(asks(state, n), 1_001)).toMatchObject({
      outcome: "ok",
      effect: { parked: false },
    });
  // The questions are open while the step still works.
  expect([state.tx.task("t")?.status, waitsFor(state)]).toEqual(["waiting", [1, 2]]);
  state.one(waits(state), 1_002);
  expect([state.tx.task("t")?.status, waitsFor(state)]).toEqual(["waiting", [1, 2]]);
  expect(state.eventsOf("t").slice(-2)).toMatchObject([
    { event: "waiting", effect: 1 },
    { event: "waiting", effect: 2 },
  ]);
  state.one(
    {
      type: "EffectResolved",
      task: "t",
      n: 2,
      verdict: { kind: "done", value: "7" },
      request: "r",
      assign: [],
    },
    1_003,
  );
  state.one(again(state), 1_004);
  expect(state.one(asks(state, 1, { more: false }), 1_005)).toMatchObject({
    effect: { parked: true },
  });
  expect(waitsFor(state)).toEqual([1]);
  // Nobody is notified twice.
  expect(state.eventsOf("t").filter((event) => event.event === "waiting")).toHaveLength(2);
});

it("a question is withdrawn if the step does not ask it again", () => {
  const state = begun();
  state.one(asks(state, 1), 1_001);
  state.one(sleeps(state, 2, 5_000), 1_001);
  state.one(waits(state), 1_002);
  expect(findWakeTime(state.tx.task("t")!)).toBeUndefined();
  state.one(
    {
      type: "EffectResolved",
      task: "t",
      n: 2,
      verdict: { kind: "late" },
      request: "r",
      assign: [],
    },
    6_001,
  );
  state.one(again(state), 6_002);
  state.one(asks(state, 3, { more: false }), 6_003);
  expect(waitsFor(state)).toEqual([3]);
});

it("sleeps of several branches run at the same time", () => {
  const state = begun();
  for (const [n, ms] of [5_000, 3_000, 3_000].entries()) state.one(sleeps(state, n + 1, ms), 1_000);
  state.one(waits(state), 1_001);
  expect(findWakeTime(state.tx.task("t")!)).toBe(4_000);
  state.one(
    {
      type: "EffectResolved",
      task: "t",
      n: 2,
      verdict: { kind: "late" },
      request: "r",
      assign: [],
    },
    4_000,
  );
  expect([1, 2, 3].map((n) => state.tx.effect("t", 1, 0, n)?.state)).toEqual([
    "asked",
    "done",
    "done",
  ]);
  expect(state.tx.effect("t", 1, 0, 1)?.until).toBe(6_000);
});

it("a sleeping step continues after its first call has ended, and one with a question after all have", () => {
  const state = begun();
  for (const n of [1, 2]) state.one(calls(state, n), 1_000);
  state.one(sleeps(state, 3, 60_000), 1_001);
  state.one(waits(state), 1_002);
  expect([state.tx.task("t")?.status, member(state)?.awaits]).toEqual(["running", true]);
  state.one(finished(state, "t-1"), 1_010);
  expect(member(state)).toMatchObject({ state: "waiting", retryAt: 2_010 });
  state.one(again(state), 2_010);
  state.one(asks(state, 4), 2_011);
  state.one(waits(state), 2_012);
  expect(state.tx.task("t")?.status).toBe("waiting");
  state.one(finished(state, "t-2"), 2_020);
  expect([state.tx.task("t")?.status, member(state)?.state, member(state)?.retryAt]).toEqual([
    "waiting",
    "waiting",
    0,
  ]);
});
