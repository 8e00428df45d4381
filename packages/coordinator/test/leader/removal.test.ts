import { setImmediate } from "node:timers/promises";
import { limits } from "@triad/protocol";
import { expect, it } from "vitest";
import {
  fenceOf,
  finished,
  manifest,
  openTask,
  pick,
  registerTeam,
  registerWorker,
} from "../state/memory-state.ts";
import { SingleCoordinator, TestState } from "../support/single-coordinator.ts";

const RETENTION_MS = 10_000;

/** A leader with ended tasks, all in the conversation if one is named. */
async function withEnded(count: number, where: { readonly conversation?: string } = {}) {
  const one = new SingleCoordinator(undefined, { retentionMs: RETENTION_MS, keyTtlMs: 1_000 });
  one.lead();
  one.release();
  const done = async (
    ...commands: Parameters<SingleCoordinator["replica"]["propose"]>[0][]
  ): Promise<void> => {
    const results = Promise.all(commands.map((command) => one.replica.propose(command)));
    one.release();
    await results;
  };
  await done(registerTeam());
  await done(registerWorker("w1", "b1"));
  const tasks = Array.from({ length: count }, (_, i) => `t${i}`);
  for (const task of tasks) {
    await done(openTask(task, where));
    await done(finished(one.state, task));
  }
  const left = (): number => tasks.filter((task) => one.state.tx.task(task) !== undefined).length;
  expect(left()).toBe(count);
  return { one, done, left };
}

it("an idle cluster removes all tasks whose retention time has passed within 90 s, and then rests", async () => {
  const { one, left } = await withEnded(10 * limits.DUE_PER_TICK);
  one.clock.advance(RETENTION_MS);
  for (let second = 0; second < 90; second++) {
    one.clock.advance(1_000);
    one.release();
  }
  expect(left()).toBe(0);
  const { index } = one.state.applied;
  for (let second = 0; second < 20; second++) {
    one.clock.advance(1_000);
    one.release();
  }
  expect(one.state.applied.index - index).toBeLessThanOrEqual(1);
});

it("a late repetition of a request does not open its deleted task again", async () => {
  const { one, done, left } = await withEnded(1, { conversation: "c" });
  await done({ type: "ForgetConversation", conversation: "c" });
  await done({ type: "Tick" });
  expect(left()).toBe(0);
  const repeated = one.replica.propose(openTask("t0", { conversation: "c" }));
  one.release();
  expect(await repeated).toMatchObject({ code: "TRIAD_TASK_NOT_FOUND" });
  await done(openTask("next", { conversation: "c" }));
  expect(one.state.tx.task("next")).toBeDefined();
  expect(left()).toBe(0);
});

it("a deletion begins with the entry that asks for it, and waits for no timer", async () => {
  const { done, left } = await withEnded(3, { conversation: "c" });
  await done({ type: "ForgetConversation", conversation: "c" });
  expect(left()).toBe(0);
});

it("a long deletion pauses after each tick, for twice the time that the tick took", async () => {
  const { one } = await withEnded(1_000, { conversation: "c" });
  const asked = one.replica.propose({ type: "ForgetConversation", conversation: "c" });
  one.clock.turn();
  one.releaseOne();
  await asked;
  expect(one.inFlight).toBe(1);
  one.clock.advance(10);
  one.release();
  await setImmediate();
  one.clock.advance(19);
  expect(one.inFlight).toBe(0);
  one.clock.advance(1);
  expect(one.inFlight).toBe(1);
});

it("a new leader goes on at once with the waiting tasks of an agent that has left the team", async () => {
  const state = new TestState();
  state.apply([registerTeam(), registerWorker("w1", "b1")], 0);
  for (let n = 0; n < 600; n++) {
    const task = `t${n}`;
    state.one(openTask(task, { assign: [pick(state, task, 1, "alice", "w1")] }), 0);
    const place = { task, step: 1, member: 0, fence: fenceOf(state, task), n: 1 };
    state.one(
      {
        type: "EffectIntended",
        ...place,
        name: "ask",
        inputDigest: "x",
        onDoubt: "sameKey",
        question: "Really?",
      },
      0,
    );
  }
  state.one(
    { type: "WorkerLost", worker: "w1", token: state.worker("w1")?.token ?? 0, reason: "left" },
    0,
  );
  state.one(
    registerTeam(manifest({ agents: manifest().agents.filter(({ name }) => name !== "alice") })),
    0,
  );
  state.one({ type: "Tick" }, 2 * limits.VERSION_EMPTY_MS);
  expect([state.agent("alice"), state.meta().ended.failed < 200]).toEqual([undefined, true]);
  const one = new SingleCoordinator(state);
  one.lead();
  for (let ms = 0; ms < 1_000; ms += 10) {
    one.release();
    await setImmediate();
    one.clock.advance(10);
  }
  expect(state.meta().ended.failed).toBe(600);
});
