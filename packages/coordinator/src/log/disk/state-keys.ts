/**
 * Encodes the keys of the state for lmdb as plain UTF-8, which sorts like the state. lmdb's own
 * encoding does not escape control characters in long keys and decodes them as something else.
 * Users choose the names of facts and idempotency keys, so these may contain any character.
 */

/**
 * lmdb needs this many free bytes after a key in its buffer. A RangeError makes it allocate a new
 * buffer.
 */
const TAIL_BYTES = 4;

export const STATE_KEYS = {
  /** For a range without a start, lmdb passes bytes of its own. */
  writeKey(key: string | Uint8Array, target: Buffer, start: number): number {
    const room = target.length - start - TAIL_BYTES;
    if (typeof key !== "string") {
      if (key.length > room) throw new RangeError("no room for the key");
      target.set(key, start);
      return start + key.length;
    }
    // UTF-8 takes at most three bytes per UTF-16 unit.
    if (key.length * 3 > room && Buffer.byteLength(key) > room)
      throw new RangeError("no room for the key");
    for (let i = 0; i < key.length; i++) {
      const unit = key.charCodeAt(i);
      if (unit >= 0x80) return start + target.write(key, start);
      target[start + i] = unit;
    }
    return start + key.length;
  },

  readKey(source: Buffer, start: number, end: number): string {
    return source.toString("utf8", start, end);
  },
} as const;

/** A key that sorts after every key with this prefix. The prefix must end in a slash or a space. */
export function endOfPrefix(prefix: string): string {
  return prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
}
