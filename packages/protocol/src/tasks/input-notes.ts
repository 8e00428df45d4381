/**
 * The notes in which a step records typed inputs. A note is an effect that calls nothing. These
 * notes belong to no call of the step's code, so they don't count towards the limit of effects. They
 * are stored, backed up and removed like any result.
 */
import type { KnownEffect } from "./effect-kinds.ts";

/** Its value is the parsed input of an agent with an `input` schema. Only workers read it. */
export const PARSED_INPUT_NOTE = "turn.input";
/** Its value is the input that the step's hand-off passes on. */
export const HANDOFF_INPUT_NOTE = "turn.handoffInput";

/** The input of a PARSED_INPUT_NOTE. The agent's next step gets its input from the same source. */
export interface InputSource {
  /** The step whose hand-off has passed the input. Absent for the task's own input. */
  readonly fromStep?: number;
}

export const isInputNote = ({ kind, name }: KnownEffect): boolean =>
  kind === "note" && (name === PARSED_INPUT_NOTE || name === HANDOFF_INPUT_NOTE);
