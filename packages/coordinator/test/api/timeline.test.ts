/** A long conversation is read in slices that yield to the event loop. */
import { describe, expect, it } from "vitest";
import { Negotiations } from "../../src/api/views/negotiations.ts";
import { stepsOf } from "../../src/api/views/tasks/task-view.ts";
import { stepDetailView, timelineView } from "../../src/api/views/timeline.ts";
import { finished, openTask, pick, registerTeam, registerWorker } from "../state/memory-state.ts";
import { ObservedState, turnsOf } from "./observed-state.ts";

const STEPS = 250;
const readBody = (): Promise<string> => Promise.reject(new Error("nothing is stored apart"));

const detailOf = (
  state: ObservedState,
  id: string,
  n: number,
  read: typeof readBody,
  lookedAtMax?: number,
) =>
  stepDetailView(
    state,
    new Negotiations(state),
    id,
    n,
    read,
    lookedAtMax === undefined ? {} : { lookedAtMax },
  );

function longTask(output: string): ObservedState {
  const state = new ObservedState();
  state.apply([registerTeam(), registerWorker("w1", "b1")], 1);
  state.one(
    openTask("t", { maxTransitions: 2 * STEPS, assign: [pick(state, "t", 1, "alice", "w1")] }),
    2,
  );
  for (let n = 1; n <= STEPS; n++) {
    const next =
      n === STEPS
        ? ({ kind: "finish" } as const)
        : ({ kind: "handoff", to: n % 2 === 1 ? "bob" : "alice" } as const);
    const assign =
      n === STEPS ? [] : [pick(state, "t", n + 1, n % 2 === 1 ? "bob" : "alice", "w1")];
    state.one(
      finished(state, "t", { output, facts: { [`fact-${n % 3}`]: n }, next, assign }),
      2 + n,
    );
  }
  return state;
}

describe("a conversation of many steps", () => {
  it("is shown whole, and reading it yields to the event loop", async () => {
    const { value, turns } = await turnsOf(timelineView(longTask("short"), "conversation-of-t"));
    expect(value?.tasks[0]).toMatchObject({ task: "t", status: "completed", stepsLeftOut: 0 });
    expect(value?.tasks[0]?.steps.map(({ n }) => n)).toEqual(
      Array.from({ length: STEPS }, (_, i) => i + 1),
    );
    expect(turns).toBeGreaterThanOrEqual(3);
  });

  it("yields to the event loop while the steps of a task are read", async () => {
    const state = longTask("x".repeat(64 * 1024));
    const task = state.tx.task("t");
    if (task === undefined) throw new Error("there is no task");
    const { value, turns } = await turnsOf(stepsOf(state, task));
    expect(value.map(({ n }) => n)).toEqual(Array.from({ length: STEPS }, (_, i) => i + 1));
    expect((await stepsOf(state, task, STEPS - 2)).map(({ n }) => n)).toEqual([STEPS - 1, STEPS]);
    expect(turns).toBeGreaterThanOrEqual(STEPS / 8 - 2);
  });

  it("yields more often if its outputs are long", async () => {
    const { turns } = await turnsOf(
      timelineView(longTask("x".repeat(64 * 1024)), "conversation-of-t"),
    );
    expect(turns).toBeGreaterThanOrEqual(STEPS / 8 - 1);
  });

  it("shows a step with the previous values of its facts, or says that they are unknown", async () => {
    const { value, turns } = await turnsOf(detailOf(longTask("short"), "t", 5, readBody));
    expect(value).toMatchObject({
      n: 5,
      facts: { "fact-2": 5 },
      before: { "fact-2": 2 },
      seq: 6,
      output: "short",
    });
    expect(turns).toBeGreaterThanOrEqual(2);
    // The fact is set for the first time, so it is known that it had no value before.
    const first = await detailOf(longTask("short"), "t", 1, readBody);
    expect([first?.before, first?.beforeUnknown]).toEqual([{}, undefined]);
    // If the step itself or the previous value is beyond the search limit, the answer says that it
    // is unknown.
    const far = await detailOf(longTask("short"), "t", 5, readBody, 100);
    expect([far?.seq, far?.before, far?.beforeUnknown]).toEqual([null, {}, ["fact-2"]]);
    const last = await detailOf(longTask("short"), "t", STEPS, readBody, 3);
    expect([last?.before, last?.beforeUnknown]).toEqual([{}, [`fact-${STEPS % 3}`]]);
    expect(value?.beforeUnknown).toBeUndefined();
    expect(await detailOf(longTask("short"), "t", STEPS + 1, readBody)).toBeUndefined();
  });
});
