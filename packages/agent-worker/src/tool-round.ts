/**
 * The rounds of `turn.generate`, as its requests have had them since the first release. Recorded
 * calls are found by them, and the scripts of tests read them.
 */
import type { Json, ToolCall } from "@triad/protocol";

/**
 * An earlier round: what the model said, which tools it asked for, and their results in the same
 * order.
 */
export interface ToolRound {
  readonly text: string;
  readonly calls: readonly ToolCall[];
  readonly results: readonly Json[];
  /** Indexes of the results that are errors. */
  readonly failed?: readonly number[];
  /**
   * Results in the form that their tools want the model to see, in the AI SDK's format. Null: use
   * the result itself.
   */
  readonly outputs?: readonly Json[];
  /** The parts of the model's answer, see ModelAnswer. */
  readonly parts?: Json;
  /** The message to the model after an answer that could not be used. */
  readonly reply?: string;
}

export interface EarlierRounds {
  /** Earlier rounds of this request, oldest first. */
  readonly rounds?: readonly ToolRound[];
}
