/**
 * Guardrails check a user's message before it enters the conversation, and an answer before the
 * user gets it. Messages are checked in a separate run before the task's first step (the *check*),
 * and answers in its last step, so the guardrails' calls are recorded like any other. If a
 * guardrail throws, the attempt fails, and nothing passes.
 */
import { type MessageCheck, TriadError } from "@triad/protocol";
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

/**
 * Wraps a step with the team's guardrails and the agent's own.
 * @param agent if the message was checked for another agent, loop/input-guardrails.ts runs this
 * agent's guardrails
 */
export function addGuardrails(step: Step, team: Guardrails, agent: Guardrails): Step {
  const { guardrails = [] } = team;
  const outputGuardrails = [...(agent.outputGuardrails ?? []), ...(team.outputGuardrails ?? [])];
  const guardedStep = async (turn: LoopTurn): Promise<StepResult> => {
    // Below feature level 4, and in `runStep`, no check comes before the first step.
    const needsInputCheck = turn.step === 1 && turn.admission.checked !== true;
    const verdict = await runGuardrails(
      needsInputCheck ? guardrails : [],
      turn.input,
      (check, input) => check(turn.forGuardrails({ input, files: turn.files })),
    );
    const refusal = forbidRewrite(verdict, "`runStep`");
    if (refusal !== undefined) return createRefusalResult(refusal);
    const result = await step(turn);
    // The answers that a judge chooses from have been checked.
    if (!isResult(result) || result.kind !== "finish" || turn.isJudge) return result;
    const outputVerdict = await runGuardrails(outputGuardrails, result.output, (check, answer) =>
      check(turn.forGuardrails(), answer),
    );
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
    if (check !== undefined)
      return checkMessages(turn, check, [...guardrails, ...(agent.guardrails ?? [])]);
    return turn.isCalled || guardrails.length + outputGuardrails.length === 0
      ? step(turn)
      : guardedStep(turn);
  };
}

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
  const checkText = (text: string, hasFile: (n: number) => boolean): Promise<Verdict> =>
    runGuardrails(guardrails, text, (check, input) =>
      check(turn.forGuardrails({ input, files: turn.files.filter((_file, n) => hasFile(n)) })),
    );
  const inputVerdict = await checkText(
    turn.input,
    (n) => !history.some(({ files }) => files.includes(n)),
  );
  if (typeof inputVerdict === "string") return createRefusalResult(inputVerdict);
  const verdicts = await Promise.all(
    history.map(async ({ observation, files }) => ({
      observation,
      verdict: await checkText(observations[observation]?.text ?? "", (n) => files.includes(n)),
    })),
  );
  const dropped = verdicts.flatMap(({ observation, verdict }) =>
    typeof verdict === "string" ? [observation] : [],
  );
  const historyRewrites = verdicts.flatMap(({ observation, verdict }) =>
    typeof verdict === "object" ? [{ observation, ...verdict }] : [],
  );
  const rewritten =
    inputVerdict === undefined ? historyRewrites : [inputVerdict, ...historyRewrites];
  return withExtras(createFinishResult({}), {
    ...(dropped.length === 0 ? {} : { dropped }),
    ...(rewritten.length === 0 ? {} : { rewritten }),
  });
}

/**
 * Runs all guardrails at the same time. The first one of the list that refuses decides. The
 * guardrails after one that rewrites get the new text: at once if it has returned synchronously,
 * and otherwise in a second run.
 */
export async function runGuardrails<Check>(
  checks: readonly Check[],
  originalText: string,
  run: (check: Check, text: string) => unknown,
): Promise<Verdict> {
  let text = originalText;
  for (let rest = checks; rest.length > 0; ) {
    const results: unknown[] = [];
    for (const check of rest) {
      const returned = catchAsRejection(() => run(check, text));
      results.push(returned);
      if (isRewrite(returned) && returned.text !== text) break;
    }
    const verdicts = (await Promise.all(results)).map(validateVerdict);
    const first = verdicts.findIndex(
      (one) => typeof one === "string" || (one !== undefined && one.text !== text),
    );
    const verdict = verdicts[first];
    if (typeof verdict === "string") return verdict;
    if (verdict === undefined) break;
    [text, rest] = [verdict.text, rest.slice(first + 1)];
  }
  // Providers reject an empty message.
  return text === originalText ? undefined : { text: text.trim() === "" ? "[removed]" : text };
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
