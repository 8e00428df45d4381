/** Reads the records of early feature levels, which a task keeps for as long as it is stored. */
import { limits } from "@triad/protocol";
import { UNDO_BY_HAND } from "@triad/protocol/internal";
import type { EffectRecord } from "../state/records/effect-records.ts";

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
