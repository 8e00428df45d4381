/** The tree of a run at its limits, and what it calls a crash. */
import { expandTries, linkRows } from "@triad/protocol/internal";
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

it("shows each retry during a model's outage once, and no restart", async () => {
  const state = new ObservedState();
  state.apply([registerTeam(), registerWorker("w1", "b1")], 1);
  const assign = [pick(state, "t", 1, "alice", "w1")];
  state.one(openTask("t", { assign }), 1_000);
  const error = { code: "TRIAD_MODEL_FAILED", message: "overloaded" };
  for (let run = 1; run <= 6; run++) {
    const place = { task: "t", step: 1, member: 0, fence: fenceOf(state, "t") };
    const call = { ...place, n: 1, name: "generate", inputDigest: "x", onDoubt: "repeat" } as const;
    state.one({ type: "EffectIntended", ...call }, run * 1_000 + 100);
    const result =
      run <= 5
        ? ({ outcome: { kind: "threw", error }, again: true } as const)
        : ({ outcome: { kind: "returned", value: "1" } } as const);
    state.one({ type: "EffectDone", ...place, n: 1, ...result }, run * 1_000 + 200);
    // Like the wait for a service, this begins a new run of the same attempt.
    if (run <= 5)
      state.one({ type: "StepLost", ...place, alone: false, assign }, (run + 1) * 1_000);
  }
  const { rows } = await readRunTree(state, state.task("t")!, async () => "", 9_000);
  const [root, agent, model, ...tries] = linkRows(expandTries(rows));
  expect(root).toMatchObject({ retries: 5, failures: 0 });
  expect(agent?.row.note ?? "").not.toContain("restart");
  expect(model?.row).toMatchObject({ kind: "model", state: "done" });
  expect(tries.map(({ row }) => row.name)).toEqual(["try 1", "try 2", "try 3", "try 4", "try 5"]);
});
