/**
 * Messages to the local storage threads, and their responses (async storage writes). This file
 * defines which messages must wait for which writes:
 *
 * - MsgStorageAppend contains the entries, hard state and snapshot to write. Its `responses` may be
 *   sent once these are durable: responses to other nodes, and a MsgStorageAppendResp to this one.
 * - MsgStorageApply contains committed entries to apply, and a MsgStorageApplyResp in `responses`.
 *
 * Each thread works in order, and the driver delivers its responses reliably and in order.
 */
import { createMessage } from "./message.ts";
import type { RaftState } from "./raft-state.ts";
import type { Entry, HardState, Message, Snapshot } from "./types.ts";
import { LOCAL_APPEND_THREAD, LOCAL_APPLY_THREAD } from "./types.ts";

/** Returns undefined if there is nothing to write and no message waits for earlier writes. */
export function storageAppendMessage(
  raft: RaftState,
  entries: readonly Entry[],
  hardState: HardState | undefined,
  snapshot: Snapshot | undefined,
): Message | undefined {
  const waiting = raft.messagesAfterAppend;
  if (
    entries.length === 0 &&
    hardState === undefined &&
    snapshot === undefined &&
    waiting.length === 0
  )
    return undefined;
  const response = storageAppendResponse(raft, snapshot);
  return createMessage("MsgStorageAppend", LOCAL_APPEND_THREAD, {
    from: raft.id,
    entries,
    // Without a hard state all three stay 0. Term 0 is never written.
    term: hardState?.term ?? 0,
    vote: hardState?.vote ?? 0,
    commit: hardState?.commit ?? 0,
    snapshot,
    responses: response === undefined ? waiting : [...waiting, response],
  });
}

/**
 * Tells the core that its log is durable. Its term is the term of the write. While entries are
 * unstable, it names the log's last entry even if this write contains none. An earlier write of the
 * same entries may have been confirmed in a term that is over, and its response ignored. Only a
 * response of the current term can confirm them. (ABA problem: one leader overwrote the entries,
 * and another one restored them.)
 */
export function storageAppendResponse(
  raft: RaftState,
  snapshot: Snapshot | undefined,
): Message | undefined {
  const unstable = raft.log.unstable.length > 0;
  if (!unstable && snapshot === undefined) return undefined;
  const last = unstable ? raft.log.lastEntryId() : { index: 0, term: 0 };
  return createMessage("MsgStorageAppendResp", raft.id, {
    from: LOCAL_APPEND_THREAD,
    term: raft.term,
    index: last.index,
    logTerm: last.term,
    snapshot,
  });
}

/** Committed entries no longer depend on a term, so neither message has one. */
export function storageApplyMessage(raft: RaftState, entries: readonly Entry[]): Message {
  return createMessage("MsgStorageApply", LOCAL_APPLY_THREAD, {
    from: raft.id,
    entries,
    responses: [storageApplyResponse(raft, entries)],
  });
}

export function storageApplyResponse(raft: RaftState, entries: readonly Entry[]): Message {
  return createMessage("MsgStorageApplyResp", raft.id, { from: LOCAL_APPLY_THREAD, entries });
}
