/**
 * Records what a node has promised to others, from the messages on the network: acknowledged log
 * positions, votes, and entries handed to its state machine as durable. After a crash, its disk
 * must contain all of this. This checks "persist before send" from outside.
 */

import type { LogBatch } from "../../src/log/driver/ports.ts";
import type { HardState, Message } from "../../src/raft/types.ts";
import type { Invariants, JudgedLog } from "./invariants.ts";

export class Promises {
  readonly #node: number;
  readonly #invariants: Invariants;
  #index = 0;
  #indexTerm = 0;
  #term = 0;
  /** The vote in `#term` that another node relies on, or 0. */
  #vote = 0;

  constructor(node: number, invariants: Invariants) {
    this.#node = node;
    this.#invariants = invariants;
  }

  sent(message: Message, log: JudgedLog): void {
    switch (message.type) {
      case "MsgAppResp":
        this.#inTerm(message.term, 0);
        if (!message.reject) this.durableUpTo(message.index, log);
        return;
      case "MsgVoteResp":
        if (!message.reject) this.#inTerm(message.term, message.to);
        return;
      case "MsgVote":
      case "MsgApp":
      case "MsgHeartbeat":
        // A node that requests votes or leads in a term has voted for itself, and must not vote for
        // another one after a crash.
        this.#inTerm(message.term, this.#node);
        return;
      default:
        return;
    }
  }

  durableUpTo(index: number, log: JudgedLog): void {
    if (index <= this.#index || index > log.lastIndex()) return;
    this.#index = index;
    this.#indexTerm = log.term(index);
  }

  /**
   * A conflicting append cancels the promises for the entries that it replaces. The new leader has
   * not relied on them.
   */
  appending(batch: LogBatch, log: JudgedLog): void {
    const first = batch.entries[0];
    if (first === undefined || first.index > this.#index) return;
    this.#index = first.index - 1;
    this.#indexTerm = this.#index === 0 ? 0 : log.term(this.#index);
  }

  assertKept(hardState: HardState, log: JudgedLog): void {
    const found =
      this.#index === 0 ? 0 : this.#index <= log.lastIndex() ? log.term(this.#index) : undefined;
    if (found !== this.#indexTerm) {
      const detail = `had acknowledged its log up to ${this.#index} (term ${this.#indexTerm}), but came back with ${found ?? "less"}`;
      this.#invariants.breach("persistBeforeSend", `node ${this.#node} ${detail}`);
    }
    const voteLost =
      hardState.term === this.#term && this.#vote !== 0 && hardState.vote !== this.#vote;
    if (hardState.term < this.#term || voteLost) {
      const detail = `had spoken in term ${this.#term} with a vote for ${this.#vote}, but came back in term ${hardState.term} with ${hardState.vote}`;
      this.#invariants.breach("persistBeforeSend", `node ${this.#node} ${detail}`);
    }
  }

  #inTerm(term: number, vote: number): void {
    if (term < this.#term) return;
    if (term > this.#term) {
      this.#term = term;
      this.#vote = vote;
    } else if (vote !== 0) {
      if (this.#vote !== 0 && this.#vote !== vote) {
        this.#invariants.breach(
          "electionSafety",
          `node ${this.#node} gave its vote in term ${term} to ${this.#vote} and to ${vote}`,
        );
      }
      this.#vote = vote;
    }
  }
}
