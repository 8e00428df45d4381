/**
 * Sends entries, snapshots and heartbeats from the leader (§5.3). The responses are handled in
 * step-leader.ts.
 *
 * Invariants: a heartbeat never contains a commit index beyond what its receiver is known to have.
 * Messages go out in ascending id order.
 */
import { payloadBytes } from "./entry-size.ts";
import type { Progress } from "./progress.ts";
import { invariant } from "./raft-invariant-error.ts";
import { hex } from "./raft-logger.ts";
import type { RaftState } from "./raft-state.ts";
import type { Snapshot } from "./types.ts";
import { RaftStorageError } from "./types.ts";

/** Sends the entries that `to` lacks, or an empty append with the commit index. */
export function sendAppend(raft: RaftState, to: number): void {
  maybeSendAppend(raft, to, true);
}

/** Returns false if nothing was sent, because sending is paused or there is nothing to send. */
export function maybeSendAppend(raft: RaftState, to: number, sendIfEmpty: boolean): boolean {
  const { log } = raft;
  const progress = raft.tracker.get(to)!;
  if (progress.paused) return false;
  const previousIndex = progress.next - 1;
  const previousTerm = log.term(previousIndex);
  if (previousTerm === undefined) return maybeSendSnapshot(raft, to, progress);
  // If the window is full, sending is paused already, except for an empty append after a rejected
  // or lost one.
  const canSendEntries = progress.state !== "StateReplicate" || !progress.inflights.full;
  const result = canSendEntries
    ? log.entriesFrom(progress.next, raft.config.maxSizePerMessageBytes)
    : undefined;
  const entries = result?.kind === "entries" ? result.entries : [];
  if (entries.length === 0 && !sendIfEmpty) return false;
  if (result?.kind === "compacted") return maybeSendSnapshot(raft, to, progress);
  raft.send("MsgApp", to, {
    index: previousIndex,
    logTerm: previousTerm,
    entries,
    commit: log.committed,
  });
  progress.sentEntries(entries.length, payloadBytes(entries));
  progress.sentCommitIndex(log.committed);
  return true;
}

/** Sends to all members even without entries, because the commit index may have changed. */
export function broadcastAppend(raft: RaftState): void {
  for (const id of raft.tracker.ids) {
    if (id !== raft.id) maybeSendAppend(raft, id, true);
  }
}

/** Sends to all members that lack entries. */
export function broadcastMissingEntries(raft: RaftState): void {
  for (const id of raft.tracker.ids) {
    if (id !== raft.id) maybeSendAppend(raft, id, false);
  }
}

/** Sends a round of heartbeats, which also confirms the waiting reads. */
export function broadcastHeartbeat(raft: RaftState): void {
  const context = raft.readOnly.heartbeatContext();
  for (const id of raft.tracker.ids) {
    if (id === raft.id) continue;
    const progress = raft.tracker.get(id)!;
    // The receiver may lack entries up to our commit index. It would then treat a wrong log as
    // committed.
    const commit = Math.min(progress.match, raft.log.committed);
    raft.send("MsgHeartbeat", id, { commit, context });
    progress.sentCommitIndex(commit);
  }
}

function maybeSendSnapshot(raft: RaftState, to: number, progress: Progress): boolean {
  if (!progress.recentActive) {
    raft.logger?.debug(`ignore sending snapshot to ${hex(to)} since it is not recently active`);
    return false;
  }
  const snapshot = availableSnapshot(raft);
  if (snapshot === undefined) {
    raft.logger?.debug(
      `${hex(raft.id)} failed to send snapshot to ${hex(to)} because snapshot is temporarily unavailable`,
    );
    return false;
  }
  invariant(snapshot.index !== 0, () => "need non-empty snapshot");
  raft.logger?.debug(
    `${hex(raft.id)} [firstindex: ${raft.log.firstIndex()}, commit: ${raft.log.committed}] sent ` +
      `snapshot[index: ${snapshot.index}, term: ${snapshot.term}] to ${hex(to)} [${progress}]`,
  );
  progress.becomeSnapshot(snapshot.index);
  raft.logger?.debug(
    `${hex(raft.id)} paused sending replication messages to ${hex(to)} [${progress}]`,
  );
  raft.send("MsgSnap", to, { snapshot });
  return true;
}

/** Storage may need time to create a snapshot. The next heartbeat response tries again. */
function availableSnapshot(raft: RaftState): Snapshot | undefined {
  try {
    return raft.log.snapshot();
  } catch (error) {
    if (error instanceof RaftStorageError && error.reason === "snapshotTemporarilyUnavailable")
      return undefined;
    throw error;
  }
}
