/**
 * An overloaded leader: running tasks go first, new ones wait, and a limit for waiting refuses
 * further ones.
 */
import type { Command, CommandResult } from "@triad/protocol";
import { expect, it, vi } from "vitest";
import { messageHandlers } from "../../src/api/requests/message-handlers.ts";
import { finished, openTask, registerTeam, registerWorker } from "../state/memory-state.ts";
import { SingleCoordinator, TestState } from "../support/single-coordinator.ts";

/** A leader with the running task "old". */
async function leader(queueWaitMs?: number) {
  const one = new SingleCoordinator(new TestState(), {}, 0, queueWaitMs);
  const send = (...commands: readonly Command[]): Promise<readonly CommandResult[]> => {
    const results = Promise.all(commands.map((command) => one.replica.propose(command)));
    one.release();
    return results;
  };
  one.lead();
  one.release();
  await send(registerTeam());
  await send(registerWorker("w1", "b1"));
  await send(openTask("old"));
  const stateOf = (task: string) => one.state.task(task)?.step?.members[0]?.state;
  const handsOn = (): Command =>
    finished(one.state, "old", { next: { kind: "handoff", to: "alice" } });
  return { one, send, stateOf, handsOn };
}

it("begins no task while commands of running ones wait, and begins it afterwards", async () => {
  const { one, send, stateOf, handsOn } = await leader();
  const late = one.replica.propose(handsOn());
  one.clock.now += 300;
  expect((await send(openTask("new")))[0]?.outcome).toBe("ok");
  await late;
  expect([stateOf("old"), stateOf("new"), one.replica.queueMs]).toEqual([
    "assigned",
    "waiting",
    300,
  ]);
  for (let pass = 0; pass < 30; pass++) {
    one.clock.advance(50);
    await send();
  }
  expect([stateOf("new"), one.replica.queueMs]).toEqual(["assigned", 0]);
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

it("makes smaller entries on a slow processor, and leaves new tasks their share of them", async () => {
  const { one, send } = await leader();
  vi.spyOn(one.clock, "monotonicMs").mockImplementation(() => ++one.clock.now);
  const ticks = Array.from({ length: 40 }, (): Command => ({ type: "Tick" }));
  const results = await send(...ticks, openTask("new"));
  const first = results.filter(({ index }) => index === results[0]?.index);
  expect(first).toEqual([...results.slice(0, 3), results.at(-1)]);
  expect(results.every(({ outcome }) => outcome === "ok")).toBe(true);
});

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
