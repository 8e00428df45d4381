/**
 * The check of a message in a cluster with workers of two releases, and what it leaves in the
 * state.
 */
import { type Command, FEATURE_LEVEL, type RegisterWorker } from "@triad/protocol";
import { expect, it } from "vitest";
import { keys } from "../../src/rules/state/records/keys.ts";
import {
  fenceOf,
  finished,
  MemoryState,
  openTask,
  pick,
  registerTeam,
  registerWorker,
} from "./memory-state.ts";

const checking: Command = {
  ...(registerWorker("new", "b1") as RegisterWorker),
  checksMessages: true,
};
const released = registerWorker("old", "b2");
const lost = (state: MemoryState): Command => ({
  type: "WorkerLost",
  worker: "new",
  token: state.worker("new")?.token ?? 0,
  reason: "left",
});

function withWorkers(workers: readonly Command[], level: number = FEATURE_LEVEL): MemoryState {
  const state = new MemoryState(level);
  state.apply([registerTeam(), ...workers], 1_000);
  return state;
}

it.each(["before", "after"])(
  "keeps a message in its check if an older worker comes %s the last newer one goes",
  (when) => {
    const state = withWorkers([checking]);
    state.one(
      openTask("t", { conversation: "c", assign: [pick(state, "t", 0, "alice", "new")] }),
      2_000,
    );
    state.one(openTask("u", { conversation: "c" }), 2_000);
    state.apply(when === "before" ? [released, lost(state)] : [lost(state), released], 2_100);
    expect([state.task("t")?.step?.n, state.conversation("c")?.events]).toEqual([0, 0]);
  },
);

it("keeps a message out of the conversation while no worker is up", () => {
  const state = withWorkers([checking]);
  state.apply([lost(state), openTask("t", { conversation: "c" })], 2_000);
  expect([state.task("t")?.step?.n, state.conversation("c")?.events]).toEqual([0, 0]);
});

it("checks messages once a worker has said at level 4 that it can, and lets earlier tasks go on", () => {
  const state = withWorkers([checking], 3);
  state.one(openTask("t", { assign: [pick(state, "t", 1, "alice", "new")] }), 2_000);
  state.records.set(keys.level, { level: 4 });
  state.apply([checking, openTask("u"), finished(state, "t")], 2_100);
  expect([state.task("t")?.status, state.task("u")?.step?.n]).toEqual(["completed", 0]);
});

it.each([{}, { refusal: "input" } as const])(
  "charges a check once, and removes its records with the task (%j)",
  (verdict) => {
    const state = withWorkers([checking]);
    state.one(openTask("checked", { assign: [pick(state, "checked", 0, "alice", "new")] }), 2_000);
    const place = { task: "checked", step: 0, member: 0, fence: fenceOf(state, "checked"), n: 1 };
    const usage = { tokensIn: 10, tokensOut: 1, costUsd: 0.5 };
    const end = finished(state, "checked", { usage, ...verdict });
    state.one(
      { type: "EffectIntended", ...place, name: "generate", inputDigest: "x", onDoubt: "sameKey" },
      2_100,
    );
    state.one(
      { type: "EffectDone", ...place, outcome: { kind: "returned", value: "{}" }, usage },
      2_100,
    );
    state.apply(
      [end, end, { type: "EndTask", task: "checked", status: "cancelled", assign: [] }],
      2_200,
    );
    expect(state.task("checked")?.usage).toEqual(usage);
    for (const _ of [1, 2, 3]) state.one({ type: "Tick" }, 3_000 + state.config().retentionMs);
    expect([...state.records.keys()].filter((key) => key.includes("checked"))).toEqual([]);
  },
);
