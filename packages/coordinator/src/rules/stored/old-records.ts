/** Reads the records of early feature levels, which a task keeps for as long as it is stored. */
import { type EffectOutcome, limits } from "@triad/protocol";
import { type KeyUse, UNDO_BY_HAND } from "@triad/protocol/internal";
import type { EffectAddress, EffectRecord } from "../state/records/effect-records.ts";
import type { WriteRecord } from "../state/records/effects/write-record.ts";

/**
 * Until level 1, each answer ended the step's run, and the next run asked its questions again.
 * Views of a stored state need to know this until the level is raised.
 */
export const asksAgainAfterAnswer = (level: number): boolean => level < 2;

/**
 * Whether the record belongs to an undo of level 2, which did not set `undoes`. Its name and its
 * input both refer to the call that was undone.
 * @param readEffect reads another record of the same journal
 */
export function isUnmarkedUndo(
  { name, input = "" }: EffectRecord,
  readEffect: (n: number) => EffectRecord | undefined,
): boolean {
  if (!name.startsWith("undo ")) return false;
  const isByHand = name === UNDO_BY_HAND;
  const [, n] = (isByHand ? /^(\d+)$/ : /^\{"effect":(\d+)\}$/).exec(input) ?? [];
  const undone = n === undefined ? undefined : readEffect(Number(n));
  if (undone === undefined) return false;
  return isByHand || name === `undo ${undone.name}`.slice(0, limits.NAME_LENGTH_MAX);
}

/**
 * Level 10 has no ledger, and keeps on each effect what is now known of its write. Its rules write
 * these fields until the cluster raises its level, and the migration then removes them.
 */
interface Level10Effect extends EffectRecord {
  readonly keyUse?: KeyUse;
  readonly writes?: readonly string[];
  readonly decidedOutcome?: EffectOutcome;
  readonly isKeyFreed?: true;
  readonly isSuperseded?: true;
  readonly undoneBy?: EffectAddress;
}

export function readLevel10Write(effect: Level10Effect): Partial<WriteRecord> {
  const { keyUse, writes, decidedOutcome, isKeyFreed, undone } = effect;
  return {
    ...(keyUse && !undone && { state: keyUse }),
    ...((isKeyFreed ?? decidedOutcome) && { state: "freed" }),
    ...(writes && { requests: writes }),
    ...(decidedOutcome && { decided: decidedOutcome }),
  };
}

export const wasSupersededAtLevel10 = ({ isSuperseded }: Level10Effect): boolean =>
  isSuperseded === true;

export const isUndoneElsewhereAtLevel10 = ({ undoneBy, isSuperseded }: Level10Effect): boolean =>
  (undoneBy ?? isSuperseded) !== undefined;

export const hasLedger = (level: number): boolean => level >= 11;
