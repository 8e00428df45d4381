/**
 * Finds the agents whose prototypes are nearest to a text. Uses an index from features to the
 * prototypes that have them. A sentence sets few features and shares even fewer with any prototype,
 * so comparing it with all of them would mostly multiply zeros. The result is the same as with
 * `bestAffinity` (prototypes.ts).
 */
import { affinityOf, featuresOf } from "./prototypes.ts";

interface Entry {
  readonly prototypes: readonly Uint8Array[];
  /** The slot of its first prototype. The others follow. */
  readonly slot: number;
}

/**
 * A posting packs a prototype's slot and its value at the feature into one small integer. The
 * lowest eight bits hold the value, −127 … 127.
 */
const VALUE_BITS = 8;
const VALUE_MASK = 255;
const ZERO = 128;
/** The index is not rebuilt until this many prototypes were removed. */
const REMOVED_MIN = 256;

export class TextIndex {
  private readonly agents = new Map<string, Entry>();
  private postings: number[][] = [];
  private norms: number[] = [];
  private removed = 0;

  get size(): number {
    return this.agents.size;
  }

  /** The number of slots in use, including those of removed prototypes. */
  get slots(): number {
    return this.norms.length;
  }

  has(agent: string): boolean {
    return this.agents.has(agent);
  }

  prototypesOf(agent: string): readonly Uint8Array[] {
    return this.agents.get(agent)?.prototypes ?? [];
  }

  names(): Iterable<string> {
    return this.agents.keys();
  }

  /** Replaces the agent's prototypes. An agent without prototypes is removed from the index. */
  set(agent: string, prototypes: readonly Uint8Array[]): void {
    const before = this.agents.get(agent);
    if (before?.prototypes === prototypes) return;
    this.removed += before?.prototypes.length ?? 0;
    if (prototypes.length === 0) this.agents.delete(agent);
    else this.agents.set(agent, this.add(prototypes));
    if (this.removed < REMOVED_MIN || this.removed < this.norms.length / 2) return;
    this.forget();
    for (const [name, entry] of this.agents) this.agents.set(name, this.add(entry.prototypes));
  }

  private forget(): void {
    this.postings = [];
    this.norms = [];
    this.removed = 0;
  }

  private add(prototypes: readonly Uint8Array[]): Entry {
    const slot = this.norms.length;
    for (const [i, prototype] of prototypes.entries()) {
      const { used, values, square } = featuresOf(prototype);
      for (const [n, feature] of used.entries()) {
        const posting = ((slot + i) << VALUE_BITS) | (values[n]! + ZERO);
        const known = this.postings[feature];
        if (known === undefined) this.postings[feature] = [posting];
        else known.push(posting);
      }
      this.norms.push(Math.sqrt(square));
    }
    return { prototypes, slot };
  }

  /** The `most` agents nearest to the text, nearest first. On a tie, the one added first. */
  nearest(embedding: Uint8Array, most: number): readonly string[] {
    const { used, values, square } = featuresOf(embedding);
    // Integers below 2^31: see dot in prototypes.ts.
    const products = new Int32Array(this.norms.length);
    for (let n = 0; n < used.length; n++) {
      const value = values[n]!;
      const postings = this.postings[used[n]!] ?? [];
      for (let i = 0; i < postings.length; i++) {
        const posting = postings[i]!;
        products[posting >> VALUE_BITS]! += Math.imul(value, (posting & VALUE_MASK) - ZERO);
      }
    }
    const norm = Math.sqrt(square);
    const nearest: { readonly agent: string; readonly affinity: number }[] = [];
    for (const [agent, { prototypes, slot }] of this.agents) {
      const affinity = affinityOf(
        prototypes.map((_, i) =>
          products[slot + i] === 0 ? 0 : products[slot + i]! / (norm * this.norms[slot + i]!),
        ),
      );
      if (nearest.length === most && affinity <= nearest[most - 1]!.affinity) continue;
      let place = nearest.length;
      while (place > 0 && nearest[place - 1]!.affinity < affinity) place--;
      nearest.splice(place, 0, { agent, affinity });
      if (nearest.length > most) nearest.pop();
    }
    return nearest.map(({ agent }) => agent);
  }
}
