/**
 * Merges two concurrent changes of one fact (a three-way merge). It does so only if one of the
 * changes merely adds items or fields. A mix of two edits could be a value that nobody has meant,
 * such as the street of one address with the town of another.
 */
import type { Json } from "@triad/protocol";
import { getField, isSameJson } from "@triad/protocol/internal";

/** A fact or a field that does not exist is null. */
interface FactVersions {
  /** The value from which the later change has started. */
  readonly base: Json;
  readonly earlier: Json;
  readonly later: Json;
}

type Fields = Readonly<Record<string, Json>>;

const isFields = (value: Json): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value);

const isList = (value: Json): value is Json[] => Array.isArray(value);

function onlyAdds(base: Json, changed: Json): boolean {
  if (isList(base) && isList(changed))
    return (
      base.length <= changed.length && base.every((item, i) => isSameJson(item, changed[i] as Json))
    );
  if (isFields(base) && isFields(changed))
    return Object.entries(base).every(([name, value]) => onlyAdds(value, getField(changed, name)));
  return base === null || base === changed;
}

/**
 * Returns the merged value, or undefined if the changes can't be merged.
 * @param isRepeat the same call was made twice. Only then are two equal additions both kept,
 * because two different calls may simply have stored the same list
 */
export function mergeFact(versions: FactVersions, isRepeat = false): Json | undefined {
  const { base, earlier, later } = versions;
  if (isSameJson(base, earlier)) return later;
  if (isSameJson(base, later)) return earlier;
  // Two equal numbers may be a counter that has lost one increment.
  if (earlier === later) return typeof later === "number" ? undefined : later;
  if (!onlyAdds(base, earlier) && !onlyAdds(base, later)) return undefined;
  if (isList(earlier) && isList(later)) {
    if (!isRepeat && isSameJson(earlier, later)) return undefined;
    const baseLength = isList(base) ? base.length : 0;
    return onlyAdds(base, later)
      ? [...earlier, ...later.slice(baseLength)]
      : [...later, ...earlier.slice(baseLength)];
  }
  if (!isFields(earlier) || !isFields(later)) return undefined;
  return mergeFields(isFields(base) ? base : {}, earlier, later, isRepeat);
}

function mergeFields(
  base: Fields,
  earlier: Fields,
  later: Fields,
  isRepeat: boolean,
): Fields | undefined {
  const merged: [string, Json][] = [];
  for (const name of Object.keys({ ...earlier, ...later }).sort()) {
    const versions = {
      base: getField(base, name),
      earlier: getField(earlier, name),
      later: getField(later, name),
    };
    const value = mergeFact(versions, isRepeat);
    if (value === undefined) return undefined;
    const isRemoved =
      Object.hasOwn(base, name) && !(Object.hasOwn(earlier, name) && Object.hasOwn(later, name));
    if (value !== null || !isRemoved) merged.push([name, value]);
  }
  return Object.fromEntries(merged);
}
