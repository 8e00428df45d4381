/**
 * Canonical encoding for everything that is hashed: a value has the same bytes on every machine.
 * State records are stored in this form too.
 *
 * Format: each value has a tag. Object fields are in ascending order of their UTF-16 code units.
 * Integers are zigzag LEB128. Other numbers are IEEE 754 big-endian, with −0 written as 0. NaN,
 * infinities and undefined are rejected.
 */

import { utf8 } from "../text/utf8.ts";

export const TAG = {
  null: 0,
  false: 1,
  true: 2,
  integer: 3,
  float: 4,
  text: 5,
  bytes: 6,
  list: 7,
  record: 8,
} as const;
export const DEPTH_MAX = 64;

export type Canonical =
  | null
  | boolean
  | number
  | string
  | Uint8Array
  | readonly Canonical[]
  | { readonly [name: string]: Canonical | undefined };

export class CanonicalError extends Error {
  constructor(message: string) {
    super(message);
    this.name = "CanonicalError";
  }
}

/** Length in bytes of what {@link Writer.unsigned} writes. */
function unsignedLength(value: number): number {
  let bytes = 1;
  for (let rest = value; rest >= 128; rest = Math.floor(rest / 128)) bytes++;
  return bytes;
}

/** Strings have many inner forms, so V8 would look this method up again for each character. */
const { charCodeAt } = String.prototype;

/** Grows by doubling. A caller that copies the result can reuse the writer. */
class Writer {
  bytes = new Uint8Array(256);
  length = 0;
  private view = new DataView(this.bytes.buffer);

  reserve(extra: number): void {
    const wanted = this.length + extra;
    if (wanted <= this.bytes.length) return;
    let size = this.bytes.length * 2;
    while (size < wanted) size *= 2;
    const grown = new Uint8Array(size);
    grown.set(this.bytes.subarray(0, this.length));
    this.bytes = grown;
    this.view = new DataView(grown.buffer);
  }

  byte(value: number): void {
    this.reserve(1);
    this.bytes[this.length++] = value;
  }

  /** Unsigned LEB128 of an integer in [0, 2^53 − 1]. */
  unsigned(value: number): void {
    this.reserve(8);
    let rest = value;
    while (rest >= 128) {
      this.bytes[this.length++] = (rest & 127) + 128;
      rest = Math.floor(rest / 128);
    }
    this.bytes[this.length++] = rest;
  }

  float(value: number): void {
    this.reserve(8);
    this.view.setFloat64(this.length, value === 0 ? 0 : value, false);
    this.length += 8;
  }

  /** Writes the length in bytes, then the text in UTF-8, with U+FFFD for lone surrogates. */
  text(value: string): void {
    const { length } = value;
    // Names and ids are short ASCII texts. They are written in one pass, which stops at the first
    // other character.
    if (length < 128) {
      this.reserve(length + 1);
      const { bytes } = this;
      let at = this.length;
      bytes[at++] = length;
      let i = 0;
      for (; i < length; i++) {
        const code = charCodeAt.call(value, i);
        if (code >= 0x80) break;
        bytes[at++] = code;
      }
      if (i === length) {
        this.length = at;
        return;
      }
    }
    // The length comes first but is known last. Room is left for the length of an ASCII text. If
    // another text needs more, it is moved.
    this.reserve(3 * length + 8);
    const start = this.length + unsignedLength(length);
    const { written } = utf8.encodeInto(value, this.bytes.subarray(start));
    const end = this.length + unsignedLength(written) + written;
    if (end !== start + written) this.bytes.copyWithin(end - written, start, start + written);
    this.unsigned(written);
    this.length = end;
  }

  /** For a few bytes, a loop is faster than `set`. */
  few(value: readonly number[]): void {
    this.reserve(value.length);
    const { bytes, length } = this;
    for (let i = 0; i < value.length; i++) bytes[length + i] = value[i]!;
    this.length += value.length;
  }

  raw(value: Uint8Array): void {
    this.reserve(value.length);
    this.bytes.set(value, this.length);
    this.length += value.length;
  }
}

function write(out: Writer, value: Canonical, depth: number): void {
  if (depth > DEPTH_MAX) throw new CanonicalError("nested too deeply");
  if (value === null) out.byte(TAG.null);
  else if (typeof value === "boolean") out.byte(value ? TAG.true : TAG.false);
  else if (typeof value === "number") writeNumber(out, value);
  else if (typeof value === "string") {
    out.byte(TAG.text);
    out.text(value);
  } else if (typeof value !== "object")
    throw new CanonicalError(`a ${typeof value} has no canonical form`);
  else if (value instanceof Uint8Array) {
    out.byte(TAG.bytes);
    out.unsigned(value.length);
    out.raw(value);
  } else if (Array.isArray(value)) {
    out.byte(TAG.list);
    out.unsigned(value.length);
    for (const item of value as readonly Canonical[]) write(out, item, depth + 1);
  } else writeRecord(out, value as CanonicalRecord, depth);
}

type CanonicalRecord = { readonly [name: string]: Canonical | undefined };

/** The shape of a record: its field names in their original order, and their sorted positions. */
interface RecordShape {
  readonly names: readonly string[];
  readonly order: readonly number[];
  /** The bytes of each name, once the shape has been written twice. */
  encoded: (number[] | undefined)[] | undefined;
}

/**
 * Recently seen shapes, in a ring buffer for each number of fields. The same few kinds of records
 * are written again and again, and sorting their names would take most of the time.
 */
const shapeCache: { next: number; readonly known: RecordShape[] }[] = [];
/** For each number of fields. Facts can have any names, so their shapes evict each other. */
const CACHED_SHAPES_MAX = 8;
/** A record with more fields is a table with arbitrary names, whose shape will not recur. */
const SHAPE_FIELDS_MAX = 64;

/** Empties the cache of shapes, because the name of a fact may be a user's text. */
export function clearFormCache(): void {
  shapeCache.length = 0;
}

function getShape(names: readonly string[]): RecordShape {
  const size = names.length;
  let bucket = shapeCache[size];
  if (bucket === undefined) {
    bucket = { next: 0, known: [] };
    shapeCache[size] = bucket;
  }
  for (const shape of bucket.known) {
    let i = 0;
    while (i < size && shape.names[i] === names[i]) i++;
    if (i < size) continue;
    shape.encoded ??= [];
    return shape;
  }
  const order = names.map((_, i) => i).sort((a, b) => (names[a]! < names[b]! ? -1 : 1));
  const newShape: RecordShape = { names, order, encoded: undefined };
  bucket.known[bucket.next] = newShape;
  bucket.next = (bucket.next + 1) % CACHED_SHAPES_MAX;
  return newShape;
}

function writeRecord(out: Writer, record: CanonicalRecord, depth: number): void {
  const names = Object.keys(record);
  const values = Object.values(record);
  let present = 0;
  for (const value of values) if (value !== undefined) present++;
  out.byte(TAG.record);
  out.unsigned(present);
  if (names.length > SHAPE_FIELDS_MAX) {
    for (const name of names.sort()) writeField(out, name, record[name], depth);
    return;
  }
  if (names.length === 1) {
    writeField(out, names[0]!, values[0], depth);
    return;
  }
  const { order, encoded } = getShape(names);
  for (const index of order) {
    const value = values[index];
    if (value === undefined) continue;
    const encodedName = encoded?.[index];
    if (encodedName === undefined) {
      const start = out.length;
      out.text(names[index]!);
      if (encoded !== undefined) encoded[index] = Array.from(out.bytes.subarray(start, out.length));
    } else out.few(encodedName);
    write(out, value, depth + 1);
  }
}

function writeField(out: Writer, name: string, value: Canonical | undefined, depth: number): void {
  if (value === undefined) return;
  out.text(name);
  write(out, value, depth + 1);
}

function writeNumber(out: Writer, value: number): void {
  if (Number.isSafeInteger(value)) {
    // Zigzag in doubles: 2n for n ≥ 0, −2n − 1 below. The largest safe integers would overflow and
    // are written as floats.
    const zigzag = value >= 0 ? value * 2 : -value * 2 - 1;
    if (zigzag <= Number.MAX_SAFE_INTEGER) {
      out.byte(TAG.integer);
      out.unsigned(zigzag);
      return;
    }
  }
  if (!Number.isFinite(value)) throw new CanonicalError(`${value} has no canonical form`);
  out.byte(TAG.float);
  out.float(value);
}

/** Encodes a value. Undefined fields count as absent. Throws {@link CanonicalError}. */
export function encodeCanonical(value: Canonical): Uint8Array {
  scratch.length = 0;
  write(scratch, value, 0);
  return takeBytes();
}

/**
 * Hashes a value's canonical form without copying it. `hash` must not keep the bytes, and must not
 * encode. Throws {@link CanonicalError}.
 */
export function hashCanonical(value: Canonical, hash: (bytes: Uint8Array) => string): string {
  scratch.length = 0;
  write(scratch, value, 0);
  return hash(scratch.bytes.subarray(0, scratch.length));
}

/** Length in bytes of a value's canonical form. Throws {@link CanonicalError}. */
export function canonicalLength(value: Canonical): number {
  scratch.length = 0;
  write(scratch, value, 0);
  return scratch.length;
}

/**
 * Encodes some values and then the pairs of a map into one buffer. An undefined value becomes null.
 * `ends` holds the end of each key and of each value. Throws {@link CanonicalError}.
 */
export function encodeCanonicalPairs(
  head: readonly Canonical[],
  pairs: ReadonlyMap<string, Canonical | undefined>,
): { readonly bytes: Uint8Array; readonly ends: readonly number[] } {
  scratch.length = 0;
  for (const value of head) write(scratch, value, 0);
  const ends: number[] = [];
  pairs.forEach((value, key) => {
    write(scratch, key, 0);
    ends.push(scratch.length);
    write(scratch, value ?? null, 0);
    ends.push(scratch.length);
  });
  return { bytes: takeBytes(), ends };
}

/**
 * Returns the written bytes, which nobody else shares: a copy, or the buffer itself if it has grown
 * too large to keep.
 */
function takeBytes(): Uint8Array {
  const { bytes, length } = scratch;
  if (bytes.length <= SCRATCH_BYTES_MAX) return bytes.slice(0, length);
  scratch = new Writer();
  // A large buffer is often the checkpoint of a busy second. Copying it would block the coordinator
  // for half as long again.
  return length > bytes.length / 4 ? bytes.subarray(0, length) : bytes.slice(0, length);
}

/** One writer for all calls. This is safe because encoding never calls code that encodes. */
let scratch = new Writer();
/** Larger buffers are not kept. */
const SCRATCH_BYTES_MAX = 4 * 1024 * 1024;
