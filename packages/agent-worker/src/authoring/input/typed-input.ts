/** An agent's `input`: its step gets a parsed value. steps/step-input.ts records that value. */
import type { LoopTurn } from "../loop-turn.ts";
import { isResult } from "../results/step-result.ts";
import type { AnswerSchema, StepResult, Turn } from "../turn.ts";

type Step = (turn: Turn, input?: unknown) => StepResult | Promise<StepResult>;

export function addInput(step: Step, schema: AnswerSchema<unknown> | undefined): Step {
  if (schema === undefined) return step;
  return async (turn) => {
    const input = (turn as LoopTurn).openInput(schema);
    const result = await step(turn, await input.read());
    if (isResult(result) && result.kind === "finish") input.noteFinish();
    return result;
  };
}
