/**
 * An overloaded leader: running tasks go first, new ones wait, and a limit for waiting refuses
 * further ones.
 */
import { setImmediate } from "node:timers/promises";
import type { Command, CommandResult, TeamManifest } from "@triad/protocol";
import { expect, it, vi } from "vitest";
import { messageHandlers } from "../../src/api/requests/message-handlers.ts";
import { START_LIMIT_MIN } from "../../src/leader/live/start-limit.ts";
import {
  finished,
  manifest,
  openTask,
  registerTeam,
  registerWorker,
} from "../state/memory-state.ts";
import { heartbeat, SingleCoordinator, TestState } from "../support/single-coordinator.ts";

/** A leader with the running task "old". */
async function leader(queueWaitMs?: number, team: TeamManifest = manifest()) {
  const one = new SingleCoordinator(new TestState(), {}, 0, queueWaitMs);
  const send = (...commands: readonly Command[]): Promise<readonly CommandResult[]> => {
    const results = Promise.all(commands.map((command) => one.replica.propose(command)));
    one.release();
    return results;
  };
  one.lead();
  one.release();
  await send(registerTeam(team));
  await send(registerWorker("w1", "b1", team));
  await send(openTask("old"));
  const stateOf = (task: string) => one.state.task(task)?.step?.members[0]?.state;
  const handsOn = (): Command =>
    finished(one.state, "old", { next: { kind: "handoff", to: "alice" } });
  return { one, send, stateOf, handsOn };
}

/** A leader that is behind, and has then accepted 200 new tasks. */
async function overloadedLeader() {
  const team = manifest();
  const agents = team.agents.map((agent) => ({ ...agent, concurrency: 1_024 }));
  const { one, send, stateOf, handsOn } = await leader(undefined, { ...team, agents });
  const late = one.replica.propose(handsOn());
  one.clock.now += 300;
  const tasks = Array.from({ length: 200 }, (_, n) => `new-${n}`);
  const results = await send(...tasks.map((task) => openTask(task)));
  await late;
  expect(results.map(({ outcome }) => outcome)).toEqual(tasks.map(() => "ok"));
  return {
    one,
    send,
    listBegun: () => ["old", ...tasks, "latest"].filter((task) => stateOf(task) === "assigned"),
    async pass(): Promise<void> {
      one.replica.heartbeat(heartbeat(one, "w1"));
      one.clock.advance(50);
      await send();
      await setImmediate();
    },
  };
}

it("begins few tasks while commands of running ones wait, and the others gradually afterwards", async () => {
  const { one, listBegun, pass } = await overloadedLeader();
  expect([listBegun().length, one.replica.queueMs]).toEqual([START_LIMIT_MIN, 300]);

  const counts = [START_LIMIT_MIN];
  while (counts.length < 60) {
    await pass();
    counts.push(listBegun().length);
  }
  expect([counts.at(-1), one.replica.queueMs]).toEqual([201, 0]);
  const growth = counts.slice(1).map((count, n) => count / Number(counts[n]));
  expect(Math.max(...growth)).toBeLessThan(1.25);
});

it("gives the place of an ended task to the oldest one that is held back", async () => {
  const { send, listBegun, pass } = await overloadedLeader();
  const ended = send({ type: "EndTask", task: "old", status: "cancelled", assign: [] });
  await Promise.all([ended, send(openTask("latest"))]);
  await pass();
  expect(listBegun()).toEqual(Array.from({ length: START_LIMIT_MIN }, (_, n) => `new-${n}`));
});

it("plans a command of a running task before a burst of new tasks, but leaves those a share", async () => {
  const { one, send, handsOn } = await leader();
  const burst = Array.from({ length: 300 }, (_, n) => openTask(`new-${n}`));
  const [first, ...rest] = await send(...burst, handsOn());
  expect(rest.at(-1)?.index).toBe(first?.index);
  const ticks = Array.from({ length: 300 }, (): Command => ({ type: "Tick" }));
  const results = await send(...ticks, openTask("one-more"));
  expect([results.at(-1)?.index, one.state.task("one-more")?.phase]).toEqual([
    results[0]?.index,
    "open",
  ]);
});

it.each([
  ["a burst", 0, 1],
  ["a lasting overload", 30_001, 3],
])(
  "makes smaller entries on a slow processor, with a share for new tasks in %s",
  async (_, waitedMs, others) => {
    const { one, send } = await leader();
    const opened = one.replica.propose(openTask("new"));
    one.clock.now += waitedMs;
    vi.spyOn(one.clock, "monotonicMs").mockImplementation(() => ++one.clock.now);
    const ticks = Array.from({ length: 40 }, (): Command => ({ type: "Tick" }));
    const results = [...(await send(...ticks)), await opened];
    const first = results.filter(({ index }) => index === results[0]?.index);
    expect(first).toEqual([...results.slice(0, others), results.at(-1)]);
    expect(results.every(({ outcome }) => outcome === "ok")).toBe(true);
  },
);

it.each([
  [1_000, "TRIAD_OVERLOADED"],
  [undefined, undefined],
])(
  "with a limit of %s ms for waiting, answers %s to the space whose tasks have waited longer",
  async (limit, code) => {
    const { one, send } = await leader(limit);
    const inSpace = (name: string) => openTask(`${name}@busy`, { conversation: `${name}@busy` });
    await send({ type: "LimitSpace", space: "busy", limits: { steps: 1 } });
    await send(inSpace("runs"));
    await send(inSpace("waits"));
    one.clock.now += 1_001;
    const results = await send(
      inSpace("third"),
      inSpace("waits"),
      { ...inSpace("later"), startInMs: 60_000 },
      openTask("other"),
    );
    expect(results.map((result) => result.code)).toEqual([code, undefined, undefined, undefined]);
    await send({ type: "EndTask", task: "waits@busy", status: "cancelled", assign: [] });
    expect((await send(inSpace("fourth")))[0]?.outcome).toBe("ok");
  },
);

it("gives a repeated batch of a worker the answer to the one that it still holds", async () => {
  const { one, handsOn } = await leader();
  const handlers = messageHandlers({ replica: one.replica, members: () => [] } as never);
  const commands = [handsOn()];
  const replies = Promise.all([7, 7, 8].map((batch) => handlers.propose("w1", commands, batch)));
  one.release();
  expect(
    (await replies).map((reply) => reply.kind === "proposed" && reply.results[0]?.outcome),
  ).toEqual(["ok", "ok", "duplicate"]);
});
