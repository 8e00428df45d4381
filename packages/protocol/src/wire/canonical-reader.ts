/** Decodes the canonical encoding (canonical.ts), in which the records of the state are stored. */
import { type Canonical, CanonicalError, DEPTH_MAX, TAG } from "./canonical.ts";

/**
 * Declared here because this package uses only the types of the language itself. Every engine has
 * both classes.
 */
declare const TextDecoder: new (
  label: "utf-8",
  options: { readonly fatal: boolean; readonly ignoreBOM: boolean },
) => { decode(bytes: Uint8Array): string };
/**
 * Used for all but short texts. A checkpoint may hold hundreds of megabytes of outputs, and blocks
 * its coordinator meanwhile.
 */
const strictUtf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
/**
 * Texts up to this length are names and ids, which recur. Making a string and turning it into a
 * field's name takes longer than finding it again.
 */
const INTERNED_BYTES_MAX = 32;
const INTERN_SLOTS = 1024;
/** Recent ASCII texts, by a hash of their bytes. */
const internedStrings: string[] = Array.from({ length: INTERN_SLOTS }, () => "");
const { charCodeAt } = String.prototype;
const floatBytes = new DataView(new ArrayBuffer(8));

class Reader {
  at = 0;
  readonly bytes: Uint8Array;
  constructor(bytes: Uint8Array) {
    // Creates a plain Uint8Array. `slice` of a Buffer from a store or a socket would share its
    // memory, and the values that are read here are kept.
    this.bytes = new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  byte(): number {
    const value = this.bytes[this.at];
    if (value === undefined) throw new CanonicalError("cut off");
    this.at++;
    return value;
  }

  /** Reads an unsigned LEB128 integer. */
  unsigned(): number {
    let value = 0;
    let scale = 1;
    for (let i = 0; i < 8; i++) {
      const byte = this.byte();
      value += (byte & 127) * scale;
      if (byte < 128) {
        if (!Number.isSafeInteger(value)) break;
        return value;
      }
      scale *= 128;
    }
    throw new CanonicalError("an integer beyond 2^53");
  }

  /**
   * Reads a count. Each counted item takes at least one byte, so the count can't exceed the
   * remaining bytes.
   */
  count(): number {
    const value = this.unsigned();
    if (value > this.bytes.length - this.at) throw new CanonicalError("cut off");
    return value;
  }

  float(): number {
    if (this.bytes.length - this.at < 8) throw new CanonicalError("cut off");
    for (let i = 0; i < 8; i++) floatBytes.setUint8(i, this.bytes[this.at + i]!);
    const value = floatBytes.getFloat64(0, false);
    if (!Number.isFinite(value)) throw new CanonicalError(`${value} has no canonical form`);
    this.at += 8;
    return value;
  }

  raw(length: number): Uint8Array {
    const value = this.bytes.slice(this.at, this.at + length);
    this.at += length;
    return value;
  }

  text(): string {
    const length = this.count();
    const end = this.at + length;
    if (length > INTERNED_BYTES_MAX) return this.decodeUtf8(end);
    const { bytes, at } = this;
    let hash = length;
    for (let i = at; i < end; i++) hash = (Math.imul(hash, 31) + bytes[i]!) | 0;
    const slot = hash & (INTERN_SLOTS - 1);
    const cached = internedStrings[slot]!;
    let matchedBytes = 0;
    if (cached.length === length)
      while (
        matchedBytes < length &&
        charCodeAt.call(cached, matchedBytes) === bytes[at + matchedBytes]
      )
        matchedBytes++;
    if (matchedBytes === length && cached.length === length) {
      this.at = end;
      return cached;
    }
    const text = this.decodeUtf8(end);
    if (text.length === length) internedStrings[slot] = text;
    return text;
  }

  private decodeUtf8(end: number): string {
    const { at } = this;
    this.at = end;
    try {
      return strictUtf8.decode(this.bytes.subarray(at, end));
    } catch {
      throw new CanonicalError("not UTF-8");
    }
  }
}

function read(reader: Reader, depth: number): Canonical {
  if (depth > DEPTH_MAX) throw new CanonicalError("nested too deeply");
  const tag = reader.byte();
  switch (tag) {
    case TAG.null:
      return null;
    case TAG.false:
      return false;
    case TAG.true:
      return true;
    case TAG.integer: {
      const zigzag = reader.unsigned();
      return zigzag % 2 === 0 ? zigzag / 2 : -(zigzag + 1) / 2;
    }
    case TAG.float:
      return reader.float();
    case TAG.text:
      return reader.text();
    case TAG.bytes:
      return reader.raw(reader.count());
    case TAG.list: {
      const length = reader.count();
      const list: Canonical[] = [];
      for (let i = 0; i < length; i++) list.push(read(reader, depth + 1));
      return list;
    }
    case TAG.record: {
      const length = reader.count();
      const record: { [name: string]: Canonical } = {};
      for (let i = 0; i < length; i++) {
        const name = reader.text();
        const value = read(reader, depth + 1);
        // An assignment to __proto__ would change the prototype.
        if (name !== "__proto__") record[name] = value;
        else
          Object.defineProperty(record, name, {
            value,
            enumerable: true,
            writable: true,
            configurable: true,
          });
      }
      return record;
    }
    default:
      throw new CanonicalError(`unknown tag ${tag}`);
  }
}

/** Decodes canonical bytes. All of `bytes` must be used. Throws {@link CanonicalError}. */
export function decodeCanonical(bytes: Uint8Array): Canonical {
  const reader = new Reader(bytes);
  const value = read(reader, 0);
  if (reader.at !== bytes.length) throw new CanonicalError("bytes are left over");
  return value;
}
