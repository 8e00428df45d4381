/**
 * Background tasks: each start makes one task, and each result one report, which no budget silences.
 * A task does not outlive an owner that has failed or was cancelled.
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
    if (row.reportOf || (row.started && !row.startedBy)) checkLastCall(play, row);
  }
}

/** A report or an owner may run out of budget only in a step that has had its call. */
function checkLastCall({ world, trace }: Play, { task, steps, error }: TaskRow): void {
  const isRefused = error?.code === "TRIAD_BUDGET_EXCEEDED" && /not called/.test(error.message);
  const hadCall = world.model.requests.some((one) => one.task === task && one.step > steps);
  if (isRefused && !hadCall) trace.fail("progress/budget-silences-answer", trace.name(task));
}

/** Whether the task has ended, and nothing of its owner's conversation has cancelled it. */
const isToBeReported = ({ status, error }: TaskRow): boolean =>
  status !== "cancelled" || !/an agent has|did not complete/.test(error?.message ?? "");

function checkTask(play: Play, row: TaskRow, owner: TaskRow): void {
  const { tasks, trace } = play;
  const name = trace.name(row.task);
  const equals = tasks.rows.filter(
    (other) => other.startedBy?.task === owner.task && findJobId(other) === findJobId(row),
  );
  if (equals.length > countStarts(play, findJobId(row), owner))
    trace.fail("once/started-twice", name);

  // A retry of either of them resumes the task, which then reports again.
  const inConversation = tasks.rows.filter(({ conversation }) => conversation === row.conversation);
  if (inConversation.some(({ task }) => play.wasRetried(task))) return;
  // Its answers to the reports of its own background tasks are reported too.
  const ends = inConversation.filter(isToBeReported);
  const reports = tasks.rows.filter(({ reportOf }) => reportOf?.includes(row.task));
  if (reports.length > ends.length) trace.fail("once/report-too-many", name);
  const isKept = keepsWork(owner) || isLeftByPage(owner);
  for (const end of row.status === "cancelled" ? ends.filter((one) => one === row) : ends)
    if (isKept && !reports.some(({ endedAt }) => endedAt! >= end.endedAt!))
      trace.fail("progress/report-missing", trace.name(end.task));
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
