/**
 * Stores a parsed input as its difference from the raw input, which the task has stored already.
 *
 * A diff is a list of nodes, which refer to earlier ones by their index. Equal nodes are stored
 * once, so a default that each of 50,000 rows gets costs two bytes a row.
 */
import { textToValue, valueToText } from "../results/stored-value.ts";

/**
 * An instruction that builds a part of the parsed value from the raw value at the same path. `same`
 * takes the raw value as it is, `date` parses it, and `slice` takes a substring. The numbers in
 * `object`, `array`, `set` and `map` are indexes of other nodes.
 */
type DiffNode =
  | readonly ["same"]
  /** A value that the raw input lacks, as `valueToText` writes it. */
  | readonly ["value", text: string]
  | readonly ["date"]
  | readonly ["slice", from: number, to: number]
  /**
   * The schema has moved a large value, for example by renaming its field. `node` is applied to the
   * entry `part` of `listLargeParts`, instead of the raw value at this path.
   */
  | readonly ["moved", part: number, node: number]
  | readonly ["keys", names: readonly string[]]
  | readonly ["object", keys: number, fields: readonly number[]]
  | readonly ["array", items: readonly number[]]
  | readonly ["set" | "map", items: number]
  | readonly ["unstorable"];

export interface ValueDiff {
  readonly nodes: readonly DiffNode[];
  readonly root: number;
}

/** Stands for a part that a diff can't hold, such as an instance of a class. */
export const UNSTORABLE: unique symbol = Symbol("unstorable");

export const UNSTORABLE_DIFF: ValueDiff = { nodes: [["unstorable"]], root: 0 };

/** The index of the node `["same"]`, which is the first one that a DiffWriter creates. */
const SAME = 0;
const DEPTH_MAX = 500;
/** From this length on, a string or an array is also looked for at other positions. */
const LARGE_LENGTH = 64;
/** The classes whose instances `valueToText` restores exactly. */
const STORED_CLASSES = [Date, RegExp, URL, URLSearchParams, Uint8Array, Buffer];

export function isPlainObject(value: unknown): value is Record<string, unknown> {
  if (typeof value !== "object" || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

/** Undefined unless `parent` is an object or an array that has the key itself. */
export const getOwn = (parent: unknown, key: string | number): unknown =>
  typeof parent === "object" && parent !== null && Object.hasOwn(parent, key)
    ? (parent as Record<string, unknown>)[key]
    : undefined;

export function createDiff(value: unknown, raw: unknown): ValueDiff {
  const writer = new DiffWriter(raw);
  const root = writer.write(value, raw);
  return { nodes: writer.nodes, root };
}

/** Whether the diff holds values of its own, which another parse might not give again. */
export const hasOwnValues = ({ nodes }: ValueDiff): boolean =>
  nodes.some(([kind]) => kind === "value");

export const hasUnstorableParts = ({ nodes }: ValueDiff): boolean =>
  nodes.some(([kind]) => kind === "unstorable");

/** The result shares its unchanged parts with `rawInput`. */
export function applyDiff({ nodes, root }: ValueDiff, rawInput: unknown): unknown {
  let largeParts: readonly unknown[] | undefined;
  const apply = (index: number, raw: unknown): unknown => {
    const node = nodes[index]!;
    switch (node[0]) {
      case "same":
        return raw;
      case "value":
        return textToValue(node[1]);
      case "date":
        return new Date(raw as string);
      case "slice":
        return (raw as string).slice(node[1], node[2]);
      case "moved":
        largeParts ??= listLargeParts(rawInput);
        return apply(node[2], largeParts[node[1]]);
      case "keys":
        return node[1];
      case "object": {
        const keys = apply(node[1], undefined) as readonly string[];
        return Object.fromEntries(
          keys.map((key, i) => [key, apply(node[2][i]!, getOwn(raw, key))]),
        );
      }
      case "array":
        return node[1].map((item, i) => apply(item, getOwn(raw, i)));
      case "set":
        return new Set(apply(node[1], raw) as unknown[]);
      case "map":
        return new Map(apply(node[1], toPairs(raw)) as [unknown, unknown][]);
      case "unstorable":
        return UNSTORABLE;
    }
  };
  return apply(root, rawInput);
}

const toPairs = (raw: unknown): unknown => (isPlainObject(raw) ? Object.entries(raw) : raw);

const isLarge = (value: unknown): value is string | readonly unknown[] =>
  (typeof value === "string" || Array.isArray(value)) && value.length >= LARGE_LENGTH;

/**
 * Lists the long strings and arrays of the raw input, breadth first. Stored diffs refer to them by
 * index, so the order must never change.
 */
function listLargeParts(rawInput: unknown): readonly (string | readonly unknown[])[] {
  const all = [rawInput];
  for (const part of all)
    if (typeof part === "object" && part !== null)
      for (const inner of Object.values(part)) all.push(inner);
  return all.filter(isLarge);
}

/**
 * The key by which a moved value is looked up: a string's content, or only an array's length.
 * Matching the wrong array is safe, because the items are still compared. It only makes the diff
 * longer.
 */
const identifyPart = (part: string | readonly unknown[]): string | number =>
  typeof part === "string" ? part : part.length;

class DiffWriter {
  readonly nodes: DiffNode[] = [["same"]];
  private readonly indexes = new Map<string, number>();
  /** The objects around the current position. One that contains itself can't be stored. */
  private readonly ancestors = new Set<object>();
  private readonly rawInput: unknown;
  private largeParts: Map<string | number, readonly [index: number, part: unknown]> | undefined;

  constructor(rawInput: unknown) {
    this.rawInput = rawInput;
  }

  /** Returns the index of the node for `value`. */
  write(value: unknown, raw: unknown): number {
    if (Object.is(value, raw)) return SAME;
    if (typeof value === "string") return this.writeString(value, raw);
    if (typeof value === "function" || typeof value === "symbol") return this.add(["unstorable"]);
    if (typeof value !== "object" || value === null) return this.addValue(value);
    if (this.ancestors.has(value) || this.ancestors.size >= DEPTH_MAX)
      return this.add(["unstorable"]);

    this.ancestors.add(value);
    const index = this.writeObject(value, raw);
    this.ancestors.delete(value);
    return index;
  }

  private writeString(value: string, raw: unknown): number {
    if (!isLarge(value)) return this.addValue(value);
    // For example, the schema has trimmed it.
    const from = typeof raw === "string" ? raw.indexOf(value.slice(0, LARGE_LENGTH)) : -1;
    if (from >= 0 && (raw as string).startsWith(value, from))
      return this.add(["slice", from, from + value.length]);

    const [index] = this.findLargePart(value) ?? [];
    return index === undefined ? this.addValue(value) : this.add(["moved", index, SAME]);
  }

  private writeObject(value: object, raw: unknown): number {
    if (isPlainObject(value) && Object.getOwnPropertySymbols(value).length === 0)
      return this.writeFields(value, raw);

    const prototype: unknown = Object.getPrototypeOf(value);
    if (prototype === Array.prototype) return this.writeItems(value as unknown[], raw);
    if (prototype === Set.prototype || prototype === Map.prototype) {
      const items = [...(value as Iterable<unknown>)];
      return value instanceof Set
        ? this.add(["set", this.writeItems(items, raw)])
        : this.add(["map", this.writeItems(items, toPairs(raw))]);
    }
    if (!STORED_CLASSES.some((one) => one.prototype === prototype)) return this.add(["unstorable"]);

    // Only a UTC date is derived from the raw text, because another worker may parse other formats
    // in another time zone.
    const isUtc = typeof raw === "string" && /^\d{4}-\d\d-\d\d(?:T[\d:.]+Z)?$/.test(raw);
    const isRawDate = isUtc && value instanceof Date && value.getTime() === Date.parse(raw);
    return isRawDate ? this.add(["date"]) : this.addValue(value);
  }

  private writeFields(value: Record<string, unknown>, raw: unknown): number {
    const keys = Object.keys(value);
    const fields = keys.map((key) => this.write(value[key], getOwn(raw, key)));
    // The order of the keys shows in `JSON.stringify`, and so in prompts.
    const rawKeys = isPlainObject(raw) ? Object.keys(raw) : undefined;
    const isSame =
      rawKeys?.length === keys.length &&
      keys.every((key, i) => key === rawKeys[i] && fields[i] === SAME);
    return isSame ? SAME : this.add(["object", this.add(["keys", keys]), fields]);
  }

  private writeItems(value: readonly unknown[], raw: unknown): number {
    const moved = !Array.isArray(raw) && isLarge(value) ? this.findLargePart(value) : undefined;
    if (moved !== undefined) return this.add(["moved", moved[0], this.writeItems(value, moved[1])]);

    const items = Array.from(value, (item, i) => this.write(item, getOwn(raw, i)));
    const isSame =
      Array.isArray(raw) && raw.length === items.length && items.every((item) => item === SAME);
    return isSame ? SAME : this.add(["array", items]);
  }

  private findLargePart(
    value: string | readonly unknown[],
  ): readonly [number, unknown] | undefined {
    this.largeParts ??= new Map(
      listLargeParts(this.rawInput).map((part, index) => [identifyPart(part), [index, part]]),
    );
    return this.largeParts.get(identifyPart(value));
  }

  private addValue(value: unknown): number {
    return this.add(["value", valueToText(value, "input")]);
  }

  private add(node: DiffNode): number {
    const key = JSON.stringify(node);
    const index = this.indexes.get(key) ?? this.nodes.push(node) - 1;
    this.indexes.set(key, index);
    return index;
  }
}
