/**
 * The leader's commit rule (§5.4.2).
 *
 * Invariant: counting replicas commits only entries of the leader's own term. Earlier entries are
 * committed together with them, never alone, because a later leader could otherwise overwrite them
 * (figure 8). RaftLog.maybeCommit compares the terms.
 */
import type { RaftState } from "./raft-state.ts";
import { releaseReads } from "./reads.ts";
import { broadcastAppend } from "./replication.ts";

/**
 * Advances the commit index to what a quorum holds, and informs everyone. Returns false if it does
 * not change.
 */
export function advanceCommit(raft: RaftState): boolean {
  if (!raft.log.maybeCommit({ term: raft.term, index: raft.tracker.committedIndex() }))
    return false;
  releaseReads(raft);
  broadcastAppend(raft);
  return true;
}
