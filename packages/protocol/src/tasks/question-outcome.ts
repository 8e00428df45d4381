import { hasOnlyAsked } from "./effect-kinds.ts";
import type { EffectOutcome } from "./effects.ts";

/**
 * Whether an outcome says that a tool has stopped to ask a question. A long outcome is stored as a
 * body. Its `value` is then empty, so the body's beginning is checked.
 */
export const isQuestionOutcome = (outcome: EffectOutcome | null | undefined): boolean =>
  outcome?.kind === "returned" && hasOnlyAsked(outcome.value || (outcome.body?.head ?? ""));
