import { hasOnlyAsked } from "./effect-kinds.ts";
import type { EffectOutcome } from "./effects.ts";

/** Whether a tool has stopped with a question. A long one is a body, and then `value` is empty. */
export const isQuestionOutcome = (outcome: EffectOutcome | null | undefined): boolean =>
  outcome?.kind === "returned" && hasOnlyAsked(outcome.value || (outcome.body?.head ?? ""));
