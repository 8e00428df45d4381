/** The tree of a run at its limits, and what it calls a crash. */
import { expect, it } from "vitest";
import { readRunTree, type TreeLimits } from "../../src/api/views/run-tree/run-tree.ts";
import { fenceOf, openTask, pick, registerTeam, registerWorker } from "../state/memory-state.ts";
import { ObservedState } from "./observed-state.ts";

function createRun(calls: number) {
  const state = new ObservedState();
  state.apply([registerTeam(), registerWorker("w1", "b1")], 1);
  const assign = [pick(state, "t", 1, "alice", "w1")];
  state.one(openTask("t", { assign }), 1_000);
  const place = { task: "t", step: 1, member: 0, fence: fenceOf(state, "t") };
  for (let n = 1; n <= calls; n++) {
    state.one(
      { type: "EffectIntended", ...place, n, name: "save", inputDigest: "x", onDoubt: "sameKey" },
      1_100,
    );
    state.one(
      { type: "EffectDone", ...place, n, outcome: { kind: "returned", value: "1" } },
      1_100,
    );
  }
  return {
    lose: (alone: boolean) => state.one({ type: "StepLost", ...place, alone, assign }, 2_000),
    read: (limits?: TreeLimits) =>
      readRunTree(state, state.task("t")!, async () => "", 3_000, limits),
  };
}

it("says that it is cut", async () => {
  const { rows, isCut } = await createRun(9).read({ detailedRows: 5, rowsMax: 5 });
  expect([rows.filter(({ name }) => name === "save").length, isCut]).toEqual([4, true]);
});

it("shows the death of a thread as a crash, and any other new start as a restart", async () => {
  const [crashed, restarted] = [createRun(2), createRun(2)];
  crashed.lose(true);
  restarted.lose(false);
  expect((await crashed.read()).rows.at(-1)).toMatchObject({
    text: "a thread of w1 died; resumed on w1",
    note: "2 calls not repeated",
  });
  const { rows } = await restarted.read();
  expect(rows.map(({ kind }) => kind)).toEqual(["task", "agent", "tool", "tool"]);
  expect(rows[1]?.note).toContain("1 restart");
});
