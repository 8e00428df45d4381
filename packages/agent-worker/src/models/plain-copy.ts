/**
 * Copies a message, in order to tell later whether it has changed. Unlike `structuredClone`, the
 * copy shares its strings with the original, so comparing them costs nothing. Instances of a class
 * are compared as JSON.
 */

type Fields = Readonly<Record<string, unknown>>;

function isPlain(value: unknown): value is Fields {
  if (typeof value !== "object" || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

export function copyPlainValue<T>(value: T): T {
  if (Array.isArray(value)) return value.map(copyPlainValue) as T;
  if (value instanceof Uint8Array) return Uint8Array.prototype.slice.call(value) as T;
  return isPlain(value)
    ? (Object.fromEntries(
        Object.entries(value).map(([name, item]) => [name, copyPlainValue(item)]),
      ) as T)
    : value;
}

export function isSame(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object") return false;
  if (Array.isArray(a))
    return Array.isArray(b) && a.length === b.length && a.every((item, i) => isSame(item, b[i]));
  if (a instanceof Uint8Array) return b instanceof Uint8Array && Buffer.compare(a, b) === 0;
  if (!isPlain(a) || !isPlain(b)) return JSON.stringify(a) === JSON.stringify(b);
  const names = Object.keys(a);
  return (
    names.length === Object.keys(b).length &&
    names.every((name) => Object.hasOwn(b, name) && isSame(a[name], b[name]))
  );
}
