/** Groups the open tasks, and finds those that wait for a person. Goes through them only once, because there may be many groups. */
import type { LiveIndex } from "../../leader/live/live-index.ts";
import { sleepsUntil } from "../../rules/state/conversation-order.ts";
import type { TaskRecord } from "../../rules/state/records.ts";
import { newerFirst } from "./task-list.ts";

/** Tasks waiting for a person that an overview shows. The task list has all of them. */
const PARKED_SHOWN = 10;

export interface OpenTasks {
  open: number;
  waiting: number;
  /** Those that were opened first, so that every coordinator shows the same ones. */
  readonly parked: TaskRecord[];
}

const olderFirst = (a: TaskRecord, b: TaskRecord): number => newerFirst(b, a);

/** @param groupOf undefined for a task that does not count */
export function openTasksBy(index: LiveIndex, groupOf: (id: string) => string | undefined): ReadonlyMap<string, OpenTasks> {
  const groups = new Map<string, OpenTasks>();
  for (const [id, task] of index.openTasks()) {
    const group = groupOf(id);
    if (group === undefined || task.scores !== undefined) continue;
    const found = groups.get(group) ?? { open: 0, waiting: 0, parked: [] };
    groups.set(group, found);
    found.open++;
    if (task.status !== "waiting" || sleepsUntil(task) !== undefined) continue;
    found.waiting++;
    const { parked } = found;
    const last = parked[PARKED_SHOWN - 1];
    if (last !== undefined && olderFirst(last, task) < 0) continue;
    parked.push(task);
    parked.sort(olderFirst);
    parked.length = Math.min(parked.length, PARKED_SHOWN);
  }
  return groups;
}
