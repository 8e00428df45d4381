/**
 * Guardrails check a user's message before any agent gets it, and an answer before the user does. They are part of a task's first and last step, so their
 * calls are recorded like any other. If one throws, the step fails, and nothing passes.
 */
import { TriadError } from "@triad/protocol";
import type { Guardrail, OutputGuardrail } from "../../instructed-agent.ts";
import type { StepResult, Turn } from "../../turn.ts";
import { finishResult, isResult, withExtras } from "../results/step-result.ts";
import type { LoopTurn } from "./loop-turn.ts";

type Step = (turn: Turn) => StepResult | Promise<StepResult>;

interface Guardrails {
  readonly guardrails?: readonly Guardrail[];
  readonly outputGuardrails?: readonly OutputGuardrail[];
}

export function guarded(step: Step, { guardrails = [], outputGuardrails = [] }: Guardrails): Step {
  if (guardrails.length + outputGuardrails.length === 0) return step;
  return async (given) => {
    const turn = given as LoopTurn;
    if (turn.isCalled) return step(turn);
    const refusal = await firstRefusal(turn.step === 1 ? guardrails : [], (check) => check(turn.forGuardrails));
    if (refusal !== undefined) return withExtras(finishResult({ output: refusal }), { refusal: "input" });
    const result = await step(turn);
    // The answers that a judge chooses from have been checked.
    if (!isResult(result) || result.kind !== "finish" || turn.isJudge) return result;
    const instead = await firstRefusal(outputGuardrails, (check) => check(turn.forGuardrails, result.output));
    return instead === undefined ? result : withExtras(finishResult({ output: instead, facts: result.facts }), { refusal: "output" });
  };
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
