/** Lists the questions that a task and its subagents have asked, and formats them for protocols. */
import { kindOf, type QuestionPart } from "@triad/protocol";
import {
  addWarning,
  parseSchema,
  warnOfEarlierCalls,
} from "../../leader/questions/waiting-view.ts";
import type { EffectRecord } from "../../rules/state/records/effect-records.ts";
import { formatQuestionId, formatQuestionPartId } from "../../rules/state/records/question-id.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import { listStepQuestions } from "../../rules/state/store/journal.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

/** The task, step and ensemble member that asks a question. */
export interface Asker {
  readonly task: string;
  readonly step: number;
  readonly member: number;
}

/** `task`, `asked` (the step's number), `member` and `n` locate the effect that has asked. */
export type Question = Omit<QuestionPart, "type" | "step" | "call">;

export function toQuestion({ task, step, member }: Asker, effect: EffectRecord): Question {
  const { n, name, question, answer = {} } = effect;
  const schema = answer.schema === undefined ? undefined : parseSchema(answer.schema);
  const warning = warnOfEarlierCalls(effect);
  const questionId = formatQuestionId(effect);
  return {
    id: formatQuestionPartId({ task, step, member }, effect),
    task,
    asked: step,
    member,
    n,
    questionId,
    ...(answer.answeredBy && { answeredBy: answer.answeredBy }),
    text: addWarning(
      question ?? `Nobody knows whether "${name}" happened. What did it return?`,
      warning,
    ),
    ...(warning !== undefined && { warning }),
    ...(answer.choices === undefined ? {} : { choices: answer.choices }),
    ...(schema === undefined ? {} : { schema }),
  };
}

/** The task itself, and those of its subagents that have asked something. */
export function findAskingTasks(
  state: StateReader,
  { id, events }: TaskRecord,
): readonly TaskRecord[] {
  const ids = new Set([id]);
  for (let n = 1; n <= events; n++) ids.add(state.taskEvent(id, n)?.called?.task ?? id);
  return [...ids].flatMap((one) => state.task(one) ?? []);
}

/** The ids of the answers that the task and its subagents have got. */
export function listAnswerIds(state: StateReader, task: TaskRecord): readonly string[] {
  return findAskingTasks(state, task).flatMap(({ resolutions }) => resolutions);
}

/** The open questions that a user may see, which excludes those for reviewers (`staff`). */
export function listOpenQuestions(state: StateReader, task: TaskRecord): readonly Question[] {
  return listAllOpenQuestions(state, task).filter(({ answeredBy }) => answeredBy !== "staff");
}

export function waitsForReviewer(state: StateReader, task: TaskRecord): boolean {
  return listAllOpenQuestions(state, task).some(({ answeredBy }) => answeredBy === "staff");
}

function listAllOpenQuestions(state: StateReader, task: TaskRecord): readonly Question[] {
  if (task.phase === "ended") return [];
  return findAskingTasks(state, task).flatMap(({ id, step }) =>
    step === null
      ? []
      : listStepQuestions(state, id, step).map(({ member, effect }) =>
          toQuestion({ task: id, step: step.n, member: member.member }, effect),
        ),
  );
}

/**
 * Nobody can answer the question now, and no answer will be shown for it. Either the step's last
 * run did not reach it (park-step.ts), and a later run may ask it again. Or it asked whether a call
 * has happened, and the call's record now has the result or the next try instead.
 */
export function isWithdrawn(
  state: StateReader,
  { task, asked: step, member, n, questionId }: Question,
): boolean {
  const effect = state.effect(task, step, member, n);
  if (effect === undefined) return false;
  if (effect.question !== null) return effect.state === "intended";
  return effect.state !== "asked" || formatQuestionId(effect) !== questionId;
}

/** Whether "yes" lets a tool run, here or at a remote agent. */
export function isApproval(
  state: StateReader,
  { task, asked: step, member, n }: Question,
): boolean {
  const effect = state.effect(task, step, member, n);
  return effect !== undefined && kindOf(effect) === "approval";
}

/** For protocols that show a question as text. @param complaint why the last answer was rejected */
export function formatQuestion(
  { text, choices }: Pick<Question, "text" | "choices">,
  complaint?: string,
): string {
  return [complaint, text, choices && `Answer with: ${choices.join(", ")}`]
    .filter((one) => one !== undefined)
    .join("\n\n");
}
