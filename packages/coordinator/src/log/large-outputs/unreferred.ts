/**
 * Tracks chunks on this coordinator that the state does not refer to, and decides which are old
 * enough to remove.
 *
 * An upload is durable before its reference is proposed. A chunk without a reference may therefore
 * belong to an entry that is still on its way into the log.
 *
 * U1: A chunk is due for removal when both hold:
 * - Nobody has stored it for a whole grace period. Writers may use at most half of that period.
 * - This coordinator has been connected under one leader for SETTLED_MS (or the grace period, if
 *   shorter). By then every writer has had its answer or lost its step.
 *
 * A reconnect, an election or a suspended process restarts the second time but not the first.
 * Otherwise a cluster that changes its leader more than once per grace period would never remove
 * anything.
 */
/** Under one leader, a proposal is answered within seconds. */
const SETTLED_MS = 60_000;

export class Unreferred {
  private readonly since = new Map<string, number>();
  private readonly graceMs: number;
  private settledFromMs = 0;

  constructor(graceMs: number) {
    this.graceMs = graceMs;
  }

  get size(): number {
    return this.since.size;
  }

  /** The chunk was stored again. An entry may soon refer to it, so its age starts anew. */
  stored(hash: string, nowMs: number): void {
    this.since.set(hash, nowMs);
  }

  /** A sweep found the chunk without a reference. */
  found(hash: string, nowMs: number): void {
    if (!this.since.has(hash)) this.since.set(hash, nowMs);
  }

  /** The chunk has a reference now, or was removed. */
  forget(hash: string): void {
    this.since.delete(hash);
  }

  /** Restarts the settling time of U1. */
  startOver(nowMs: number): void {
    this.settledFromMs = nowMs;
  }

  isDue(hash: string, nowMs: number): boolean {
    const since = this.since.get(hash);
    if (since === undefined || nowMs - since < this.graceMs) return false;
    return nowMs - this.settledFromMs >= Math.min(this.graceMs, SETTLED_MS);
  }

  hashes(): readonly string[] {
    return [...this.since.keys()];
  }
}
