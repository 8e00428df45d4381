/** Gives each link of a run's tree a row of its own. The dashboard and the CLI share this pure code. */
import type { TaskLink, TreeRow } from "../api/api-types.ts";

export interface ShownRow extends TreeRow {
  /** The row stands for this link of the row above it. */
  readonly link?: TaskLink;
}

const RELATIONS: Readonly<Record<TaskLink["relation"], string>> = {
  started: "started",
  startedBy: "started by",
  reportOf: "result of",
};

const STATES: Readonly<Record<TaskLink["status"], TreeRow["state"]>> = {
  queued: "waiting",
  running: "running",
  waiting: "waiting",
  completed: "done",
  failed: "failed",
  expired: "failed",
  cancelled: "cancelled",
};

/** The new rows take no time, because the linked tasks are not a part of the run. */
export function expandLinks(rows: readonly TreeRow[]): readonly ShownRow[] {
  return rows.flatMap((row) => [row, ...(row.links ?? []).map((link) => createRow(row, link))]);
}

function createRow({ depth, task, step, member, startMs }: TreeRow, link: TaskLink): ShownRow {
  return {
    depth: depth + 1,
    kind: "task",
    name: `${RELATIONS[link.relation]} ${link.agent ?? "a task"}`,
    text: link.task,
    state: STATES[link.status],
    task,
    step,
    member,
    startMs,
    endMs: startMs,
    link,
  };
}
