/**
 * A small seeded random generator (mulberry32), which gives the same goals and sentences on every
 * machine. Integers only; not for secrets. A stream is identified by its seed and parts (dialogue,
 * turn), so the draws of one turn don't affect the next.
 */
export interface Random {
  /** An integer in [0, bound). */
  below(bound: number): number;
  pick<T>(choices: readonly T[]): T;
  chance(percent: number): boolean;
  shuffled<T>(items: readonly T[]): readonly T[];
}

/** FNV-1a over the seed and the parts. */
function stateOf(seed: number, parts: readonly (string | number)[]): number {
  let hash = 0x811c9dc5;
  for (const part of [seed, ...parts]) {
    for (const letter of `${part}/`)
      hash = Math.imul(hash ^ letter.charCodeAt(0), 0x01000193) >>> 0;
  }
  return hash;
}

export function seededRandom(seed: number, ...parts: readonly (string | number)[]): Random {
  let state = stateOf(seed, parts);
  const below = (bound: number): number => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) % bound;
  };
  const pick = <T>(choices: readonly T[]): T => {
    if (choices.length === 0) throw new RangeError("nothing to pick from");
    return choices[below(choices.length)] as T;
  };
  const shuffled = <T>(items: readonly T[]): readonly T[] => {
    const rest = [...items];
    const order: T[] = [];
    while (rest.length > 0) order.push(...rest.splice(below(rest.length), 1));
    return order;
  };
  return { below, pick, chance: (percent) => below(100) < percent, shuffled };
}
