/**
 * The interface of the Raft core: method calls as inputs, Ready values as outputs. Single-threaded
 * and synchronous. A driver provides the clock, the disk and the network.
 *
 * Without async storage writes, the driver handles one Ready at a time, in the order described at
 * its type, and then calls advance(). With async storage writes, it may call ready() at any time.
 * It sends `messages`, passes those for LOCAL_APPEND_THREAD and LOCAL_APPLY_THREAD to its two
 * threads, and delivers their `responses` when they are done (those to this node by step()).
 *
 * Invariant: nothing is handed out twice. Every entry, message, state and committed entry is in
 * exactly one Ready.
 */
import type { ConfChange } from "./conf-change.ts";
import { asConfChangeV2 } from "./conf-change.ts";
import { encodeConfChange } from "./conf-change-codec.ts";
import { campaignTypeFor, startElection } from "./elections.ts";
import { encodedBytes } from "./entry-size.ts";
import {
  storageAppendMessage,
  storageAppendResponse,
  storageApplyMessage,
  storageApplyResponse,
} from "./local-storage-messages.ts";
import {
  createMessage,
  hasSoundNumbers,
  isLocalMessageType,
  isLocalTarget,
  isResponseMessageType,
} from "./message.ts";
import { Raft } from "./raft.ts";
import type { RaftConfig } from "./raft-config.ts";
import { resolveRaftConfig } from "./raft-config.ts";
import { invariant } from "./raft-invariant-error.ts";
import type { EntryId } from "./raft-log.ts";
import type { RaftStatus } from "./raft-status.ts";
import { raftStatus } from "./raft-status.ts";
import { readIndexRequest } from "./reads.ts";
import type { StepOutcome } from "./step-outcome.ts";
import type { ConfState, Entry, HardState, Message, Ready, Role, SoftState } from "./types.ts";
import { NONE } from "./types.ts";

export type { RaftConfig } from "./raft-config.ts";
export type { StepOutcome } from "./step-outcome.ts";

export class RawNode {
  readonly #raft: Raft;
  readonly #asyncStorageWrites: boolean;
  #previousSoftState: SoftState;
  #previousHardState: HardState;
  /**
   * Storage responses to step on advance(). Without async storage writes, the caller takes the role
   * of the storage thread.
   */
  #stepsOnAdvance: Message[] = [];
  #awaitsAdvance = false;

  /**
   * Throws RaftConfigError if the options are invalid, and RaftInvariantError if the storage is
   * inconsistent.
   */
  constructor(config: RaftConfig) {
    const resolved = resolveRaftConfig(config);
    this.#asyncStorageWrites = resolved.asyncStorageWrites;
    this.#raft = new Raft(resolved);
    this.#previousSoftState = this.#softState();
    this.#previousHardState = this.#hardState();
  }

  get id(): number {
    return this.#raft.id;
  }

  get role(): Role {
    return this.#raft.role;
  }

  get leader(): number {
    return this.#raft.lead;
  }

  /** Of a follower: the ticks since its leader's last message. */
  get electionElapsed(): number {
    return this.#raft.electionElapsed;
  }

  get term(): number {
    return this.#raft.term;
  }

  /** The leader of this term if known, or NONE. */
  get lead(): number {
    return this.#raft.lead;
  }

  get lastIndex(): number {
    return this.#raft.log.lastIndex();
  }

  /** The highest index known to be committed. */
  get committedIndex(): number {
    return this.#raft.log.committed;
  }

  /** Whether the log contains this entry, on disk or not yet. */
  hasEntry(id: EntryId): boolean {
    return this.#raft.log.matchTerm(id);
  }

  /** One tick has passed. */
  tick(): void {
    this.#raft.tick();
  }

  /** Handles a message from another node or from a local storage thread. */
  step(message: Message): StepOutcome {
    const fromLocalThread = isLocalTarget(message.from);
    if (!hasSoundNumbers(message)) return { kind: "refused", reason: "malformed" };
    if (isLocalMessageType(message.type) && !fromLocalThread)
      return { kind: "refused", reason: "localMessage" };
    if (
      isResponseMessageType(message.type) &&
      !fromLocalThread &&
      this.#raft.tracker.get(message.from) === undefined
    ) {
      return { kind: "refused", reason: "unknownPeer" };
    }
    return this.#raft.step(message);
  }

  /**
   * Proposes one command. See StepOutcome: a proposal is never dropped silently here, but may be
   * lost on the way to the leader.
   */
  propose(data: Uint8Array): StepOutcome {
    return this.proposeBatch([data]);
  }

  /**
   * Proposes several commands with one append per follower instead of one per command. They are
   * accepted or dropped together.
   */
  proposeBatch(commands: readonly Uint8Array[]): StepOutcome {
    const entries = commands.map(
      (data): Entry => ({ term: 0, index: 0, type: "EntryNormal", data }),
    );
    return this.#raft.step(createMessage("MsgProp", NONE, { from: this.#raft.id, entries }));
  }

  proposeConfChange(change: ConfChange): StepOutcome {
    const { type, data } = encodeConfChange(change);
    return this.#raft.step(
      createMessage("MsgProp", NONE, { entries: [{ term: 0, index: 0, type, data }] }),
    );
  }

  /**
   * Activates a committed conf change. Must be called when its entry is applied, before the entry
   * is reported as applied. Store the result with the applied state. Throws ConfChangeError and
   * changes nothing if the change does not fit.
   */
  applyConfChange(change: ConfChange): ConfState {
    return this.#raft.applyConfChange(asConfChangeV2(change));
  }

  /**
   * Requests a read index. The answer is a ReadState with the same context. If the leadership
   * changes, there may be no answer.
   */
  readIndex(requestContext: Uint8Array): StepOutcome {
    return this.#raft.step(readIndexRequest(requestContext));
  }

  /** Starts an election now. */
  campaign(): void {
    startElection(this.#raft, campaignTypeFor(this.#raft));
  }

  /** Asks the leader to hand leadership to `to`. */
  transferLeader(to: number): StepOutcome {
    return this.#raft.step(createMessage("MsgTransferLeader", NONE, { from: to }));
  }

  /**
   * Tells the node that the application knows the leader is gone. It is then ready to vote for
   * another one immediately.
   */
  forgetLeader(): StepOutcome {
    return this.#raft.step(createMessage("MsgForgetLeader", NONE, {}));
  }

  /** Reports that the transport could not deliver to `id`. */
  reportUnreachable(id: number): void {
    this.#raft.step(createMessage("MsgUnreachable", NONE, { from: id }));
  }

  /**
   * Reports whether the snapshot for `id` was delivered. Must be called, because replication to
   * `id` is paused until then.
   */
  reportSnapshot(id: number, status: "finished" | "failed"): void {
    this.#raft.step(
      createMessage("MsgSnapStatus", NONE, { from: id, reject: status === "failed" }),
    );
  }

  hasReady(): boolean {
    const raft = this.#raft;
    return (
      raft.messages.length > 0 ||
      raft.messagesAfterAppend.length > 0 ||
      raft.log.unstable.hasNextEntries ||
      raft.readStates.length > 0 ||
      raft.log.unstable.nextSnapshot !== undefined ||
      raft.log.hasNextCommittedEntries(!this.#asyncStorageWrites) ||
      this.#softStateChanged() ||
      this.#hardStateChanged()
    );
  }

  /** Everything to do since the last call. */
  ready(): Ready {
    invariant(!this.#awaitsAdvance, () => "two accepted Ready structs without call to Advance");
    const raft = this.#raft;
    const allowUnstable = !this.#asyncStorageWrites;
    const entries = raft.log.unstable.nextEntries();
    const committedEntries = raft.log.nextCommittedEntries(allowUnstable);
    const snapshot = raft.log.unstable.nextSnapshot;
    const softState = this.#softStateChanged() ? this.#softState() : undefined;
    const hardState = this.#hardStateChanged() ? this.#hardState() : undefined;
    const mustSync =
      entries.length > 0 ||
      raft.vote !== this.#previousHardState.vote ||
      raft.term !== this.#previousHardState.term;
    const { messages, readStates } = raft;
    if (this.#asyncStorageWrites) {
      const append = storageAppendMessage(raft, entries, hardState, snapshot);
      if (append !== undefined) messages.push(append);
      if (committedEntries.length > 0) messages.push(storageApplyMessage(raft, committedEntries));
    } else {
      this.#splitMessagesAfterAppend(messages);
      const response = storageAppendResponse(raft, snapshot);
      if (response !== undefined) this.#stepsOnAdvance.push(response);
      if (committedEntries.length > 0)
        this.#stepsOnAdvance.push(storageApplyResponse(raft, committedEntries));
      this.#awaitsAdvance = true;
    }
    this.#accept(softState, hardState, committedEntries, allowUnstable);
    return {
      ...(softState !== undefined && { softState }),
      ...(hardState !== undefined && { hardState }),
      readStates,
      entries,
      ...(snapshot !== undefined && { snapshot }),
      committedEntries,
      messages,
      mustSync,
    };
  }

  /**
   * Call this when the last Ready was written, sent and applied. Only without async storage writes.
   */
  advance(): void {
    invariant(
      !this.#asyncStorageWrites,
      () => "Advance must not be called when using AsyncStorageWrites",
    );
    const steps = this.#stepsOnAdvance;
    this.#stepsOnAdvance = [];
    this.#awaitsAdvance = false;
    for (const message of steps) this.#raft.step(message);
  }

  status(): RaftStatus {
    return raftStatus(this.#raft);
  }

  /**
   * Fixes the election timeout until the next change of role or term. For tests that need exact
   * ticks.
   */
  setRandomizedElectionTimeout(ticks: number): void {
    this.#raft.randomizedElectionTimeout = ticks;
  }

  /**
   * Responses to other nodes are part of this Ready, because the caller writes before it sends. The
   * response to this node is stepped on advance().
   */
  #splitMessagesAfterAppend(messages: Message[]): void {
    for (const message of this.#raft.messagesAfterAppend) {
      if (message.to === this.#raft.id) this.#stepsOnAdvance.push(message);
      else messages.push(message);
    }
  }

  #accept(
    softState: SoftState | undefined,
    hardState: HardState | undefined,
    committedEntries: readonly Entry[],
    allowUnstable: boolean,
  ): void {
    const raft = this.#raft;
    if (softState !== undefined) this.#previousSoftState = softState;
    if (hardState !== undefined) this.#previousHardState = hardState;
    raft.readStates = [];
    raft.messages = [];
    raft.messagesAfterAppend = [];
    raft.log.unstable.acceptInProgress();
    const last = committedEntries.at(-1);
    if (last !== undefined)
      raft.log.acceptApplying(last.index, encodedBytes(committedEntries), allowUnstable);
  }

  #softState(): SoftState {
    return { lead: this.#raft.lead, role: this.#raft.role };
  }

  #softStateChanged(): boolean {
    return (
      this.#raft.lead !== this.#previousSoftState.lead ||
      this.#raft.role !== this.#previousSoftState.role
    );
  }

  #hardState(): HardState {
    return { term: this.#raft.term, vote: this.#raft.vote, commit: this.#raft.log.committed };
  }

  #hardStateChanged(): boolean {
    const previous = this.#previousHardState;
    return (
      this.#raft.term !== previous.term ||
      this.#raft.vote !== previous.vote ||
      this.#raft.log.committed !== previous.commit
    );
  }
}
