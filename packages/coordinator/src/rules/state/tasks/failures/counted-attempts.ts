/**
 * A failed attempt counts until all calls that ended it are settled: they have an outcome that
 * stays. So each call of a long job has the step's attempts for itself. An attempt that no call has
 * ended always counts.
 */
import { getDefaults, type StepFailed } from "@triad/protocol";
import type { Member } from "../../records/records.ts";
import type { StateReader } from "../../store/state-reader.ts";

/** The numbers of the effects that have ended an attempt. */
type Causes = readonly number[];

/** The attempts before this failure that still count, each with its unsettled causes. */
export function listCountedAttempts(
  tx: StateReader,
  failed: StepFailed,
  { attempt, forgiven = 0, endedBy = [] }: Member,
): readonly Causes[] {
  const again = new Set(failed.again);
  const isUnsettled = (n: number): boolean => {
    const effect = tx.effect(failed.task, failed.step, failed.member, n);
    return effect?.outcome == null || effect.again === true || again.has(n);
  };

  // Attempts before level 8 have no stored causes.
  const length = Math.max(0, attempt - 1 - forgiven);
  return Array.from({ length }, (_, i) => endedBy.at(i - length) ?? []).flatMap((causes) => {
    const unsettled = causes.filter(isUnsettled);
    return causes.length > 0 && unsettled.length === 0 ? [] : [unsettled];
  });
}

export function listCauses(
  tx: StateReader,
  { task, step, member, again = [] }: StepFailed,
): Causes {
  if (getDefaults(tx.team()).keepsRejectedAnswer) return again;
  // An older team's step asks again for each verdict that it rejects, and must not get more chances.
  return again.filter((n) => tx.effect(task, step, member, n)?.state !== "done");
}

/** The member with only these attempts counting, of all that it has made. */
export function keepCountedAttempts(member: Member, counted: readonly Causes[]): Member {
  const { endedBy: _, ...rest } = member;
  const forgiven = member.attempt - counted.length;
  const hasCauses = counted.some((causes) => causes.length > 0);
  return { ...rest, ...(forgiven > 0 && { forgiven }), ...(hasCauses && { endedBy: counted }) };
}
