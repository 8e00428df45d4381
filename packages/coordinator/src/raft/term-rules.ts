/**
 * Checks a message's term before its content (§5.1). A higher term is adopted; a message of a lower
 * term is answered or ignored. These rules apply in every role.
 */
import { snapshotStable } from "./applied.ts";
import { sameBytes, TRANSFER_CONTEXT } from "./campaign-context.ts";
import { hex } from "./raft-logger.ts";
import type { RaftState } from "./raft-state.ts";
import type { Message } from "./types.ts";
import { NONE } from "./types.ts";

/** Handles a message of a higher term. Returns false if it must not be processed further. */
export function adoptHigherTerm(raft: RaftState, message: Message): boolean {
  if (
    (message.type === "MsgVote" || message.type === "MsgPreVote") &&
    refusedByLease(raft, message)
  )
    return false;
  // A pre-vote asks about a term that nobody is in yet. If it is granted, the response has that
  // term too.
  if (message.type === "MsgPreVote" || (message.type === "MsgPreVoteResp" && !message.reject))
    return true;
  raft.logger?.info(
    `${hex(raft.id)} [term: ${raft.term}] received a ${message.type} message with higher term from ${hex(message.from)} [term: ${message.term}]`,
  );
  const fromLeader =
    message.type === "MsgApp" || message.type === "MsgHeartbeat" || message.type === "MsgSnap";
  raft.becomeFollower(message.term, fromLeader ? message.from : NONE);
  return true;
}

/** Handles a message of a lower term. It needs no further processing. */
export function answerLowerTerm(raft: RaftState, message: Message): void {
  const { config, logger, term } = raft;
  if (
    (config.checkQuorum || config.preVote) &&
    (message.type === "MsgHeartbeat" || message.type === "MsgApp")
  ) {
    // A leader that was cut off in an old term ignores our vote requests while we are in its lease,
    // and we ignore its messages. Without this response, which contains our term, neither would
    // ever change. With both options off, our own campaign makes it step down.
    raft.send("MsgAppResp", message.from, {});
  } else if (message.type === "MsgPreVote") {
    // Without an answer, two nodes of different terms could both wait forever while pre-vote is not
    // on everywhere yet.
    const last = raft.log.lastEntryId();
    logger?.info(
      `${hex(raft.id)} [logterm: ${last.term}, index: ${last.index}, vote: ${hex(raft.vote)}] rejected ${message.type} from ` +
        `${hex(message.from)} [logterm: ${message.logTerm}, index: ${message.index}] at term ${term}`,
    );
    raft.send("MsgPreVoteResp", message.from, { term, reject: true });
  } else if (message.type === "MsgStorageAppendResp") {
    // The entries may have been overwritten since, by a leader whose write is not finished. So only
    // writes of this term count. A snapshot contains committed state and can't be overwritten, so
    // it counts in any term.
    if (message.index !== 0) {
      logger?.info(
        `${hex(raft.id)} [term: ${term}] ignored entry appends from a ${message.type} message with lower term [term: ${message.term}]`,
      );
    }
    if (message.snapshot !== undefined) snapshotStable(raft, message.snapshot);
  } else {
    logger?.info(
      `${hex(raft.id)} [term: ${term}] ignored a ${message.type} message with lower term from ${hex(message.from)} [term: ${message.term}]`,
    );
  }
}

/**
 * A node ignores vote requests within an election timeout after its leader's last message (§6,
 * thesis 4.2.3), unless the leader asked for the election.
 */
function refusedByLease(raft: RaftState, message: Message): boolean {
  const { electionTick, checkQuorum } = raft.config;
  const inLease = checkQuorum && raft.lead !== NONE && raft.electionElapsed < electionTick;
  if (!inLease || sameBytes(message.context, TRANSFER_CONTEXT)) return false;
  const last = raft.log.lastEntryId();
  raft.logger?.info(
    `${hex(raft.id)} [logterm: ${last.term}, index: ${last.index}, vote: ${hex(raft.vote)}] ignored ${message.type} from ` +
      `${hex(message.from)} [logterm: ${message.logTerm}, index: ${message.index}] at term ${raft.term}: lease is not expired ` +
      `(remaining ticks: ${electionTick - raft.electionElapsed})`,
  );
  return true;
}
