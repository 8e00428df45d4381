/**
 * Finds out which tasks of a batch wait for a person. It sends one request per interval, however
 * many tasks run.
 */
import { setTimeout as pause } from "node:timers/promises";
import type { TaskRow, TriadClient } from "@triad/client";
import { questionLines, rowQuestions } from "../tasks/standstill.ts";

const LOOK_EVERY_MS = 3_000;
/** Rows per request. No person could answer more questions than this at a time. */
const ROWS_MAX = 200;

export interface AwaitedPeople {
  /** The batch's running tasks. */
  readonly running: () => ReadonlySet<string>;
  /** Called with the number of tasks that wait for a person. */
  readonly counted: (waiting: number) => void;
  readonly say: (text: string) => void;
}

/** Runs until `signal` fires. */
export async function watchAwaitedPeople(
  client: Pick<TriadClient, "tasks">,
  batch: AwaitedPeople,
  signal: AbortSignal,
): Promise<void> {
  const reported = new Set<string>();
  while (!signal.aborted) {
    try {
      await pause(LOOK_EVERY_MS, undefined, { signal });
      const { tasks } = await client.tasks({ status: ["waiting"], limit: ROWS_MAX }, { signal });
      const running = batch.running();
      // The waiting task may have been called by a task of the batch.
      const lineOf = ({ task, calledBy }: TaskRow): string =>
        running.has(task) ? task : (calledBy?.task ?? "");
      const waiting = tasks.filter(
        (row) =>
          row.waitingFor !== undefined && !row.waitingFor.detached && running.has(lineOf(row)),
      );
      batch.counted(new Set(waiting.map(lineOf)).size);
      for (const { task, waiting: asked } of waiting.flatMap(rowQuestions)) {
        const key = `${task}/${asked.step}/${asked.n}`;
        if (!reported.has(key))
          batch.say(`task ${task} waits for a person: ${questionLines(task, asked).join("\n")}`);
        reported.add(key);
      }
    } catch {
      // Either the batch has ended, or the cluster does not answer. If that lasts, the batch's own
      // requests report it.
    }
  }
}
