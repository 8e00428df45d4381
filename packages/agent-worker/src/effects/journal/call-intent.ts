/** Records that a call is about to be made. The labels are those of effect-journal.ts. */
import { type CommandResult, type EffectIntended, TriadError } from "@triad/protocol";
import type { EffectCall } from "../effect-call.ts";
import { toRefusalError } from "../outcome/effect-outcome.ts";
import type { ReadInput } from "../replay/effect-input.ts";
import { checkCount } from "./effect-count.ts";
import type { RecordRef } from "./effect-log.ts";
import type { StepStart } from "./step-start.ts";

export interface Intent {
  readonly ref: RecordRef;
  readonly call: EffectCall;
  readonly input: ReadInput;
  /** For a wait, and for a call that may become one: the other branches go on, so nothing is parked. */
  readonly keepsRunning?: boolean;
  /** What ties it to an earlier try or call. */
  readonly earlier?: Pick<EffectIntended, "failedTries" | "repeats"> | undefined;
}

/** J1. Returns the cluster's reply, or undefined if the step now waits for a person. */
export async function recordIntent(
  start: StepStart,
  { ref, call, input, keepsRunning, earlier }: Intent,
): Promise<CommandResult | undefined> {
  const { dispatch, phase, log, agentCalls, delivered, waits } = start;
  phase.throwIfAborted();
  if (log.broken !== undefined) throw log.broken;
  if (call.order !== undefined) agentCalls.add(ref.n);
  checkCount(ref.n - start.inputNotes.count, dispatch, delivered);

  const proposal = log.propose(ref, call, input, {
    after: delivered.lastSeq,
    // The cluster needs these only if the intent can park the step.
    asks: keepsRunning || call.order !== undefined ? [] : waits.asks,
    // The lookup of `once` has an undo only if the cluster passes one on to it.
    ...(call.undo !== undefined && call.kind !== "note" && { undo: true }),
    ...(keepsRunning && { more: true }),
    ...earlier,
  });
  const [reply] = await phase.unlessAborted(Promise.all([proposal, log.allRecorded]));
  if (log.broken !== undefined) throw log.broken;
  log.isBudgetSpent ||= reply.isBudgetSpent === true;
  if (reply.outcome === "refused") throw log.break(toRefusalError(reply));
  if (reply.effect?.parked === true) {
    start.ports.halt("parked");
    phase.end("suspended");
    return undefined;
  }
  if (reply.outcome === "ok" || reply.outcome === "duplicate") return reply;

  // The step belongs to another worker now, or its task has ended.
  if (phase.gate === undefined && phase.is !== "suspended")
    throw new TriadError(
      "TRIAD_CANCELLED",
      "the cluster ended the step before an effect was called",
    );
  // J3: the reply that it waits for a person may have been lost.
  phase.end("suspended");
  return undefined;
}

/** The same while all other calls wait (J3). If the step is parked, they wait for ever. */
export function recordIntentAlone(
  start: StepStart,
  intent: Intent,
): Promise<CommandResult | undefined> {
  const { phase, log } = start;
  return phase.holdCodeDuring(async () => {
    await phase.unlessAborted(log.allRecorded);
    return recordIntent(start, intent);
  });
}
