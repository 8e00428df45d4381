/** Builds the view of an uncommitted step: one that runs, waits for a person, or ended its task. */
import type { OpenStepView } from "@triad/protocol";
import { iso } from "../../../iso-time.ts";
import { restoreQuestion } from "../../../leader/questions/whole-question.ts";
import type { HistoryReader } from "../../../ports.ts";
import type { EffectRecord } from "../../../rules/state/records/effect-records.ts";
import type { Member, OpenStep, TaskRecord } from "../../../rules/state/records/records.ts";
import { withWholeTexts } from "../whole-texts.ts";
import { type ReadBody, type StepQuery, stepWork } from "./step-work.ts";
import { goesOnView, inputOf, listWaitingViews } from "./task-summary.ts";

/** The record of the step after the committed ones. An undo opens earlier steps too. */
export const findOpenStep = (task: TaskRecord): OpenStep | undefined =>
  [task.undoing?.step, task.step, task.failedStep].find((step) => step?.n === task.steps + 1) ??
  undefined;

const findLatest = (members: readonly Member[]): Member | undefined =>
  members.reduce<Member | undefined>(
    (last, one) => (one.assignedAt > (last?.assignedAt ?? 0) ? one : last),
    undefined,
  );

/** Undefined if the task has no such step, or the step is committed. */
export async function openStepView(
  history: HistoryReader,
  task: TaskRecord,
  n: number,
  readBody: ReadBody,
  query: StepQuery = {},
): Promise<OpenStepView | undefined> {
  // A cancelled or expired task keeps no record of its step, only what the step did.
  // A task without a majority failed because of its last committed step, so it has no open one.
  if (
    n !== task.steps + 1 ||
    task.status === "completed" ||
    task.error?.code === "TRIAD_NO_MAJORITY"
  )
    return undefined;
  const members = (task.step ?? task.failedStep)?.members ?? [];
  const latest = findLatest(members);
  const decision = findLatest(findOpenStep(task)?.members ?? [])?.routing;
  const work = await stepWork(history, task, n, readBody, query);
  const [failure] = work.failedAttempts.slice(-1);
  const isOnPage = ({ n }: EffectRecord): boolean =>
    n > (query.after ?? 0) && n <= (work.next ?? n);
  const { input, waitingFor } = await withWholeTexts(
    (textOf) => ({
      input: inputOf(history, task, textOf),
      waitingFor: listWaitingViews(history, task, (effect) =>
        isOnPage(effect) ? restoreQuestion(effect, textOf) : effect,
      ),
    }),
    readBody,
  );
  return {
    task: task.id,
    conversation: task.conversation,
    n,
    outcome: task.phase === "ended" ? "failed" : "open",
    input,
    agent: latest?.agent ?? members[0]?.agent ?? failure?.agent ?? null,
    worker: (latest?.worker || failure?.worker) ?? null,
    attempt: latest?.attempt ?? failure?.attempt ?? 1,
    ...(latest === undefined ? {} : { startedAt: iso(latest.assignedAt) }),
    ...(decision && { decision }),
    ...work,
    ...(waitingFor.length === 0 ? {} : { waitingFor }),
    ...goesOnView(history, task),
    ...(task.error === null ? {} : { error: task.error }),
  };
}
