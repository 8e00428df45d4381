/**
 * A snapshot replaces a replica's state: everything derived from the old state is rebuilt, and
 * waiting requests are told.
 */

import { describe, expect, it } from "vitest";
import { encodeCommands } from "../../../protocol/test/unchecked-entry.ts";
import { TaskWaiters } from "../../src/api/streams/task-waiters.ts";
import { openTask, registerTeam, registerWorker } from "../state/memory-state.ts";
import { SingleCoordinator } from "../support/single-coordinator.ts";

async function propose(
  one: SingleCoordinator,
  ...commands: Parameters<SingleCoordinator["replica"]["propose"]>[0][]
): Promise<void> {
  const done = Promise.all(commands.map((command) => one.replica.propose(command)));
  one.release();
  await done;
}

/** A coordinator that is far ahead, with one task assigned to a worker. */
async function ahead(): Promise<SingleCoordinator> {
  const one = new SingleCoordinator();
  one.lead();
  one.release();
  for (const command of [registerTeam(), registerWorker("w1", "b1"), openTask("t1")])
    await propose(one, command);
  return one;
}

function restore(behind: SingleCoordinator, from: SingleCoordinator): void {
  behind.state.records.clear();
  for (const [key, record] of from.state.records) behind.state.records.set(key, record);
  behind.state.applied = from.state.applied;
  behind.state.checkpoint = { ...from.state.applied, stateHash: "of another" };
  behind.replica.onRestored();
}

describe("a coordinator whose state is replaced by a snapshot", () => {
  it("knows the open tasks and their workers as if it had applied every entry", async () => {
    const [from, behind] = [await ahead(), new SingleCoordinator()];
    expect(behind.replica.index.workingTasks().size).toBe(0);
    restore(behind, from);
    expect([...behind.replica.index.workingTasks()]).toEqual([
      ...from.replica.index.workingTasks(),
    ]);
    expect([...behind.replica.index.getAssignedSteps("w1")]).toEqual([
      ...from.replica.index.getAssignedSteps("w1"),
    ]);
    // Again, with a state that has no open tasks.
    restore(behind, new SingleCoordinator());
    expect(behind.replica.index.workingTasks().size).toBe(0);
    expect(behind.replica.index.getAssignedSteps("w1").size).toBe(0);
  });

  it("wakes the requests that wait for an index or a task, and tells its listeners", async () => {
    const [from, behind] = [await ahead(), new SingleCoordinator()];
    const waited = behind.replica.whenApplied(from.state.applied.index);
    const waiters = new TaskWaiters(
      behind.clock,
      (listener) => void behind.replica.onApplied(listener),
    );
    const ended = waiters.ended("t0", 60_000, new AbortController().signal);
    const notices: unknown[] = [];
    behind.replica.onApplied((notice) => notices.push(notice));
    restore(behind, from);
    await Promise.all([waited, ended]);
    expect(notices).toEqual([
      { index: from.state.applied.index, events: [], at: 0, restored: true },
    ]);
  });

  it("forgets the checkpoints of its old state", async () => {
    const [from, behind] = [await ahead(), new SingleCoordinator()];
    const data = encodeCommands(1_000_000, [{ type: "Tick" }]);
    behind.replica.onCommitted([{ index: 1, term: 1, type: "EntryNormal", data }]);
    expect([...behind.replica.checkpoints.keys()]).toEqual([1]);
    restore(behind, from);
    expect([...behind.replica.checkpoints]).toEqual([[from.state.applied.index, "of another"]]);
  });
});
