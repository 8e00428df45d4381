/**
 * Lets a tool ask a person, or wait for a signal. A tool call is an effect, and no question can be
 * asked inside an effect. So the effect ends with the question as its result, the person is asked,
 * and the tool is called again with the answer. The second call is an effect of its own. What the
 * tool did before it asked is done again, with the same key.
 *
 * In its next run, the tool may ask another question than the one that was answered. Then the
 * person is asked again.
 */

import { ASKED } from "@triad/protocol";
import type { ToolRun } from "../core/effects/effect-matcher.ts";
import { hasSameStableInput, hasSameVersion } from "../core/effects/fingerprint.ts";
import type { QuestionCall, SleepCall, WaitCall } from "../effects/call.ts";
import { withOwnDraws } from "../effects/input/random-values.ts";
import type { StepJournal } from "../effects/journal/ports.ts";
import {
  createChangingQuestionError,
  QUESTION_REPEATS_MAX,
} from "../effects/match/changed-questions.ts";
import { never } from "../effects/order/phase.ts";
import { StepStorage } from "../step-storage.ts";
import { askGuarded } from "./waits/guarded-question.ts";

interface QuestionResult {
  readonly [ASKED]: WaitCall;
  readonly key: string;
  /**
   * The question's fingerprint: digests of its input, and the team's version. Results that release
   * 0.9.0 or earlier has recorded lack this field.
   */
  readonly like?: string;
  /** How many answers the run had used before this question. Release 1.0.0 did not record it. */
  readonly position?: number;
}

/**
 * `words` is the question's text. `sharing` is set for a question of an MCP server, which parallel
 * calls may share. Its `mayBeOwn` says whether this call may have caused the question.
 */
type Question = Pick<QuestionCall, "id" | "words" | "isExact" | "sharing"> &
  Pick<SleepCall, "signal">;

export interface GivenAnswer {
  readonly question: Question;
  readonly like: string | undefined;
  readonly position: number | undefined;
  readonly value: unknown;
}

/** One run of a tool's code. */
interface AskingRun {
  /** The answers that this run has not used yet. */
  answers: readonly GivenAnswer[];
  readonly resumesCall: boolean;
  readonly followsServerQuestion: boolean;
  readonly isRepeat: boolean;
  /** Resolves if the run ends with a question. */
  readonly asked: Promise<unknown>;
  endWith(question: WaitCall): void;
  readonly journal: StepJournal;
  usedAnswers: number;
}

const toolRuns = new StepStorage<AskingRun>();
const sharedAnswers = new WeakMap<StepJournal, Map<string, Promise<unknown>>>();

/** The answers that may belong to this question or wait. */
function listCandidates({ signal }: Question): readonly GivenAnswer[] {
  // The tool may take another path in this run. A wait must still get only its own signal.
  return (toolRuns.getStore()?.answers ?? []).filter(
    ({ question }) =>
      question.signal?.name === signal?.name && question.signal?.after === signal?.after,
  );
}

/**
 * Finds the answer to a question that the tool has asked before.
 * @throws NonRetryableError if the question keeps changing (changed-questions.ts)
 */
function findToolsAnswer(
  asked: WaitCall & Question,
  { journal, usedAnswers }: AskingRun,
): GivenAnswer | undefined {
  const fingerprint = journal.readLike(asked);
  const answers = listCandidates(asked).filter(({ question }) => question.isExact !== true);
  const isSame = ({ question, like: recordedFingerprint }: GivenAnswer): boolean =>
    asked.id !== undefined && question.id !== undefined
      ? asked.id === question.id
      : question.words === asked.words || hasSameStableInput(recordedFingerprint, fingerprint);
  const answer = answers.find(isSame);
  if (answer !== undefined) return answer;

  const toOtherTexts = answers.filter(({ like }) => hasSameVersion(like, fingerprint));
  if (toOtherTexts.filter(({ position }) => position === usedAnswers).length > QUESTION_REPEATS_MAX)
    throw createChangingQuestionError();
  return undefined;
}

/** For a question with `isExact`, which accepts only an answer that was given to the same text. */
function findExactAnswer(asked: Question): GivenAnswer | undefined {
  const { words, sharing } = asked;
  const answers = listCandidates(asked);
  const toSameText = answers.filter(({ question }) => question.words === words);
  const sameIdAnswer = toSameText.find(({ question }) => question.sharing?.id === sharing?.id);
  if (sameIdAnswer !== undefined || sharing?.mayBeOwn === false) return sameIdAnswer;
  return toSameText.find(({ question }) => question.sharing?.mayBeOwn !== false);
}

export const isInRecordedTool = (): boolean => toolRuns.getStore() !== undefined;

export const findQuestionPromise = (): Promise<unknown> | undefined => toolRuns.getStore()?.asked;

export const hasAnswer = (question: Question): boolean => findExactAnswer(question) !== undefined;

/** Whether the tool's last run has left a call running outside, which this run must go on with. */
export const resumesCall = (): boolean => toolRuns.getStore()?.resumesCall === true;

/** Whether an earlier run of the tool has begun a call in which its MCP server asked a question. */
export const followsServerQuestion = (): boolean =>
  toolRuns.getStore()?.followsServerQuestion === true;

/** Whether the journal or a person has decided that the running tool's call is made again. */
export const repeatsCall = (): boolean => toolRuns.getStore()?.isRepeat === true;

/** Whether the tool has asked in other words since. That answer must not count for a later question. */
function isEarlierText(earlier: GivenAnswer, last: GivenAnswer): boolean {
  const isKnownByText = ({ question: { id, isExact, signal } }: GivenAnswer): boolean =>
    id === undefined && isExact !== true && signal === undefined;
  return (
    last.position !== undefined &&
    earlier.position === last.position &&
    [earlier, last].every(isKnownByText)
  );
}

/** Returns the answer, or ends this run of the tool. Undefined if the caller is not a tool. */
export function askFromTool(question: WaitCall & Question): Promise<unknown> | undefined {
  const run = toolRuns.getStore();
  if (run === undefined) return undefined;
  const answer = question.isExact ? findExactAnswer(question) : findToolsAnswer(question, run);
  if (answer === undefined) {
    run.endWith(question);
    return never();
  }
  const earlier = run.answers.slice(0, run.answers.indexOf(answer));
  const used = [answer, ...earlier.filter((one) => isEarlierText(one, answer))];
  run.answers = run.answers.filter((one) => !used.includes(one));
  run.usedAnswers++;
  return Promise.resolve(answer.value);
}

/**
 * Returns the tool's result, or its first question that has no answer in `answers`.
 * @param key idempotency key for the tool
 * @param isRepeat the journal or a person has decided that the call is made again
 */
export function runUntilQuestion(
  answers: readonly GivenAnswer[],
  key: string,
  call: (key: string) => unknown,
  isRepeat: boolean,
  journal: StepJournal,
): Promise<unknown> {
  const asked = Promise.withResolvers<QuestionResult>();
  const run: AskingRun = {
    answers,
    resumesCall: !isRepeat && answers.at(-1)?.question.sharing?.leavesCallRunning === true,
    followsServerQuestion: answers.some(({ question }) => question.sharing !== undefined),
    isRepeat,
    asked: asked.promise,
    endWith: (question) =>
      asked.resolve({
        [ASKED]: question,
        key,
        like: journal.readLike(question),
        position: run.usedAnswers,
      }),
    journal,
    usedAnswers: 0,
  };
  return Promise.race([
    asked.promise,
    toolRuns.run(run, async () => withOwnDraws(() => call(key))),
  ]);
}

/** Asks a person, unless another call of the step has asked the same shared question. */
export function askOnce(
  question: WaitCall & Question,
  journal: StepJournal,
  askingRun?: ToolRun,
): Promise<unknown> {
  if (question.kind === "sleep") return journal.run(question, notCalled);
  const ask = (call: QuestionCall): Promise<unknown> =>
    askGuarded(call, journal, (guarded) => journal.run(guarded, notCalled));
  if (question.sharing === undefined) return ask({ ...question, askingRun });
  const answers = sharedAnswers.get(journal) ?? new Map<string, Promise<unknown>>();
  const answer = answers.get(question.sharing.id) ?? ask(question);
  sharedAnswers.set(journal, answers.set(question.sharing.id, answer));
  return answer;
}

export function findToolQuestion(
  returned: unknown,
):
  | (Omit<GivenAnswer, "value"> & { readonly question: WaitCall; readonly key: string })
  | undefined {
  if (typeof returned !== "object" || returned === null || !(ASKED in returned)) return undefined;
  const { [ASKED]: question, key, like, position } = returned as QuestionResult;
  return { question, key, like, position };
}

/** Callback for effects that are questions. It must never run. */
export function notCalled(): never {
  throw new Error("a question was run as a call");
}
