/** The limit of effects in one step, with the advice that fits what the step did. */
import { type Dispatch, FEATURE_LEVEL, limits, TriadError } from "@triad/protocol";
import type { DeliveredResults } from "./delivered-results.ts";

/** A step that reads the time this often probably waits for it to move. */
const TIME_READS_MANY = 16;

export interface CountLimits {
  readonly effectsMax: number;
  readonly callsMax: number;
  /** Whether calls of agents count among the effects. */
  readonly isShared: boolean;
}

export function getCountLimits({ level = FEATURE_LEVEL }: Pick<Dispatch, "level">): CountLimits {
  return level >= 7
    ? { effectsMax: limits.EFFECTS_MAX, callsMax: limits.EFFECTS_MAX, isShared: true }
    : {
        effectsMax: limits.LEVEL_6_EFFECTS_MAX,
        callsMax: limits.CALLS_MAX,
        isShared: false,
      };
}

/** Undos don't count. @param calls how many of the `n` effects are calls of agents */
export function checkCount(
  n: number,
  calls: number,
  dispatch: Dispatch,
  delivered: DeliveredResults,
): void {
  const { undoes, undos } = dispatch;
  const { effectsMax, isShared } = getCountLimits(dispatch);
  const counted = n - (undos?.count ?? 0) - (isShared ? 0 : calls);
  if (undoes === true || counted <= effectsMax) return;
  const { answers, toolResults, timeReads } = delivered;
  const sentences = [
    `more than ${effectsMax} ${isShared ? "effects and calls" : "effects"} in one step; hand off the rest, to the same agent if you like`,
  ];
  if (answers > 1 && answers + toolResults > effectsMax / 2)
    sentences.push(
      "For a long tool loop, give the agent `instructions` instead of a `step`: each round is then a step of its own (docs/agents/agents.md)",
    );
  if (timeReads >= TIME_READS_MANY)
    sentences.push(
      `The step read \`turn.now()\` ${timeReads} times. That time does not move with the results of effects; \`turn.lastResultAt()\` does`,
    );
  throw new TriadError("TRIAD_EFFECTS_TOO_MANY", sentences.join(". "));
}
