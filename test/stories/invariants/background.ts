/**
 * Background tasks: each start makes one task, and each result one report. A task does not outlive
 * an owner that has failed or was cancelled.
 */
import type { TaskRow } from "triad/client";
import type { Play } from "../play.ts";
import { isDoneByCode } from "../script/story.ts";
import { isLeftByPage, keepsWork } from "../task-list.ts";

const findJobId = ({ input }: TaskRow): string => /job\d+/.exec(input)?.[0] ?? "";

export function checkBackgroundTasks(play: Play): void {
  const { rows, known } = play.tasks;
  for (const row of rows) {
    const owner = row.startedBy && known.get(row.startedBy.task);
    if (owner !== undefined) checkTask(play, row, owner);
  }
}

function checkTask(play: Play, row: TaskRow, owner: TaskRow): void {
  const { tasks, trace } = play;
  const name = trace.name(row.task);
  const equals = tasks.rows.filter(
    (other) => other.startedBy?.task === owner.task && findJobId(other) === findJobId(row),
  );
  if (equals.length > countStarts(play, findJobId(row), owner))
    trace.fail("once/started-twice", name);

  // A retry of either of them resumes the task, which then reports again.
  if (play.wasRetried(row.task)) return;
  const reports = tasks.rows.filter(({ reportOf }) => reportOf?.includes(row.task));
  if (reports.length > (row.status === "cancelled" ? 0 : 1))
    trace.fail("once/report-too-many", name);
  const isKept = keepsWork(owner) || isLeftByPage(owner);
  if (reports.length === 0 && row.status !== "cancelled" && isKept)
    trace.fail("progress/report-missing", name);
  if (row.status === "completed" && !isKept && row.endedAt! > owner.endedAt!)
    trace.fail("undo/task-outlives-owner", name);
}

/** How often a model, or the code of the owner's members, has asked for this job. */
function countStarts(play: Play, job: string, owner: TaskRow): number {
  if (isDoneByCode(play.story)) return play.isInEnsemble(owner.task) ? 2 : 1;
  return play.world.model.requests
    .filter(({ task, answeredAt }) => answeredAt && play.tasks.findRoot(task) === owner.task)
    .flatMap(({ move }) => move.calls ?? [])
    .filter((call) => call.function.arguments.includes(job)).length;
}
