/**
 * Guardrails check a user's message before it enters the conversation, and an answer before the user gets it. They run in the task's check and in its last
 * step, so their calls are recorded like any other. If one throws, the attempt fails, and nothing passes.
 */
import { type MessageCheck, TriadError } from "@triad/protocol";
import type { Guardrail, OutputGuardrail } from "./instructed-agent.ts";
import type { LoopTurn } from "./loop-turn.ts";
import { finishResult, isResult, withExtras } from "./results/step-result.ts";
import type { StepResult, Turn } from "./turn.ts";

type Step = (turn: Turn) => StepResult | Promise<StepResult>;

interface Guardrails {
  readonly guardrails?: readonly Guardrail[];
  readonly outputGuardrails?: readonly OutputGuardrail[];
}

export function guarded(step: Step, { guardrails = [], outputGuardrails = [] }: Guardrails): Step {
  const guardedStep = async (turn: LoopTurn): Promise<StepResult> => {
    // Below feature level 4, and in `runStep`, no check comes before the first step.
    const isDue = turn.step === 1 && turn.admission.checked !== true;
    const refusal = await firstRefusal(isDue ? guardrails : [], (check) => check(turn.forGuardrails()));
    if (refusal !== undefined) return refusedMessage(refusal);
    const result = await step(turn);
    // The answers that a judge chooses from have been checked.
    if (!isResult(result) || result.kind !== "finish" || turn.isJudge) return result;
    const instead = await firstRefusal(outputGuardrails, (check) => check(turn.forGuardrails(), result.output));
    return instead === undefined ? result : withExtras(finishResult({ output: instead, facts: result.facts }), { refusal: "output" });
  };
  return (given) => {
    const turn = given as LoopTurn;
    // A version without guardrails may get a check too, while another version has some.
    const { check } = turn.admission;
    if (check !== undefined) return checkMessages(turn, check, guardrails);
    return turn.isCalled || guardrails.length + outputGuardrails.length === 0 ? step(turn) : guardedStep(turn);
  };
}

const refusedMessage = (output: string): StepResult => withExtras(finishResult({ output }), { refusal: "input" });

/** A refused message of the history is only dropped. Otherwise a chat that has one could never go on. */
async function checkMessages(
  turn: LoopTurn,
  { history, observations }: MessageCheck,
  guardrails: readonly Guardrail[],
): Promise<StepResult> {
  const verdictOn = (input: string, hasFile: (n: number) => boolean): Promise<string | undefined> =>
    firstRefusal(guardrails, (check) => check(turn.forGuardrails({ input, files: turn.files.filter((_file, n) => hasFile(n)) })));
  const refusal = await verdictOn(turn.input, (n) => !history.some(({ files }) => files.includes(n)));
  if (refusal !== undefined) return refusedMessage(refusal);
  const verdicts = await Promise.all(
    history.map(({ observation, files }) => verdictOn(observations[observation]?.text ?? "", (n) => files.includes(n))),
  );
  const dropped = history.flatMap(({ observation }, i) => (verdicts[i] === undefined ? [] : [observation]));
  return withExtras(finishResult({}), dropped.length === 0 ? {} : { dropped });
}

/** All run at the same time. The first of the list that refuses counts. */
async function firstRefusal<Check>(checks: readonly Check[], run: (check: Check) => unknown): Promise<string | undefined> {
  const verdict = (await Promise.all(checks.map(async (check) => run(check)))).find((one) => one !== undefined && one !== null);
  if (verdict === undefined || (typeof verdict === "string" && verdict !== "")) return verdict;
  const what = verdict === "" ? "an empty text" : `a value of type ${typeof verdict}`;
  throw new TriadError(
    "TRIAD_STEP_INVALID",
    `a guardrail returned ${what}; return undefined to let it pass, or the text for the user to refuse it`,
  );
}
