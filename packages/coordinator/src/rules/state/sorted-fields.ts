/**
 * Lists an object's fields by name. A record's fields are sorted when it is read from disk, but
 * keep their original order while it is in memory. So their order differs between coordinators, and
 * `apply` must not depend on it.
 */

export const sortedKeys = (object: object): string[] => Object.keys(object).sort();

export const sortedEntries = <Value>(object: Readonly<Record<string, Value>>): [string, Value][] =>
  Object.entries(object).sort(([a], [b]) => (a < b ? -1 : 1));
