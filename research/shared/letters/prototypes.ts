/**
 * The prototypes of clusters below feature level 2: examples of what an agent is asked, as
 * int8[ROUTING_DIM] vectors. They are compared with a text's embedding. The frozen rules teach
 * them, and never change a vector in place.
 */

/** The nearest quarter of an agent's prototypes counts. */
const NEAREST_PARTS = 4;

/** Views bytes as signed integers, without copying. */
function signed(bytes: Uint8Array): Int8Array {
  return new Int8Array(bytes.buffer, bytes.byteOffset, bytes.length);
}

/** Uses the shorter length. Prototypes and texts of one team have the same length. */
function dot(a: Int8Array, b: Int8Array): number {
  const length = Math.min(a.length, b.length);
  // Exact in 32 bits for ROUTING_DIM = 1024 (2^7 · 2^7 · 2^10 = 2^24), and several times faster
  // than with doubles.
  let sum = 0;
  for (let i = 0; i < length; i++) sum = (sum + Math.imul(a[i]!, b[i]!)) | 0;
  return sum;
}

interface Measured {
  readonly signed: Int8Array;
  readonly square: number;
}

/**
 * Caches prototypes as numbers, with their squared norms. They are immutable, and each decision
 * needs those of the whole team.
 */
const measured = new WeakMap<Uint8Array, Measured>();

function measuredOf(prototype: Uint8Array): Measured {
  const known = measured.get(prototype);
  if (known !== undefined) return known;
  const numbers = signed(prototype);
  const found = { signed: numbers, square: dot(numbers, numbers) };
  measured.set(prototype, found);
  return found;
}

/**
 * The non-zero buckets of a text. A sentence sets about one in six, and only those are multiplied.
 */
interface Features {
  readonly used: Int32Array;
  readonly values: Int32Array;
  readonly square: number;
}

/** Cached, because a decision compares one text with many agents. Texts are immutable too. */
const features = new WeakMap<Uint8Array, Features>();

export function featuresOf(embedding: Uint8Array): Features {
  const known = features.get(embedding);
  if (known !== undefined) return known;
  const text = signed(embedding);
  const used = new Int32Array(text.length);
  let count = 0;
  for (let i = 0; i < text.length; i++) if (text[i] !== 0) used[count++] = i;
  const found = {
    used: used.slice(0, count),
    values: new Int32Array(count),
    square: dot(text, text),
  };
  for (let i = 0; i < count; i++) found.values[i] = text[used[i]!]!;
  features.set(embedding, found);
  return found;
}

/**
 * The similarity between a text and what an agent is asked: the mean cosine with the nearest
 * quarter of its prototypes, in [−1, 1]; 0 if it has none. A single nearest prototype may match by
 * chance: with it, .86 of the turns used for `router-settings.ts` were routed right, with the
 * quarter .90.
 */
export function bestAffinity(embedding: Uint8Array, prototypes: readonly Uint8Array[]): number {
  const { used, values, square: textSquare } = featuresOf(embedding);
  if (textSquare === 0 || prototypes.length === 0) return 0;
  const cosines = prototypes.map((bytes) => {
    const { signed: prototype, square } = measuredOf(bytes);
    // Integers below 2^31, see dot. If a prototype is shorter, its missing values count as 0.
    let product = 0;
    for (let i = 0; i < used.length; i++)
      product = (product + Math.imul(values[i]!, prototype[used[i]!]!)) | 0;
    return square === 0 ? 0 : product / Math.sqrt(textSquare * square);
  });
  return affinityOf(cosines);
}

/** Combines the cosines with an agent's prototypes to one affinity. */
export function affinityOf(cosines: number[]): number {
  if (cosines.length === 1) return cosines[0]!;
  const nearest = cosines.sort((a, b) => b - a).slice(0, Math.ceil(cosines.length / NEAREST_PARTS));
  return nearest.reduce((sum, cosine) => sum + cosine, 0) / nearest.length;
}

/** An agent's affinity to the previous turn, or 0 if there was none or it had no embedding. */
export function lastTurnAffinity(
  lastTurn: Uint8Array | undefined,
  prototypes: readonly Uint8Array[],
): number {
  return lastTurn === undefined ? 0 : bestAffinity(lastTurn, prototypes);
}
