/** JSON whose text depends only on the value: no spaces, and the fields of each object by name. */
export const sortedJson = (value: unknown): string =>
  JSON.stringify(value, (_name, item: unknown) => (isObject(item) ? sorted(item) : item));

const isObject = (item: unknown): item is object =>
  typeof item === "object" && item !== null && !Array.isArray(item);

const sorted = (item: object): object =>
  Object.fromEntries(Object.entries(item).sort(([a], [b]) => (a < b ? -1 : 1)));
