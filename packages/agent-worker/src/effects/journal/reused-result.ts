/**
 * Gets the result of an equal call that has the same idempotency key, so that a finished write is
 * not made again: after Regenerate, or by another member of an ensemble. The cluster says which calls
 * are concerned (tasks/repeats/reused-results.ts of the coordinator).
 */
import { loadOutcome } from "@triad/protocol";
import { textToValue } from "../../authoring/results/stored-value.ts";
import type { EffectCall } from "../call.ts";
import { callMarks } from "../call-marks.ts";
import { OutcomeUnknown } from "../errors/unknown-outcome.ts";
import type { StepRunState } from "./step-run.ts";

/**
 * Returns undefined if the call must be made after all. Call this in place of the call's code.
 * @throws OutcomeUnknown if the equal call may have happened, and its service knows no keys
 */
export async function reuseResult(
  { ports, log, phase }: StepRunState,
  n: number,
  call: EffectCall,
): Promise<{ readonly value: unknown } | undefined> {
  if (ports.awaitEqualCall === undefined) return undefined;
  const resumeTimeout = ports.pauses.pause();
  const reply = await phase.unlessAborted(ports.awaitEqualCall(n)).finally(resumeTimeout);
  if (reply.isFree) return undefined;
  if (reply.outcome?.kind !== "returned")
    throw new OutcomeUnknown("it is shared with an equal call, which has no result");

  const outcome = await loadOutcome(reply.outcome, (body) => log.loadBody(body));
  const { facts, files = [], isPrivate = false, modelOutput } = outcome;
  // The values were computed from what the equal call has read, so those reads count here too.
  const readFacts = outcome.readFacts?.filter(({ name }) => Object.hasOwn(facts ?? {}, name));
  const reusedChanges = facts && {
    facts,
    overwritten: [],
    ...(readFacts?.length && { readFacts }),
  };
  Object.assign(callMarks.getStore() ?? {}, { reusedChanges, files, isPrivate });
  if (call.kind === "tool" && modelOutput !== undefined) call.modelOutput?.restore(modelOutput);
  return { value: textToValue(outcome.value) };
}
