/** The limit of effects in one step, with the advice that fits what the step did. */
import { type Dispatch, limits, TriadError } from "@triad/protocol";
import type { DeliveredResults } from "./delivered-results.ts";

/** A step that reads the time this often probably waits for it to move. */
const TIME_READS_MANY = 16;

/**
 * Undos don't count. Neither do calls of agents, which the cluster limits.
 * @param calls how many of the `n` effects are such calls
 */
export function checkCount(
  n: number,
  calls: number,
  { undoes, undos }: Dispatch,
  delivered: DeliveredResults,
): void {
  const counted = n - (undos?.count ?? 0) - calls;
  if (undoes === true || counted <= limits.EFFECTS_MAX) return;
  const { answers, toolResults, timeReads } = delivered;
  const sentences = [
    `more than ${limits.EFFECTS_MAX} effects in one step; hand off the rest, to the same agent if you like`,
  ];
  if (answers > 1 && answers + toolResults > limits.EFFECTS_MAX / 2)
    sentences.push(
      "For a long tool loop, give the agent `instructions` instead of a `step`: each round is then a step of its own (docs/agents.md)",
    );
  if (timeReads >= TIME_READS_MANY)
    sentences.push(
      `The step read \`turn.now()\` ${timeReads} times. That time does not move with the results of effects; \`turn.lastResultAt()\` does`,
    );
  throw new TriadError("TRIAD_EFFECTS_TOO_MANY", sentences.join(". "));
}
