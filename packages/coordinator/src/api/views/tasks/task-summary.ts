/** The fields that every view of a task has: its status, when it continues, and who called it. */

import {
  type CallerView,
  type GoesOnView,
  type Labels,
  labelsOf,
  type Refusal,
  type TaskActor,
  type TaskError,
  type TaskStatus,
  type Usage,
  type WaitingView,
} from "@triad/protocol";
import { iso } from "../../../iso-time.ts";
import { buildDetachedView, buildWaitingView } from "../../../leader/questions/waiting-view.ts";
import type { EffectRecord } from "../../../rules/state/records/effect-records.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import { listDetachedQuestions } from "../../../rules/state/store/detached-questions.ts";
import { listStepQuestions } from "../../../rules/state/store/journal.ts";
import { readWholeInput } from "../../../rules/state/store/sent-texts.ts";
import type { StateReader } from "../../../rules/state/store/state-reader.ts";
import { type OutcomeView, outcomeView } from "../score-view.ts";
import type { TextOf } from "../whole-texts.ts";
import { showActor } from "./actor-address.ts";
import { showStopChange } from "./stop-change.ts";
import { showWaits } from "./task-waits.ts";

interface TaskSummary extends GoesOnView, Labels, OutcomeView {
  readonly status: TaskStatus;
  readonly openedAt: string;
  readonly endedAt?: string;
  readonly error?: TaskError;
  readonly refusal?: Refusal;
  readonly steeredBy?: string;
  readonly rounds?: number;
  readonly usage?: Usage;
  readonly actor?: TaskActor;
  readonly sentBy?: string;
  readonly undoes?: string;
  readonly timer?: string;
  readonly calledBy?: CallerView;
  readonly startedBy?: CallerView;
  readonly started?: readonly string[];
  readonly report?: string;
  readonly reportOf?: readonly string[];
}

export function taskSummary(state: StateReader, task: TaskRecord): TaskSummary {
  const { parent, endedAt, error, usage, rounds } = task;
  const calledBy = parent && {
    task: parent.task,
    step: parent.step,
    conversation: state.task(parent.task)?.conversation ?? "",
  };
  return {
    status: task.status,
    openedAt: iso(task.openedAt),
    ...(endedAt === null ? {} : { endedAt: iso(endedAt) }),
    ...(error === null ? {} : { error }),
    ...endingOf(task),
    ...(rounds === undefined ? {} : { rounds: rounds.count }),
    ...(usage === undefined ? {} : { usage }),
    ...goesOnView(state, task),
    ...labelsOf(task),
    ...(calledBy === undefined ? {} : { calledBy }),
    ...showActor(state, task),
    ...showBackground(task),
    ...outcomeView(state, task.id),
  };
}

function showBackground({ background, started }: TaskRecord): Partial<TaskSummary> {
  const startedField = started && { started: started.map(({ task }) => task) };
  if (background === undefined) return { ...startedField };
  if (background.kind === "report") return { ...startedField, reportOf: background.of };
  if (background.kind === "timer") return { ...startedField, timer: background.name };
  if (background.kind === "sent") {
    const { by, undoes } = background;
    return { ...startedField, sentBy: by, ...(undoes && { undoes }) };
  }
  const { owner: task, step, conversation, report } = background;
  return { ...startedField, startedBy: { task, step, conversation }, ...(report && { report }) };
}

/**
 * Adds what the status hides: a completed task may have ended in a guardrail's refusal, and a
 * cancelled task may have been taken over by a newer message (`steeredBy`).
 */
export function endingOf({
  refusal,
  status,
  error,
}: TaskRecord): Pick<TaskSummary, "refusal" | "steeredBy"> {
  if (refusal !== undefined) return { refusal };
  const { steeredBy } = (status === "cancelled" ? (error?.details ?? {}) : {}) as {
    readonly steeredBy?: unknown;
  };
  return typeof steeredBy === "string" ? { steeredBy } : {};
}

/**
 * The fields that say how an open task continues: what it waits for, and whether it is undoing its
 * work.
 */
export function goesOnView(state: StateReader, task: TaskRecord): GoesOnView {
  return {
    ...showWaits(state, task),
    ...(task.undoing === undefined ? {} : { undoing: task.undoing.status }),
  };
}

/**
 * What the task waits for a person to decide.
 * @param restore for the view of a single task or step, which has whole questions and the changes
 *   of stops. They are too large for a list
 */
export function listWaitingViews(
  state: StateReader,
  { id, step }: TaskRecord,
  restore?: (effect: EffectRecord) => EffectRecord,
): readonly WaitingView[] {
  if (step === null) return [];
  const readEffect = (member: number, n: number): EffectRecord | undefined => {
    const effect = state.effect(id, step.n, member, n);
    return effect?.inputTexts ? { ...effect, input: readWholeInput(state, effect) ?? "" } : effect;
  };
  return listStepQuestions(state, id, step).map(({ member, effect }) => ({
    ...buildWaitingView(id, step.n, member, restore?.(effect) ?? effect),
    ...(restore && showStopChange(effect, (n) => readEffect(member.member, n))),
  }));
}

/**
 * The field `waitingFor` of a task: the questions for which it waits, and its detached ones.
 * Undefined if the task does not wait, and has no detached question.
 */
export function readWaitingFor(
  state: StateReader,
  task: TaskRecord,
  restore?: (effect: EffectRecord) => EffectRecord,
): readonly WaitingView[] | undefined {
  const detached = listDetachedQuestions(state, task).map((question) =>
    buildDetachedView(state, task.id, question),
  );
  if (task.status === "waiting") return [...listWaitingViews(state, task, restore), ...detached];
  return detached.length === 0 ? undefined : detached;
}

/** Without `textOf`, a large input has only its beginning. */
export function inputOf(state: StateReader, { id }: TaskRecord, textOf?: TextOf): string {
  const { input = "", inputBody } = state.input(id) ?? {};
  return inputBody && textOf ? textOf({ ...inputBody, head: input }) : input;
}
