/** Where a task is read and awaited, while a follower begins and ends to store checkpoints. */
import { setImmediate as settled } from "node:timers/promises";
import { type ReadTask, type TaskReply, type TaskView, TriadError } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { CurrentTasks } from "../../src/api/reads/current-tasks.ts";
import type { TaskRecord } from "../../src/rules/state/records.ts";
import { finished, openTask } from "../state/memory-state.ts";
import { BusyCluster } from "./busy-cluster.ts";
import type { SingleCoordinator } from "./single-coordinator.ts";

const NEVER = new AbortController().signal;

function readers() {
  const cluster = new BusyCluster();
  const [follower] = cluster.followers;
  const link: { ask: (request: ReadTask) => Promise<TaskReply | undefined>; padding: string } = {
    ask: (request) => atLeader.answer(request),
    padding: "",
  };
  const tasksAt = ({ replica, state, clock }: SingleCoordinator, by: string): CurrentTasks => {
    const found = (id: string): TaskRecord => {
      const task = state.task(id);
      if (task === undefined) throw new TriadError("TRIAD_TASK_NOT_FOUND", `no task ${id}`);
      return task;
    };
    const current = (): Promise<void> => replica.whenApplied(cluster.leader.state.applied.index);
    const task = async (id: string) => ({ status: found(id).status, output: by, input: link.padding }) as TaskView;
    return new CurrentTasks({
      replica,
      clock,
      messenger: { readTask: (_, request) => link.ask(request) },
      reads: { current, found, task },
    });
  };
  const atLeader = tasksAt(cluster.leader, "leader");
  const tasks = tasksAt(follower, "follower");
  cluster.commit(openTask("long"));
  const work = async (ms: number): Promise<void> => {
    for (let done = 0; done < ms; done += 100) {
      await settled();
      cluster.work(100);
    }
    await settled();
  };
  const end = (): void => cluster.commit(finished(cluster.leader.state, "long"));
  return { follower, link, tasks, work, end };
}

describe("a follower that stores checkpoints", () => {
  it("asks the leader, also for requests that waited before, and goes on storing", async () => {
    const { follower, tasks, work, end } = readers();
    const early = tasks.read("long", 60_000, NEVER);
    await work(3_000);
    const brief = tasks.read("long", 200, NEVER);
    await work(300);
    expect(await brief).toMatchObject({ status: "running", output: "leader" });
    await expect(tasks.read("unknown", 0, NEVER)).rejects.toMatchObject({ code: "TRIAD_TASK_NOT_FOUND" });
    end();
    expect(await early).toMatchObject({ status: "completed", output: "leader" });
    expect([follower.replica.isStoring, follower.state.task("long")?.status]).toEqual([true, "running"]);
  });

  it("answers at once if the request is aborted", async () => {
    const { tasks, work } = readers();
    await work(3_000);
    const stop = new AbortController();
    const read = tasks.read("long", 60_000, stop.signal);
    stop.abort();
    expect(await read).toMatchObject({ status: "running" });
  });

  it.for(["gives no answer", "has a task that is too large", "stands still until an election"])(
    "reads itself if the leader %s",
    async (how) => {
      const { follower, link, tasks, work, end } = readers();
      await work(3_000);
      if (how.includes("large")) link.padding = "x".repeat(1_000_000);
      else link.ask = () => (how.includes("no answer") ? Promise.resolve(undefined) : new Promise(() => undefined));
      end();
      const read = tasks.read("long", 60_000, NEVER);
      if (how.includes("election")) follower.stepDown();
      await work(100);
      expect([await read, follower.replica.isStoring]).toMatchObject([{ status: "completed", output: "follower" }, false]);
    },
  );
});
