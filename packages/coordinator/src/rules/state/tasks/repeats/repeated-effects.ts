/**
 * A step's own code may repeat a failed effect, with the same name, `id` and input. If the failed
 * effect may have happened, the repeat takes over its idempotency key and its undo, just as the
 * repeat of a tool call does (idempotency-keys.ts). The worker names the failed effect, so steps
 * without failures need no list of calls.
 */
import type { EffectIntended } from "@triad/protocol";
import type { EffectRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { writeEffect } from "../../store/journal.ts";
import { getKey, readKeyHistory, supersede } from "./idempotency-keys.ts";

/**
 * Returns the effect with the key that it inherits, if any. In a record, `doubt` marks an unknown
 * outcome, `keyHeir` is the number of the effect that took over its key, and a higher `round` gives
 * a new key.
 * @param replaced the effect's own record of an earlier attempt, whose key may have been passed on
 */
export function inheritStepKey(
  app: Application,
  command: EffectIntended,
  effect: EffectRecord,
  replaced: EffectRecord | undefined,
): EffectRecord {
  const holder = findHolder(app, command, replaced?.keyHeir ?? command.repeats);
  if (holder === undefined || holder.n === effect.n || effect.isBlocked) return effect;

  const hadThisKey = replaced?.keyHeir !== undefined;
  // The key must not be reused if its call was undone, or if an operator has asked for a new key.
  if (holder.undone || holder.isKeyFreed || holder.decidedOutcome) {
    const { doubt: _doubt, isWatchDoubt: _watch, writes: _writes, ...fresh } = effect;
    return hadThisKey ? { ...fresh, round: effect.round + 1 } : effect;
  }
  const mayInherit = holder.doubt === true && effect.round === 0 && effect.doubt !== true;
  if (!hadThisKey && !mayInherit) return effect;

  writeEffect(app, command, { ...supersede(holder), keyHeir: effect.n });
  const key = getKey(app, { place: command, effect: holder });
  return { ...effect, ...readKeyHistory(holder), key, doubt: true };
}

/** Follows `keyHeir` from effect to effect, and returns the effect that has the key now. */
function findHolder(
  { tx }: Application,
  { task, step, member }: EffectIntended,
  first: number | undefined,
): EffectRecord | undefined {
  let holder: EffectRecord | undefined;
  const seen = new Set<number>();
  for (let n = first; n !== undefined && !seen.has(n); n = holder?.keyHeir) {
    seen.add(n);
    holder = tx.effect(task, step, member, n);
  }
  return holder;
}
