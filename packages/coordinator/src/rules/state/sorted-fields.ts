/**
 * Lists an object's fields by name. A record's fields are sorted when it is read from disk, but
 * keep their original order while it is in memory. So their order differs between coordinators, and
 * `apply` must not depend on it.
 */

import { compareKeys } from "./records/keys.ts";

export const sortedKeys = (object: object): string[] => Object.keys(object).sort(compareKeys);

export const sortedEntries = <Value>(object: Readonly<Record<string, Value>>): [string, Value][] =>
  Object.entries(object).sort(([a], [b]) => compareKeys(a, b));
