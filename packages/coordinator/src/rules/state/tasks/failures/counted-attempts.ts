/**
 * Decides which failed attempts count towards a step's limit of attempts. An attempt that failed
 * because of a call stops counting once all calls that ended it are settled, which means that they
 * have a final outcome. So in a long job, each call gets the step's full number of attempts. If the
 * step's own code throws, for example because of a bug, that attempt always counts. It also counts
 * if the step throws the error of a settled call. Otherwise two failing calls could take turns at
 * ending the attempts, and the step would never fail.
 */
import { limits, type StepFailed } from "@triad/protocol";
import { OUTAGE_ATTEMPTS, OUTAGE_BACKOFF_MS } from "@triad/protocol/internal";
import type { EffectRecord } from "../../records/effect-records.ts";
import type { Member } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { writeEffect } from "../../store/journal.ts";
import type { StateReader } from "../../store/state-reader.ts";

/** The numbers of the effects that have ended an attempt. */
type Causes = readonly number[];

/** The agent's `retry`. For an error that may be transient, it is raised to last a minute. */
export function getRetryPolicy(
  tx: StateReader,
  member: Member | undefined,
  { mayBeTransient }: StepFailed,
): { readonly attempts: number; readonly backoffMs: number } {
  const { attempts = limits.RETRY_ATTEMPTS_DEFAULT, backoffMs = limits.RETRY_BACKOFF_MS_DEFAULT } =
    tx.agent(member?.agent ?? "")?.manifest.retry ?? {};
  if (mayBeTransient !== true) return { attempts, backoffMs };
  return {
    attempts: Math.max(attempts, OUTAGE_ATTEMPTS),
    backoffMs: Math.max(backoffMs, OUTAGE_BACKOFF_MS),
  };
}

/** Whether the next attempt begins within the `retryForMs` of all calls that it would repeat. */
export function isInTime(tx: StateReader, failed: StepFailed): boolean {
  const { task, step, member, again = [], retryAt } = failed;
  return again.every((n) => retryAt <= (tx.effect(task, step, member, n)?.retryUntil ?? retryAt));
}

/**
 * Whether the same call has ended the previous attempt, and its error may be transient. Routing and
 * rollouts count such an outage as one failure.
 */
export function continuesOutage({ endedBy = [] }: Member, failed: StepFailed): boolean {
  const previous = new Set(endedBy.at(-1));
  return failed.mayBeTransient === true && failed.again?.some((n) => previous.has(n)) === true;
}

/** Returns a function that gives an effect's record if no attempt will repeat that call. */
function createSettledReader(
  tx: StateReader,
  { task, step, member, again }: StepFailed,
): (n: number) => EffectRecord | undefined {
  const effectsToRepeat = new Set(again);
  return (n) => {
    const effect = tx.effect(task, step, member, n);
    const isSettled = effect?.outcome != null && effect.again !== true && !effectsToRepeat.has(n);
    return isSettled ? effect : undefined;
  };
}

/**
 * The attempts before this failure that still count, each with its unsettled causes. `endedBy` has
 * the causes of each counted attempt, and `forgiven` is the number of attempts that don't count.
 */
export function listCountedAttempts(
  tx: StateReader,
  failed: StepFailed,
  { attempt, forgiven = 0, endedBy = [] }: Member,
): readonly Causes[] {
  const readSettled = createSettledReader(tx, failed);
  // Attempts before level 8 have no stored causes.
  const length = Math.max(0, attempt - 1 - forgiven);
  return Array.from({ length }, (_, i) => endedBy.at(i - length) ?? []).flatMap((causes) => {
    const unsettled = causes.filter((n) => readSettled(n) === undefined);
    return causes.length > 0 && unsettled.length === 0 ? [] : [unsettled];
  });
}

/** The effects that have ended this attempt: those that the next attempt must repeat (`again`). */
export function listCauses(
  tx: StateReader,
  { task, step, member, again = [] }: StepFailed,
): Causes {
  return again.some((n) => tx.effect(task, step, member, n)?.wasHandled) ? [] : again;
}

/** Marks the causes of earlier attempts that have settled with an error. */
export function markHandledFailures(
  app: Application,
  failed: StepFailed,
  { endedBy = [] }: Member,
): void {
  const readSettled = createSettledReader(app.tx, failed);
  for (const n of new Set(endedBy.flat())) {
    const effect = readSettled(n);
    if (effect?.outcome?.kind === "threw")
      writeEffect(app, failed, { ...effect, wasHandled: true });
  }
}

/** Returns the member with only the `counted` attempts counting. All others become `forgiven`. */
export function keepCountedAttempts(member: Member, counted: readonly Causes[]): Member {
  const { endedBy: _, ...rest } = member;
  const forgiven = member.attempt - counted.length;
  const hasCauses = counted.some((causes) => causes.length > 0);
  return { ...rest, ...(forgiven > 0 && { forgiven }), ...(hasCauses && { endedBy: counted }) };
}
