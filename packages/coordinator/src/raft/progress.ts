/**
 * What the leader knows about one member's log, and how it may send to that member.
 *
 * Invariants: match < next. When replicating, entries in (match, next) are in flight. In
 * StateSnapshot nothing is sent.
 */
import type { Inflights } from "./inflights.ts";

/**
 * `StateProbe`: one message per heartbeat interval until the log position is known.
 * `StateReplicate`: optimistic pipelining, limited by the inflight window. `StateSnapshot`: the
 * needed entries were compacted; paused until the snapshot is acknowledged or reported.
 */
export type ProgressState = "StateProbe" | "StateReplicate" | "StateSnapshot";

export class Progress {
  /** The highest index known to be durable on the member. Never decreases within a term. */
  match: number;
  /** The first index to send next. */
  next: number;
  /**
   * The highest commit index sent. When an acknowledgement arrives, it shows whether the member
   * needs a newer one.
   */
  #sentCommit = 0;
  state: ProgressState = "StateProbe";
  /** The index of the snapshot being sent, or 0. */
  pendingSnapshot = 0;
  /** Whether the member was heard from since the last quorum check. */
  recentActive = false;
  /** Whether sending is paused until an acknowledgement or a heartbeat response. */
  appendFlowPaused = false;
  readonly inflights: Inflights;
  isLearner: boolean;

  constructor(match: number, next: number, isLearner: boolean, inflights: Inflights) {
    this.match = match;
    this.next = next;
    this.isLearner = isLearner;
    this.inflights = inflights;
  }

  /**
   * Copies this for a configuration being computed. Both share the inflight window, because only
   * one of them remains in use.
   */
  clone(): Progress {
    const copy = new Progress(this.match, this.next, this.isLearner, this.inflights);
    copy.#sentCommit = this.#sentCommit;
    copy.state = this.state;
    copy.pendingSnapshot = this.pendingSnapshot;
    copy.recentActive = this.recentActive;
    copy.appendFlowPaused = this.appendFlowPaused;
    return copy;
  }

  becomeProbe(): void {
    // After a snapshot, the member may already be past it, so probing starts after the higher of
    // the two.
    const next =
      this.state === "StateSnapshot"
        ? Math.max(this.match, this.pendingSnapshot) + 1
        : this.match + 1;
    this.#resetState("StateProbe");
    this.next = next;
    this.#lowerSentCommit();
  }

  becomeReplicate(): void {
    this.#resetState("StateReplicate");
    this.next = this.match + 1;
  }

  becomeSnapshot(index: number): void {
    this.#resetState("StateSnapshot");
    this.pendingSnapshot = index;
    this.next = index + 1;
    this.#sentCommit = index;
  }

  /** Records that a MsgApp with `count` entries of `sizeBytes` payload is being sent. */
  sentEntries(count: number, sizeBytes: number): void {
    if (this.state === "StateSnapshot")
      throw new Error("append sent to a member that waits for a snapshot");
    if (this.state === "StateProbe") {
      // One probe at a time. An empty one is cheap and does not count.
      if (count > 0) this.appendFlowPaused = true;
      return;
    }
    if (count > 0) {
      this.next += count;
      this.inflights.add(this.next - 1, sizeBytes);
    }
    this.appendFlowPaused = this.inflights.full;
  }

  sentCommitIndex(commit: number): void {
    this.#sentCommit = commit;
  }

  /**
   * Whether sending `commit` could advance the member's commit index. For that, it must have
   * entries after the last commit index sent.
   */
  canBumpCommit(commit: number): boolean {
    return commit > this.#sentCommit && this.#sentCommit < this.next - 1;
  }

  /** Records an acknowledgement up to `index`. Returns false if it contains nothing new. */
  maybeUpdate(index: number): boolean {
    if (index <= this.match) return false;
    this.match = index;
    this.next = Math.max(this.next, index + 1);
    this.appendFlowPaused = false;
    return true;
  }

  /**
   * Handles a rejection of the append at `rejected`, with the member's hint where its log may
   * match. Returns false if the rejection is stale. Rejections may be reordered or repeated, and
   * must never move `next` to `match` or below.
   */
  maybeDecrementTo(rejected: number, matchHint: number): boolean {
    if (this.state === "StateReplicate") {
      if (rejected <= this.match) return false;
      this.next = this.match + 1;
      this.#lowerSentCommit();
      return true;
    }
    // Probing sends one message at a time, so only the rejection of exactly that message is
    // current.
    if (this.next - 1 !== rejected) return false;
    this.next = Math.max(Math.min(rejected, matchHint + 1), this.match + 1);
    this.#lowerSentCommit();
    this.appendFlowPaused = false;
    return true;
  }

  get paused(): boolean {
    return this.state === "StateSnapshot" || this.appendFlowPaused;
  }

  toString(): string {
    let text = `${this.state} match=${this.match} next=${this.next}`;
    if (this.isLearner) text += " learner";
    if (this.paused) text += " paused";
    if (this.pendingSnapshot > 0) text += ` pendingSnap=${this.pendingSnapshot}`;
    if (!this.recentActive) text += " inactive";
    if (this.inflights.count > 0)
      text += ` inflight=${this.inflights.count}${this.inflights.full ? "[full]" : ""}`;
    return text;
  }

  #resetState(state: ProgressState): void {
    this.appendFlowPaused = false;
    this.pendingSnapshot = 0;
    this.state = state;
    this.inflights.reset();
  }

  #lowerSentCommit(): void {
    this.#sentCommit = Math.min(this.#sentCommit, this.next - 1);
  }
}
