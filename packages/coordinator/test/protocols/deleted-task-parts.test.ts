/** A coordinator may apply a task's end and its deletion before a stream reads again. */
import type { Command } from "@triad/protocol";
import { expect, it } from "vitest";
import type { HistoryReader } from "../../src/ports.ts";
import { followTaskParts } from "../../src/protocols/parts/task-parts.ts";
import { openTask, registerTeam, registerWorker } from "../state/memory-state.ts";
import { SingleCoordinator } from "../support/single-coordinator.ts";

it("ends the parts of a deleted task as cancelled, and rejects a new reader", async () => {
  const one = new SingleCoordinator();
  const propose = async (command: Command): Promise<void> => {
    const done = one.replica.propose(command);
    one.release();
    expect((await done).outcome).toBe("ok");
  };
  // A transaction keeps what it has read, so each read gets a new one.
  const state = new Proxy({} as HistoryReader, {
    get: (_, name) => Reflect.get(one.state.tx, name).bind(one.state.tx),
  });
  const follow = (): ReturnType<typeof followTaskParts> =>
    followTaskParts(
      "t",
      {
        state,
        clock: one.clock,
        messenger: { onLiveEvents: () => () => undefined, toWorker: () => undefined },
        onApplied: (listener) => one.replica.onApplied(listener),
        readBody: () => Promise.reject(new Error("the task has no large text")),
      },
      new AbortController().signal,
    );
  one.lead();
  one.release();
  for (const command of [registerTeam(), registerWorker("w1", "b1"), openTask("t")])
    await propose(command);
  const parts = follow();
  expect((await parts.next()).value).toMatchObject({ type: "step" });

  const { conversation } = one.state.tx.task("t")!;
  await propose({ type: "EndTask", task: "t", status: "cancelled", assign: [] });
  await propose({ type: "ForgetConversation", conversation });
  await propose({ type: "Tick" });
  expect(await Array.fromAsync(parts)).toMatchObject([
    { type: "end", status: "cancelled", error: { message: "the task was deleted" } },
  ]);
  await expect(follow().next()).rejects.toMatchObject({ code: "TRIAD_TASK_NOT_FOUND" });
});
