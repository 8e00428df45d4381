/**
 * Linearizable reads at the leader (ReadIndex and lease, thesis 6.4).
 *
 * Invariants: the leader returns no read index before it has committed an entry of its own term,
 * because its commit index may be behind what earlier leaders committed. In `safe` mode it returns
 * one only after a quorum has answered a later heartbeat.
 */
import { createMessage } from "./message.ts";
import type { RaftState } from "./raft-state.ts";
import { broadcastHeartbeat } from "./replication.ts";
import type { StepOutcome } from "./step-outcome.ts";
import { ACCEPTED, dropped } from "./step-outcome.ts";
import type { Message } from "./types.ts";
import { NONE } from "./types.ts";

/**
 * Most reads that wait for a quorum or for the first commit. A client without an answer asks again.
 */
export const PENDING_READS_MAX = 16_384;

/** Handles MsgReadIndex at the leader. */
export function handleReadIndex(raft: RaftState, message: Message): StepOutcome {
  if (raft.readsBeforeFirstCommit.length + raft.readOnly.unconfirmedCount >= PENDING_READS_MAX)
    return dropped("pendingReadsLimit");
  // Also needed in a cluster of one. Its commit index is not flushed separately, so after a restart
  // it may be behind what was acknowledged.
  if (raft.committedInCurrentTerm()) serveRead(raft, message);
  else raft.readsBeforeFirstCommit.push(message);
  return ACCEPTED;
}

/**
 * Call this when the commit index advances. The first commit of the term releases the reads that
 * waited for it.
 */
export function releaseReads(raft: RaftState): void {
  if (raft.readsBeforeFirstCommit.length === 0 || !raft.committedInCurrentTerm()) return;
  const waiting = raft.readsBeforeFirstCommit;
  raft.readsBeforeFirstCommit = [];
  for (const message of waiting) serveRead(raft, message);
}

/** A follower answered a heartbeat. This confirms the reads up to the position in its response. */
export function confirmReads(raft: RaftState, from: number, context: Uint8Array | undefined): void {
  if (raft.config.readOnly !== "safe" || context === undefined || context.length === 0) return;
  raft.readOnly.acknowledge(from, context);
  answerConfirmed(raft);
}

function serveRead(raft: RaftState, message: Message): void {
  if (raft.tracker.isSingleton() || raft.config.readOnly === "leaseBased") {
    answerRead(raft, message, raft.log.committed);
    return;
  }
  raft.readOnly.add(raft.log.committed, message);
  raft.readOnly.acknowledge(raft.id, raft.readOnly.heartbeatContext());
  broadcastHeartbeat(raft);
  // A joint configuration with the same single voter on both sides needs no other response, and
  // gets none.
  answerConfirmed(raft);
}

function answerConfirmed(raft: RaftState): void {
  for (const { request, index } of raft.readOnly.takeConfirmed(raft.tracker.membership))
    answerRead(raft, request, index);
}

function answerRead(raft: RaftState, request: Message, index: number): void {
  if (request.from === NONE || request.from === raft.id) {
    raft.readStates.push({ index, requestContext: request.entries[0]!.data });
    return;
  }
  raft.send("MsgReadIndexResp", request.from, { index, entries: request.entries });
}

/** Creates the read request of this node's own client. */
export function readIndexRequest(context: Uint8Array): Message {
  return createMessage("MsgReadIndex", NONE, {
    entries: [{ term: 0, index: 0, type: "EntryNormal", data: context }],
  });
}
