/**
 * Entries that are applied again after a restart are not counted again, because to Prometheus a
 * counter that restarts at 500 has grown by 500.
 */
import { expect, it } from "vitest";
import { finished, openTask, registerTeam, registerWorker } from "../state/memory-state.ts";
import { SingleCoordinator, TestState } from "../support/single-coordinator.ts";

it("a restarted coordinator does not count replayed entries, but knows the open tasks", async () => {
  const before = new SingleCoordinator();
  before.lead();
  before.release();
  const propose = async (command: Parameters<typeof before.replica.propose>[0]): Promise<void> => {
    const done = before.replica.propose(command);
    before.release();
    await done;
  };
  for (const command of [registerTeam(), registerWorker("w1", "b1"), openTask("t1")])
    await propose(command);
  await propose(finished(before.state, "t1"));
  const logged = before.log.length;
  await propose(openTask("t2"));
  await propose(finished(before.state, "t2"));
  await propose(openTask("t3"));
  expect(before.ended).toEqual(["completed", "completed"]);

  const after = new SingleCoordinator(new TestState(), {}, logged);
  const notices: (boolean | undefined)[] = [];
  after.replica.onApplied(({ replayed }) => notices.push(replayed));
  after.replica.onCommitted(before.log);
  expect(after.ended).toEqual(["completed"]);
  expect([...after.replica.index.workingTasks().keys()]).toEqual(["t3"]);
  expect(notices.filter((replayed) => !replayed).length).toBe(before.log.length - logged);
});
