/**
 * Computes a short sketch of a text. Two sketches show whether their texts are similar, so a
 * reworded prompt is recognized although the log no longer has the original. The method is MinHash
 * over groups of three characters, with 28 values of four bits.
 */

const HASH_COUNT = 28;
/** Of a longer text, only the beginning and the end are used, to limit the cost. */
const LENGTH_MAX = 16_384;
/**
 * Share of common groups above which one text counts as an edited form of the other. Unrelated
 * texts are below 0.1.
 */
const SIMILARITY_MIN = 0.2;

/** 28 hexadecimal digits. */
export function sketchOf(text: string): string {
  const minHashes = new Uint32Array(HASH_COUNT).fill(0xffffffff);
  for (const group of hashTrigrams(text)) {
    for (let i = 0; i < HASH_COUNT; i++) {
      const hash = mixBits(group ^ Math.imul(i + 1, 0x9e3779b1));
      if (hash < (minHashes[i] ?? 0)) minHashes[i] = hash;
    }
  }
  return Array.from(minHashes, (hash) => (hash & 15).toString(16)).join("");
}

/** How similar the texts behind two sketches are. 0 if they are unrelated. */
export function resemblance(a: string, b: string): number {
  let equal = 0;
  for (let i = 0; i < HASH_COUNT; i++) if (a[i] === b[i]) equal++;
  // One value in sixteen is equal by chance.
  const share = (equal / HASH_COUNT - 1 / 16) / (15 / 16);
  return share < SIMILARITY_MIN ? 0 : share;
}

function hashTrigrams(text: string): ReadonlySet<number> {
  const half = LENGTH_MAX / 2;
  const excerpt = text.length <= LENGTH_MAX ? text : text.slice(0, half) + text.slice(-half);
  const plain = ` ${excerpt.toLowerCase().replace(/\s+/g, " ").trim()} `;
  const groups = new Set<number>();
  for (let i = 0; i + 2 < plain.length; i++) {
    groups.add(
      mixBits(
        plain.charCodeAt(i) ^
          Math.imul(plain.charCodeAt(i + 1), 0x10001) ^
          Math.imul(plain.charCodeAt(i + 2), 0x85ebca6b),
      ),
    );
  }
  return groups;
}

/** The finalizer of MurmurHash3. Every input bit affects every output bit. */
function mixBits(number: number): number {
  let hash = number ^ (number >>> 16);
  hash = Math.imul(hash, 0x85ebca6b);
  hash ^= hash >>> 13;
  hash = Math.imul(hash, 0xc2b2ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
