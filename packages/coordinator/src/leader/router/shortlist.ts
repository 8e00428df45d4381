/**
 * Limits the agents that a decision examines if more could take a step than there is time for. The
 * shortlist contains those that did best lately and the next few in rotation. A decision therefore
 * costs the same with a hundred agents and with ten thousand, and every agent is examined again
 * before long. Kept in the memory of one coordinator; a new leader starts from what the team
 * declares.
 *
 * - If there are at most LOOKED_AT_MAX agents, all are examined.
 * - The best agents of one decision are examined again by the next.
 * - Agents with room are examined in rotation. Full ones are skipped, at most PASSED_MAX at a time.
 */

/** The best ones and those in rotation together. An ensemble has at most 32 members. */
export const LOOKED_AT_MAX = 128;
const BEST_KEPT: number = LOOKED_AT_MAX / 2;
/** Checking whether an agent has room costs a tenth of scoring it. */
const PASSED_MAX = 1_024;

interface Rotation {
  readonly next: number;
  readonly best: readonly string[];
}

export interface ShortlistSelection {
  readonly names: readonly string[];
  /** Where the rotation continues. */
  readonly next: number;
}

export class Shortlist {
  /** Keyed by the list itself, so an entry disappears together with its team. */
  private readonly rotations = new WeakMap<readonly string[], Rotation>();

  /**
   * @param able the agents that could take the step, most promising first. The rotation belongs to
   *   this array object.
   * @param incumbent always examined.
   */
  selectAgents(
    able: readonly string[],
    incumbent: string | null,
    hasRoom: (agent: string) => boolean,
  ): ShortlistSelection {
    if (able.length <= LOOKED_AT_MAX) return { names: able, next: 0 };
    const { best, next } = this.getRotation(able);
    const names = new Set(incumbent === null ? best : [...best, incumbent]);
    let at = next;
    for (
      let passed = 0;
      names.size < LOOKED_AT_MAX && passed < Math.min(PASSED_MAX, able.length);
      passed++
    ) {
      const name = able[at]!;
      at = (at + 1) % able.length;
      if (hasRoom(name)) names.add(name);
    }
    return { names: [...names], next: at };
  }

  /** Remembers a decision's best agents for the next shortlist, and advances the rotation. */
  recordDecision(
    able: readonly string[],
    { next }: ShortlistSelection,
    shown: readonly string[],
  ): void {
    if (able.length <= LOOKED_AT_MAX) return;
    const best = new Set([...shown, ...this.getRotation(able).best]);
    this.rotations.set(able, { next, best: [...best].slice(0, BEST_KEPT) });
  }

  private getRotation(able: readonly string[]): Rotation {
    return this.rotations.get(able) ?? { next: BEST_KEPT, best: able.slice(0, BEST_KEPT) };
  }
}
