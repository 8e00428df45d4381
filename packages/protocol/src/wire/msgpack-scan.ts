/**
 * Checks a msgpack frame before it is decoded, without allocating anything. It rejects lengths
 * beyond the end of the frame, extension types, keys that could pollute a prototype, and nesting
 * that is too deep. A decoder would allocate a claimed array of 2^32 before it noticed that the
 * data is missing.
 */

export type ScanVerdict = { readonly ok: true } | { readonly ok: false; readonly reason: string };

const refuse = (reason: string): ScanVerdict => ({ ok: false, reason });
const OK: ScanVerdict = { ok: true };
const FORBIDDEN_KEYS = ["__proto__", "constructor", "prototype"];

/** The kind of value that a tag begins. */
const KIND = { invalid: 0, scalar: 1, text: 2, bytes: 3, list: 4, map: 5 } as const;

/**
 * For each tag: the kind, and how many bytes after the tag hold the value (for scalars) or the
 * length (for others). Extension types are invalid.
 */
const kinds = new Uint8Array(256);
const widths = new Uint8Array(256);

function defineTags(first: number, kind: keyof typeof KIND, ...tagWidths: readonly number[]): void {
  for (const [i, width] of tagWidths.entries()) {
    kinds[first + i] = KIND[kind];
    widths[first + i] = width;
  }
}
kinds.fill(KIND.scalar, 0x00, 0x80); // small integers
kinds.fill(KIND.map, 0x80, 0x90);
kinds.fill(KIND.list, 0x90, 0xa0);
kinds.fill(KIND.text, 0xa0, 0xc0);
kinds.fill(KIND.scalar, 0xe0); // small negative integers
defineTags(0xc0, "scalar", 0); // nil
defineTags(0xc2, "scalar", 0, 0); // false, true
defineTags(0xc4, "bytes", 1, 2, 4);
defineTags(0xca, "scalar", 4, 8); // float 32, 64
defineTags(0xcc, "scalar", 1, 2, 4, 8, 1, 2, 4, 8); // uint, int: 8 … 64
defineTags(0xd9, "text", 1, 2, 4);
defineTags(0xdc, "list", 2, 4);
defineTags(0xde, "map", 2, 4);

/**
 * For each outer level: how many values are left, counting keys and values of a map. Negative if
 * the level is a map.
 */
const levelStack: number[] = [];

/**
 * Checks that `bytes` is exactly one msgpack value within `depthMax` levels and `containersMax`
 * lists and maps. Every frame passes here, so this is a single pass without allocations.
 */
export function scanMsgpack(
  bytes: Uint8Array,
  depthMax: number,
  containersMax: number,
): ScanVerdict {
  const end = bytes.length;
  let [at, depth, containers] = [0, 0, 0];
  /** Values left at the current level. In a map, an even number means that a key comes next. */
  let [remaining, isMap] = [1, false];
  for (;;) {
    while (remaining === 0) {
      if (depth === 0) return at === end ? OK : refuse("bytes are left over");
      const savedLevel = levelStack[--depth]!;
      isMap = savedLevel < 0;
      remaining = isMap ? -savedLevel - 1 : savedLevel;
    }
    if (at >= end) return refuse("cut off");
    const tag = bytes[at++]!;
    const kind = kinds[tag]!;
    const isKey = isMap && remaining % 2 === 0;
    remaining--;
    if (kind === KIND.scalar) {
      at += widths[tag]!;
      if (at > end) return refuse("cut off");
      if (isKey) return refuse(KEY_IS_TEXT);
      continue;
    }
    if (kind === KIND.invalid)
      return refuse(tag === 0xc1 ? "a byte that msgpack never uses" : "an extension type");
    let size = tag < 0xa0 ? tag & 15 : tag & 31;
    if (tag >= 0xc0) {
      const width = widths[tag]!;
      if (at + width > end) return refuse("cut off");
      size = 0;
      for (let i = 0; i < width; i++) size = size * 256 + bytes[at++]!;
    }
    if (isKey && kind !== KIND.text) return refuse(KEY_IS_TEXT);
    // Each element takes at least one byte, so a length above the remaining bytes is false.
    if (kind === KIND.map) size *= 2;
    if (size > end - at) return refuse("a length beyond the end of the frame");
    if (kind === KIND.text || kind === KIND.bytes) {
      if (isKey && isForbidden(bytes, at, size)) return refuse("a forbidden key");
      at += size;
      continue;
    }
    if (depth >= depthMax) return refuse("nested too deeply");
    if (++containers > containersMax) return refuse("too many lists and objects");
    // Stored plus one, so that 0 also has a sign for maps.
    levelStack[depth++] = isMap ? -remaining - 1 : remaining;
    remaining = size;
    isMap = kind === KIND.map;
  }
}

const KEY_IS_TEXT = "a map key that is not text";

function isForbidden(bytes: Uint8Array, start: number, size: number): boolean {
  for (const key of FORBIDDEN_KEYS) {
    if (key.length !== size) continue;
    let i = 0;
    while (i < size && bytes[start + i] === key.charCodeAt(i)) i++;
    if (i === size) return true;
  }
  return false;
}
