/**
 * Converts the result of an effect to text for the log, and back. Dates, maps, sets, big integers,
 * bytes and undefined are kept. Plain JSON is stored as JSON text. Anything else is written by
 * devalue, after a prefix that no JSON text begins with.
 *
 * - The first start also gets the value read back from its text, so that it sees the same as a
 *   later one.
 * - An object of a class is stored as JSON would store it, by its own fields or its `toJSON`. Such
 *   objects are mostly responses of libraries, of which little is used.
 * - A `Response` has no own fields. It keeps its status, but not its URL, which may hold a secret.
 */
import { parse, stringify } from "devalue";
import { appendToPath, whatIs } from "./value-path.ts";

const DEVALUE_PREFIX = "devalue ";

/** Says why a value can't be stored: "order.lines[0].amount is a function". */
export class UnstorableValue extends Error {
  override readonly name = "UnstorableValue";
}

/** Also recognizes the class of another implementation of `fetch`. */
export const isResponse = (value: unknown): value is Response =>
  Object(value)[Symbol.toStringTag] === "Response";

/**
 * Empty for undefined.
 * @param needsFields refuses an instance of a class of which nothing can be stored, such as one with
 *   only private fields, unless it is a part of another instance
 * @throws UnstorableValue
 */
export function valueToText(value: unknown, root: string, needsFields = false): string {
  if (value === undefined) return "";
  try {
    const copy = new ValueCopy(needsFields);
    const plain = copy.of(value, root, false);
    return copy.isJson
      ? JSON.stringify(plain)
      : DEVALUE_PREFIX + stringify(plain, { Buffer: reduceBuffer, Error: reduceError });
  } catch (cause) {
    if (cause instanceof UnstorableValue) throw cause;
    // A getter that throws, or endless nesting.
    throw new UnstorableValue(
      `${root} cannot be read: ${cause instanceof Error ? cause.message : String(cause)}`,
      { cause },
    );
  }
}

export function textToValue(text: string): unknown {
  if (text === "") return undefined;
  return text.startsWith(DEVALUE_PREFIX)
    ? parse(text.slice(DEVALUE_PREFIX.length), { Buffer: reviveBuffer, Error: reviveError })
    : JSON.parse(text);
}

const reduceBuffer = (value: unknown): unknown =>
  Buffer.isBuffer(value) && [value.toString("base64")];
const reviveBuffer = ([text]: [string]): Buffer => Buffer.from(text, "base64");
const reduceError = (value: unknown): unknown =>
  value instanceof Error && [value.name, String(value.message)];
function reviveError([name, message]: [string, string]): Error {
  const error = new Error(message);
  error.name = name;
  return error;
}

/** Types that devalue supports, besides plain lists and objects. */
function isDevalueType(value: object): boolean {
  return (
    value instanceof Date ||
    value instanceof URL ||
    value instanceof URLSearchParams ||
    value instanceof RegExp ||
    value instanceof ArrayBuffer ||
    ArrayBuffer.isView(value) ||
    value instanceof Error
  );
}

/**
 * Copies a value so that only plain lists, plain objects and types that devalue supports are left.
 */
class ValueCopy {
  /** Whether JSON can represent the value exactly. */
  isJson = true;
  /** Finished and unfinished copies, so that circular references stay circular. */
  private readonly copies = new Map<object, unknown>();
  private readonly ancestors = new Set<object>();
  private readonly needsFields: boolean;

  constructor(needsFields: boolean) {
    this.needsFields = needsFields;
  }

  /**
   * @param isOfClass the value is inside an object of a class, where whatever JSON leaves out may
   *   be left out
   */
  of(value: unknown, path: string, isOfClass: boolean): unknown {
    switch (typeof value) {
      case "string":
      case "boolean":
        return value;
      case "number":
        if (!Number.isFinite(value) || Object.is(value, -0)) this.isJson = false;
        return value;
      case "bigint":
      case "undefined":
        this.isJson = false;
        return value;
      case "object":
        return value === null ? null : this.copyObject(value, path, isOfClass);
      default:
        throw new UnstorableValue(`${path} is ${whatIs(value)}`);
    }
  }

  private copyObject(value: object, path: string, isOfClass: boolean): unknown {
    const copied = this.copies.get(value);
    if (copied !== undefined) {
      if (this.ancestors.has(value)) this.isJson = false;
      return copied;
    }
    if (isDevalueType(value)) {
      this.isJson = false;
      return value;
    }
    if ("toJSON" in value && typeof value.toJSON === "function")
      return this.of(value.toJSON(""), path, true);
    if (value instanceof Promise) throw new UnstorableValue(`${path} is a promise; await it`);
    this.ancestors.add(value);
    const copy = this.copyContainer(value, path, isOfClass);
    this.ancestors.delete(value);
    return copy;
  }

  private copyContainer(value: object, path: string, isOfClass: boolean): unknown {
    if (Array.isArray(value)) return this.copyArray(value, path, isOfClass);
    if (value instanceof Map) {
      this.isJson = false;
      const copy = this.registerCopy(value, new Map<unknown, unknown>());
      for (const [key, item] of value)
        copy.set(
          this.of(key, `${path} (a key)`, isOfClass),
          this.of(item, appendToPath(path, String(key)), isOfClass),
        );
      return copy;
    }
    if (value instanceof Set) {
      this.isJson = false;
      const copy = this.registerCopy(value, new Set<unknown>());
      for (const item of value) copy.add(this.of(item, `${path} (an element)`, isOfClass));
      return copy;
    }
    const prototype = Object.getPrototypeOf(value) as unknown;
    const isPlain = prototype === null || Object.getPrototypeOf(prototype) === null;
    const copy = this.registerCopy(value, {} as Record<string, unknown>);
    for (const [name, item] of Object.entries(value)) {
      if ((isOfClass || !isPlain) && (item === undefined || isOmittedByJson(item))) continue;
      const itemCopy = this.of(item, appendToPath(path, name), isOfClass || !isPlain);
      Object.defineProperty(copy, name, {
        value: itemCopy,
        enumerable: true,
        configurable: true,
        writable: true,
      });
    }
    if (isPlain) return copy;
    if (isResponse(value)) {
      const { ok, status, statusText } = value;
      return Object.assign(copy, { ok, status, statusText });
    }
    if (this.needsFields && !isOfClass && Object.values(value).every(isOmittedByJson))
      throw new UnstorableValue(
        `${path} is an instance of ${value.constructor?.name} without public fields`,
      );
    return copy;
  }

  private copyArray(value: readonly unknown[], path: string, isOfClass: boolean): unknown[] {
    const copy = this.registerCopy(value, [] as unknown[]);
    copy.length = value.length;
    // Holes stay holes.
    value.forEach((item, i) => {
      copy[i] =
        isOfClass && isOmittedByJson(item) ? null : this.of(item, appendToPath(path, i), isOfClass);
    });
    if (Object.keys(copy).length < copy.length) this.isJson = false;
    return copy;
  }

  private registerCopy<T>(value: object, copy: T): T {
    this.copies.set(value, copy);
    return copy;
  }
}

function isOmittedByJson(value: unknown): boolean {
  return typeof value === "function" || typeof value === "symbol";
}
