/**
 * Guardrails check a user's message before it enters the conversation, and an answer before the
 * user gets it. Messages are checked in a separate run before the task's first step (the *check*),
 * and answers in its last step, so the guardrails' calls are recorded like any other. If a
 * guardrail throws, the attempt fails, and nothing passes. A step's questions and their answers are
 * checked where they are asked (tools/waits/guarded-question.ts).
 */
import { type MessageCheck, TriadError } from "@triad/protocol";
import { StepStorage } from "../step-storage.ts";
import type { AnswerGuardrail, MessageGuardrail, Rewrite } from "./instructed-agent.ts";
import type { LoopTurn } from "./loop-turn.ts";
import { createFinishResult, isResult, withExtras } from "./results/step-result.ts";
import type { StepResult, Turn } from "./turn.ts";

type Step = (turn: Turn) => StepResult | Promise<StepResult>;

export interface Guardrails {
  readonly guardrails?: readonly MessageGuardrail[];
  readonly outputGuardrails?: readonly AnswerGuardrail[];
}

/**
 * A string refuses the checked text, and the user gets that string instead. A `Rewrite` replaces
 * the checked text. Undefined lets it pass as it is.
 */
export type Verdict = string | Rewrite | undefined;

/** The text as the guardrails have rewritten it, up to the one that has refused it, if one has. */
interface CheckedText {
  readonly text: string;
  readonly refusal?: string;
}

/** The guardrails of the running step, for its questions. */
export interface QuestionGuard {
  readonly hasGuardrails: boolean;
  readonly checksAnswers: boolean;
  checkQuestion(text: string): Promise<Verdict>;
  checkAnswer(text: string): Promise<CheckedText>;
}

/** Unset in the guardrails' own code, whose questions are not checked. */
export const questionGuard: StepStorage<QuestionGuard | undefined> = new StepStorage();

/** A tool's model reads this error. If a step does not catch it, the user gets `reply`. */
export class QuestionRefused extends Error {
  readonly reply: string;

  constructor(reply: string) {
    super(`A guardrail has refused this question: ${reply}`);
    this.reply = reply;
  }
}

/**
 * Wraps a step with the team's guardrails and the agent's own.
 * @param agent if the message was checked for another agent, loop/input-guardrails.ts runs this
 * agent's guardrails
 */
export function addGuardrails(step: Step, team: Guardrails, agent: Guardrails): Step {
  const { guardrails = [] } = team;
  const outputGuardrails = [...(agent.outputGuardrails ?? []), ...(team.outputGuardrails ?? [])];
  const inputGuardrails = [...guardrails, ...(agent.guardrails ?? [])];
  const hasGuardrails = inputGuardrails.length + outputGuardrails.length > 0;
  const checkOutput = (turn: LoopTurn, output: string): Promise<Verdict> =>
    runGuardrails(outputGuardrails, output, (check, answer) => check(turn.forGuardrails(), answer));
  const runStep = (turn: LoopTurn): ReturnType<Step> => {
    const guard: QuestionGuard = {
      hasGuardrails,
      checksAnswers: inputGuardrails.length > 0,
      checkQuestion: (text) => checkOutput(turn, text),
      checkAnswer: (text) =>
        applyGuardrails(inputGuardrails, text, (check, input) =>
          check(turn.forGuardrails({ input, files: [] })),
        ),
    };
    return questionGuard.run(guard, step, turn);
  };
  const guardedStep = async (turn: LoopTurn): Promise<StepResult> => {
    // Below feature level 4, and in `runStep`, no check comes before the first step.
    const needsInputCheck = turn.step === 1 && turn.admission.checked !== true && !turn.isCalled;
    const verdict = await runGuardrails(
      needsInputCheck ? guardrails : [],
      turn.input,
      (check, input) => check(turn.forGuardrails({ input, files: turn.files })),
    );
    const refusal = forbidRewrite(verdict, "`runStep`");
    if (refusal !== undefined) return createRefusalResult(refusal);
    let result: StepResult;
    try {
      result = await runStep(turn);
    } catch (error) {
      if (!(error instanceof QuestionRefused)) throw error;
      return withExtras(createFinishResult({ output: error.reply }), { refusal: "output" });
    }
    // The answers that a judge chooses from have been checked.
    if (!isResult(result) || result.kind !== "finish" || turn.isJudge) return result;
    if (isForCaller(turn.admission)) return result;
    const outputVerdict = await checkOutput(turn, result.output);
    if (outputVerdict === undefined) return result;
    // The new result also drops the answer's round, which contains the original text.
    if (typeof outputVerdict === "object")
      return createFinishResult({ output: outputVerdict.text, facts: result.facts });
    return withExtras(createFinishResult({ output: outputVerdict, facts: result.facts }), {
      refusal: "output",
    });
  };
  return (publicTurn) => {
    const turn = publicTurn as LoopTurn;
    // A version without guardrails may get a check too, while another version has some.
    const { check } = turn.admission;
    if (check !== undefined) return checkMessages(turn, check, inputGuardrails);
    return hasGuardrails ? guardedStep(turn) : runStep(turn);
  };
}

/**
 * Whether only a calling step reads the task's output, so that guardrails skip it. The output of a
 * background task enters its conversation, and clients can read it.
 */
export const isForCaller = ({ called, isBackground }: LoopTurn["admission"]): boolean =>
  called === true && isBackground !== true;

/**
 * Checks a text that a user has typed without opening a task, such as the reason for denying a
 * call. Returns what a model may read of it.
 */
export async function checkTypedText(
  turn: LoopTurn,
  guardrails: readonly MessageGuardrail[],
  text: string,
): Promise<string> {
  const verdict = await runGuardrails(guardrails, text, (check, input) =>
    check(turn.forGuardrails({ input, files: [] })),
  );
  if (typeof verdict === "string") return `[A guardrail has refused this text: ${verdict}]`;
  return verdict?.text ?? text;
}

export const createRefusalResult = (output: string): StepResult =>
  withExtras(createFinishResult({ output }), { refusal: "input" });

/** For a place where the original would reach a model. @throws TriadError TRIAD_STEP_INVALID */
export function forbidRewrite(verdict: Verdict, path: string): string | undefined {
  if (typeof verdict !== "object") return verdict;
  throw new TriadError(
    "TRIAD_STEP_INVALID",
    `a guardrail has rewritten the message, but ${path} can only refuse it`,
  );
}

/**
 * A refused message of the history is only dropped. Otherwise a chat that has one could never go
 * on.
 */
async function checkMessages(
  turn: LoopTurn,
  { history, observations }: MessageCheck,
  guardrails: readonly MessageGuardrail[],
): Promise<StepResult> {
  const checkText = (text: string, hasFile: (n: number) => boolean): Promise<CheckedText> =>
    applyGuardrails(guardrails, text, (check, input) =>
      check(turn.forGuardrails({ input, files: turn.files.filter((_file, n) => hasFile(n)) })),
    );
  const { text, refusal } = await checkText(
    turn.input,
    (n) => !history.some(({ files }) => files.includes(n)),
  );
  const ownRewrites = text === turn.input ? [] : [{ text }];
  // A refused task keeps its message, so that must be redacted too.
  if (refusal !== undefined)
    return withExtras(createFinishResult({ output: refusal }), {
      refusal: "input",
      ...(ownRewrites.length > 0 && { rewritten: ownRewrites }),
    });
  const verdicts = await Promise.all(
    history.map(async ({ observation, files }) => {
      const original = observations[observation]?.text ?? "";
      return { observation, original, ...(await checkText(original, (n) => files.includes(n))) };
    }),
  );
  const dropped = verdicts.flatMap((one) => (one.refusal === undefined ? [] : [one.observation]));
  const historyRewrites = verdicts.flatMap((one) =>
    one.text === one.original ? [] : [{ observation: one.observation, text: one.text }],
  );
  const rewritten = [...ownRewrites, ...historyRewrites];
  return withExtras(createFinishResult({}), {
    ...(dropped.length === 0 ? {} : { dropped }),
    ...(rewritten.length === 0 ? {} : { rewritten }),
  });
}

export async function runGuardrails<Check>(
  checks: readonly Check[],
  originalText: string,
  run: (check: Check, text: string) => unknown,
): Promise<Verdict> {
  const { text, refusal } = await applyGuardrails(checks, originalText, run);
  return refusal ?? (text === originalText ? undefined : { text });
}

/**
 * Runs all guardrails at the same time. The first one of the list that refuses decides. The
 * guardrails after one that rewrites get the new text: at once if it has returned synchronously,
 * and otherwise in a second run.
 */
async function applyGuardrails<Check>(
  checks: readonly Check[],
  originalText: string,
  run: (check: Check, text: string) => unknown,
): Promise<CheckedText> {
  let text = originalText;
  for (let rest = checks; rest.length > 0; ) {
    const results: unknown[] = [];
    for (const check of rest) {
      const returned = catchAsRejection(() => questionGuard.run(undefined, run, check, text));
      results.push(returned);
      if (isRewrite(returned) && returned.text !== text) break;
    }
    const verdicts = (await Promise.all(results)).map(validateVerdict);
    const first = verdicts.findIndex(
      (one) => typeof one === "string" || (one !== undefined && one.text !== text),
    );
    const verdict = verdicts[first];
    if (typeof verdict === "string") return { text, refusal: verdict };
    if (verdict === undefined) break;
    [text, rest] = [verdict.text, rest.slice(first + 1)];
  }
  // Providers reject an empty message.
  return { text: text !== originalText && text.trim() === "" ? "[removed]" : text };
}

/** If one throws at once, those that have started must still be awaited. */
function catchAsRejection(run: () => unknown): unknown {
  try {
    return run();
  } catch (error) {
    return Promise.reject(error);
  }
}

const isRewrite = (returned: unknown): returned is Rewrite =>
  typeof (returned as Partial<Rewrite> | null | undefined)?.text === "string";

function validateVerdict(returned: unknown): Verdict {
  if (returned === undefined || returned === null) return undefined;
  if (isRewrite(returned) && Object.keys(returned).length === 1)
    return { text: returned.text.toWellFormed() };
  if (typeof returned === "string" && returned !== "") return returned;
  const what = returned === "" ? "an empty text" : `a value of type ${typeof returned}`;
  throw new TriadError(
    "TRIAD_STEP_INVALID",
    `a guardrail returned ${what}; return undefined to let it pass, the text for the user to refuse it, or { text } to rewrite it`,
  );
}
