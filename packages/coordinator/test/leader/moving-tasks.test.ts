/** Running tasks move to new workers between two rounds, and then stay. */
import type { Command } from "@triad/protocol";
import { expect, it } from "vitest";
import {
  finished,
  manifest,
  openTask,
  registerTeam,
  registerWorker,
} from "../state/memory-state.ts";
import { SingleCoordinator } from "../support/single-coordinator.ts";

const team = manifest({
  agents: manifest().agents.map((agent) => ({ ...agent, concurrency: 1_024 })),
});

it.each([
  [12, "one by one"],
  [30, "one by one"],
  [30, "all at once"],
  [90, "worker by worker"],
])("gives each of three workers a fifth of %i tasks whose rounds end %s", async (count, how) => {
  const one = new SingleCoordinator();
  const send = async (...commands: readonly Command[]): Promise<void> => {
    const done = Promise.all(commands.map((command) => one.replica.propose(command)));
    one.release();
    await done;
  };
  const tasks = Array.from({ length: count }, (_, n) => `t${n}`);
  const workerOf = (task: string): string => one.state.task(task)?.step?.members[0]?.worker ?? "";
  const batchOf = (task: string): string =>
    how === "one by one" ? task : how === "all at once" ? "" : workerOf(task);
  const round = async (): Promise<readonly string[]> => {
    for (const batch of Map.groupBy(tasks, batchOf).values())
      await send(
        ...batch.map((task) => finished(one.state, task, { round: "{}", goesOn: "round" })),
      );
    return tasks.map(workerOf);
  };
  one.lead();
  one.release();
  await send(registerTeam(team));
  await send(registerWorker("w1", "b1", team));
  await send(...tasks.map((task) => openTask(task)));
  await send(registerWorker("w2", "b2", team), registerWorker("w3", "b3", team));
  for (let n = 0; n < 9; n++) await round();
  const workers = await round();
  for (const worker of ["w1", "w2", "w3"])
    expect(workers.filter((id) => id === worker).length).toBeGreaterThanOrEqual(count / 5);
  expect(await round()).toEqual(workers);
});
