/**
 * A tree of counters: agent, then tenant (`space`), then user. Fair queuing uses it to see how many
 * steps or tasks each of them has at an agent, and serves the one with the fewest first.
 */
import type { QueueKey } from "./fair-queue.ts";

export class QueueKeyCounts {
  count = 0;
  private parts: Map<string, QueueKeyCounts> | undefined;

  add(agent: string, { space, user }: QueueKey, by: 1 | -1): void {
    this.addAlong([agent, space, user], 0, by);
  }

  /**
   * The counts of an agent, of one of its tenants, or of a user there:
   * `of(agent).of(space).of(user)`.
   */
  of(name: string): QueueKeyCounts {
    return this.parts?.get(name) ?? NONE;
  }

  /** How many children of this node have a count, apart from the one with this name. */
  countOthers(name: string): number {
    return (this.parts?.size ?? 0) - (this.parts?.has(name) === true ? 1 : 0);
  }

  clear(): void {
    this.count = 0;
    this.parts = undefined;
  }

  private addAlong(path: readonly string[], depth: number, by: number): void {
    this.count += by;
    const name = path[depth];
    if (name === undefined) return;
    this.parts ??= new Map();
    const part = this.parts.get(name) ?? new QueueKeyCounts();
    part.addAlong(path, depth + 1, by);
    if (part.count > 0) this.parts.set(name, part);
    else this.parts.delete(name);
  }
}

const NONE: QueueKeyCounts = new QueueKeyCounts();
