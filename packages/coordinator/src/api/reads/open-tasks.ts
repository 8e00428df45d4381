/** Counts the open tasks of a tenant (`space`), and finds those that wait for a person. */
import type { LiveIndex } from "../../leader/live/live-index.ts";
import type { OpenTask } from "../../leader/live/open-index.ts";
import { newerFirst } from "./task-list.ts";

/** Tasks waiting for a person that an overview shows. The task list has all of them. */
const PARKED_SHOWN = 10;

export interface OpenTasks {
  readonly open: number;
  readonly waiting: number;
  /** Those that were opened first, so that every coordinator shows the same ones. */
  readonly parked: readonly OpenTask[];
}

const olderFirst = (a: OpenTask, b: OpenTask): number => newerFirst(b, a);

/** @param space empty for the whole cluster */
export function openTasksOf(index: LiveIndex, space: string): OpenTasks {
  const tasks = index.open.of(space);
  const parked: OpenTask[] = [];
  let waiting = 0;
  for (const task of tasks) {
    if (!task.isAsking) continue;
    waiting++;
    const last = parked[PARKED_SHOWN - 1];
    if (last !== undefined && olderFirst(last, task) < 0) continue;
    parked.push(task);
    parked.sort(olderFirst);
    parked.length = Math.min(parked.length, PARKED_SHOWN);
  }
  return { open: tasks.length, waiting, parked };
}
