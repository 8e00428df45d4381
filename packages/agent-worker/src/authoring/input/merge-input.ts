/**
 * A deployment may change an agent's input schema while a task runs. This file merges the input
 * that the task has `recorded` with what the new schema has `parsed` from the same `raw` input. It
 * returns two candidates, one that prefers the new values and one that prefers the recorded ones.
 */
import { isDeepStrictEqual } from "node:util";
import { listUnstorableFields } from "./unstorable-fields.ts";
import { getOwn, isPlainObject, UNSTORABLE } from "./value-diff.ts";

export interface MergedInput {
  /** The recorded defaults, and otherwise the new values. */
  readonly changed: unknown;
  /** All recorded values, and the new fields. */
  readonly kept: unknown;
  /** The path of the first recorded field in which the two differ. */
  readonly conflict: readonly string[] | undefined;
}

/** How the fields of the schema have changed since the input was recorded. */
export interface SchemaChange {
  readonly addsField: boolean;
  hadField(name: string): boolean;
}

interface MergeContext {
  readonly change: SchemaChange;
  readonly recorded: unknown;
  readonly parsed: unknown;
  readonly raw: unknown;
  /** The caller has left out this field, or one that contains it. */
  readonly isDefault: boolean;
}

export const mergeInput = (
  recorded: unknown,
  parsed: unknown,
  raw: unknown,
  change: SchemaChange,
): MergedInput => merge({ change, recorded, parsed, raw, isDefault: false });

const withoutConflict = (value: unknown): MergedInput => ({
  changed: value,
  kept: value,
  conflict: undefined,
});

function merge(context: MergeContext): MergedInput {
  const { recorded, parsed, isDefault } = context;
  if (recorded === undefined || recorded === UNSTORABLE) return withoutConflict(parsed);
  if (isPlainObject(recorded) && isPlainObject(parsed))
    return mergeFields(recorded, parsed, context);
  if (Array.isArray(recorded) && Array.isArray(parsed) && recorded.length === parsed.length)
    return mergeItems(recorded, parsed, context);

  const isIncomplete = listUnstorableFields(recorded).length > 0;
  if (isIncomplete || isDeepStrictEqual(recorded, parsed)) return withoutConflict(parsed);
  if (isDefault && hasSameType(recorded, parsed)) return withoutConflict(recorded);
  return { changed: parsed, kept: recorded, conflict: [] };
}

/**
 * Takes two results of parsing the same input. A part in which they differ is random, so it is no
 * sign of an edited transform, and gets its recorded value.
 */
export function restoreRandomParts(recorded: unknown, first: unknown, second: unknown): unknown {
  const restoreChild = (value: unknown, key: string | number): unknown =>
    restoreRandomParts(getOwn(recorded, key), value, getOwn(second, key));
  if (recorded === undefined || !hasSameType(recorded, first) || isDeepStrictEqual(first, second))
    return first;
  if (Array.isArray(first)) return first.map(restoreChild);
  if (isPlainObject(first))
    return Object.fromEntries(
      Object.entries(first).map(([key, value]) => [key, restoreChild(value, key)]),
    );
  return listUnstorableFields(recorded).length > 0 ? first : recorded;
}

/** The new code could not use a default of another type. */
const hasSameType = (a: unknown, b: unknown): boolean =>
  a == null || b == null || Object.getPrototypeOf(a) === Object.getPrototypeOf(b);

function mergeItems(
  recorded: unknown[],
  parsed: unknown[],
  { change, raw, isDefault }: MergeContext,
) {
  const items = parsed.map((item, i) =>
    merge({ change, recorded: recorded[i], parsed: item, raw: getOwn(raw, i), isDefault }),
  );
  return {
    changed: items.map(({ changed }) => changed),
    kept: items.map(({ kept }) => kept),
    conflict: findConflict(Object.entries(items)),
  };
}

function mergeFields(
  recorded: Record<string, unknown>,
  parsed: Record<string, unknown>,
  { change, raw, isDefault }: MergeContext,
): MergedInput {
  const isLeftOut = (key: string): boolean =>
    isDefault || (isPlainObject(raw) && !Object.hasOwn(raw, key));
  const fields = Object.keys(parsed).map((key): [string, MergedInput] => [
    key,
    merge({
      change,
      recorded: getOwn(recorded, key),
      parsed: parsed[key],
      raw: getOwn(raw, key),
      isDefault: isLeftOut(key),
    }),
  ]);

  const removed = Object.entries(recorded).filter(
    ([key, value]) => !Object.hasOwn(parsed, key) && listUnstorableFields(value).length === 0,
  );
  // If one field is removed and another is added, that may be a rename, which would lose the
  // recorded value.
  const hasNewField = Object.keys(parsed).some((key) => !Object.hasOwn(recorded, key));
  const mayBeRenamed = (key: string): boolean =>
    change.hadField(key) ? hasNewField || change.addsField : hasNewField && !isLeftOut(key);
  const [renamed] = removed.find(([key]) => mayBeRenamed(key)) ?? [];
  return {
    changed: Object.fromEntries([
      ...fields.map(([key, { changed }]) => [key, changed]),
      ...removed.filter(([key]) => isLeftOut(key)),
    ]),
    kept: Object.fromEntries([...fields.map(([key, { kept }]) => [key, kept]), ...removed]),
    conflict: renamed === undefined ? findConflict(fields) : [renamed],
  };
}

function findConflict(fields: readonly [string, MergedInput][]): readonly string[] | undefined {
  const conflictingField = fields.find(([, { conflict }]) => conflict !== undefined);
  return conflictingField && [conflictingField[0], ...(conflictingField[1].conflict ?? [])];
}
