/**
 * Batches commands into Raft entries (group commit). It collects the commands of one iteration of
 * the event loop, checks and plans them in order, and appends them in as few entries as possible.
 * Planning applies a command on top of all earlier ones, so the leader applies nothing a second time:
 * when an entry is committed, it stores the writes that it has.
 *
 * - Q1: If an entry was overwritten or its leader stepped down, its commands are rejected as
 *   `lost`. Their outcome is unknown; only a retry with the same ids is safe.
 * - Q2: No promise stays open. Each one is settled by apply, by loss of leadership, or by stop.
 * - Q3: Nothing is appended that can't be decoded again. Once committed, it would crash every
 *   coordinator, again at each start. This queue is the only place that checks a command.
 * - Q4: One iteration plans a limited number of commands for a limited time, and a limited number
 *   is in flight. So a burst can't keep the leader from its heartbeats. On a slow processor the
 *   entries get smaller, and so each is applied in a short time too.
 * - Q5: Commands of running work go before new tasks. New tasks keep a share of each iteration,
 *   because accepting one costs little. If new tasks still wait for too long, further ones are
 *   rejected.
 * - Q6: If the log rejects a call's result, the end of its step is rejected too. A finished step
 *   would not accept the result when the worker sends it again.
 * - Q7: A command is planned on exactly the state on which followers will apply it. So nothing is
 *   planned while the log ends in an entry that this queue has not made, and the writes of a
 *   command that does not enter the log are dropped before the next one is planned.
 * - Q8: Nobody learns of uncommitted writes. An answer without an entry waits for the entries that
 *   it was planned on, and is lost with them.
 */
import {
  type Command,
  type CommandResult,
  encodeLoggedCommand,
  joinLoggedCommands,
  limits,
  prepareForLog,
  TriadError,
} from "@triad/protocol";
import { carriesResult, NEW_TASK_WAIT_MS_MAX } from "@triad/protocol/internal";
import { PROPOSAL_BYTES_MAX, type ProposeOutcome } from "../../log/driver/raft-driver.ts";
import type { AppliedEntry } from "../../log/state-machine.ts";
import type { Clock } from "../../ports.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import type { Writes } from "../../rules/state/store/transaction.ts";
import type { Load } from "../live/load.ts";
import { ENTRY_HEAD_BYTES, PlannedEntry } from "./planned-entry.ts";
import type { AppendPlan, LogPosition, Plan } from "./planner.ts";

export type ProposalFailure = "notLeader" | "lost" | "busy" | "stopped";

export class ProposalError extends Error {
  readonly reason: ProposalFailure;
  constructor(reason: ProposalFailure) {
    super(`proposal: ${reason}`);
    this.name = "ProposalError";
    this.reason = reason;
  }
}

interface Proposal {
  readonly command: Command;
  readonly resolve: (result: CommandResult) => void;
  readonly reject: (error: ProposalError) => void;
}

type Entry = PlannedEntry<Proposal>;

export interface ProposalQueuePorts {
  readonly clock: Clock;
  readonly load: Load;
  /** The state after the committed entries. */
  readonly state: StateReader;
  readonly plan: (command: Command, nowMs: number, position: LogPosition) => Plan;
  /** Later plans have seen these writes, but they will not be stored. */
  readonly dropped: (writes: Writes) => void;
  readonly lastIndex: () => number;
  readonly append: (data: Uint8Array) => ProposeOutcome;
  /** Whether this coordinator leads and has applied an entry of its own term. */
  readonly leads: () => boolean;
  readonly appliedIndex: () => number;
  /** The log time to keep until the leader's settings are in the log, else undefined. */
  readonly heldLogTime: () => number | undefined;
  /**
   * The log time to keep until a worker has registered the team (team-wait.ts), else undefined.
   * That takes longer, so new tasks wait until entries get the real time again.
   */
  readonly timeBeforeTeam: () => number | undefined;
}

/** Most commands in the queue. Further ones are rejected as `busy`. */
const QUEUE_MAX = 16_384;
/** The size and the planning time of one batch, and the commands that are not yet applied (Q4). */
const BATCH_COMMANDS_MAX = 128;
const SLICE_MS = 5;
const IN_FLIGHT_MAX = 512;
/**
 * While new tasks wait, every second command of a batch is one (Q5). Accepting a burst costs less
 * than rejecting its requests again and again. If they keep waiting, more arrive than the cluster
 * can run, and they get every fourth position.
 */
const NEW_TASK_EVERY = { burst: 2, overload: 4 } as const;
const BURST_MS_MAX = 30_000;
/**
 * Workers send their commands in bursts, between which the queue is empty. So a wait is remembered
 * for this time.
 */
const WAIT_WINDOW_MS = 1_000;

type QueuedProposal = Proposal & { readonly sinceMs: number };

export class ProposalQueue {
  private readonly ports: ProposalQueuePorts;
  private readonly runningWork: QueuedProposal[] = [];
  private readonly newTasks: QueuedProposal[] = [];
  /** A sliding-window maximum of the recent batches' waiting times. The first is the longest. */
  private waits: readonly { readonly waitedMs: number; readonly atMs: number }[] = [];
  /** The entries that are appended but not applied, in order. `inFlight` counts their commands. */
  private readonly pending: {
    readonly index: number;
    readonly term: number;
    readonly entry: Entry;
  }[] = [];
  private inFlight = 0;
  /** When a new task last found none waiting before it. */
  private burstSinceMs = 0;
  private scheduled = false;
  private stopped = false;

  constructor(ports: ProposalQueuePorts) {
    this.ports = ports;
  }

  /**
   * Resolves with the result of apply, also if the command was applied before. Rejects with {@link
   * ProposalError}.
   */
  propose(command: Command): Promise<CommandResult> {
    if (this.stopped) return Promise.reject(new ProposalError("stopped"));
    if (!this.ports.leads()) return Promise.reject(new ProposalError("notLeader"));
    const sinceMs = this.ports.clock.monotonicMs();
    const queue = command.type === "OpenTask" ? this.newTasks : this.runningWork;
    const isBehind = sinceMs - (queue[0]?.sinceMs ?? sinceMs) > NEW_TASK_WAIT_MS_MAX;
    if (queue.length >= QUEUE_MAX || (isBehind && queue === this.newTasks))
      return Promise.reject(new ProposalError("busy"));
    if (queue === this.newTasks && queue.length === 0) this.burstSinceMs = sinceMs;
    return new Promise((resolve, reject) => {
      queue.push({ command, resolve, reject, sinceMs });
      this.schedule();
    });
  }

  /**
   * The longest time that a command of running work has waited to be planned, within the last
   * second.
   */
  get queueMs(): number {
    const nowMs = this.ports.clock.monotonicMs();
    const recentWaits = this.waits.filter(({ atMs }) => nowMs - atMs <= WAIT_WINDOW_MS);
    return Math.max(recentWaits[0]?.waitedMs ?? 0, nowMs - (this.runningWork[0]?.sinceMs ?? nowMs));
  }

  /** Yields one batch (Q4). Running work comes first, but new tasks get turns (Q5). */
  private *takeBatch(): Generator<QueuedProposal> {
    const atMs = this.ports.clock.monotonicMs();
    const waitedMs = atMs - (this.runningWork[0]?.sinceMs ?? atMs);
    this.waits = [
      ...this.waits.filter((one) => one.waitedMs > waitedMs && atMs - one.atMs <= WAIT_WINDOW_MS),
      { waitedMs, atMs },
    ];
    const newTasks = this.getAdmittedTasks();
    const newTaskInterval =
      NEW_TASK_EVERY[atMs - this.burstSinceMs > BURST_MS_MAX ? "overload" : "burst"];
    for (let taken = 1; taken <= BATCH_COMMANDS_MAX; taken++) {
      const isNewTasksTurn = taken % newTaskInterval === 0;
      const next =
        (isNewTasksTurn ? newTasks.shift() : undefined) ??
        this.runningWork.shift() ??
        newTasks.shift();
      if (next === undefined) return;
      yield next;
      if (isNewTasksTurn && this.ports.clock.monotonicMs() - atMs >= SLICE_MS) return;
    }
  }

  private getAdmittedTasks(): QueuedProposal[] {
    const mustWait = this.newTasks.length > 0 && this.ports.timeBeforeTeam() !== undefined;
    return mustWait ? [] : this.newTasks;
  }

  private takeAll(): readonly QueuedProposal[] {
    return [...this.runningWork.splice(0), ...this.newTasks.splice(0)];
  }

  private schedule(): void {
    if (
      this.scheduled ||
      this.runningWork.length + this.getAdmittedTasks().length === 0 ||
      !this.mayPlan
    )
      return;
    this.scheduled = true;
    this.ports.clock.soon(() => {
      this.scheduled = false;
      this.planAndAppendBatch();
    });
  }

  private get mayPlan(): boolean {
    const last = this.pending.at(-1);
    const knowsLog = this.ports.lastIndex() === (last?.index ?? this.ports.appliedIndex()); // Q7
    return knowsLog && this.inFlight < IN_FLIGHT_MAX && last?.entry.changesSetup !== true;
  }

  private planAndAppendBatch(): void {
    if (!this.ports.leads()) {
      for (const item of this.takeAll()) item.reject(new ProposalError("notLeader"));
      return;
    }
    if (!this.mayPlan) return;

    const nowMs = this.ports.clock.wallMs();
    // Log time stands still until a longer retention of this leader is applied, or the old
    // retention would remove records first.
    const at = this.ports.timeBeforeTeam() ?? this.ports.heldLogTime() ?? nowMs;
    let entry = this.openEntry(at);
    for (const proposal of this.takeBatch()) {
      const planned = this.plan(proposal.command, nowMs, entry);
      if ("outcome" in planned) {
        entry.addAnswer(proposal, planned);
        continue;
      }
      const isFull = entry.size > 0 && entry.bytes + planned.bytes.length > limits.ENTRY_BYTES_MAX;
      if (isFull) {
        const failure = this.append(entry);
        entry = this.openEntry(at);
        if (failure !== undefined) {
          this.rejectProposals([proposal], failure);
          break;
        }
      }
      entry.add(proposal, planned.plan, planned.bytes);
      // Counted now, so that the next command of this batch sees the load.
      this.ports.load.add(planned.plan.picks);
      if (entry.changesSetup) break;
    }
    this.append(entry);
    this.schedule();
  }

  private openEntry(at: number): Entry {
    return new PlannedEntry(this.pending.at(-1)?.entry.state ?? this.ports.state, at);
  }

  /** Returns the sender's answer if the command needs no entry. */
  private plan(
    command: Command,
    nowMs: number,
    entry: Entry,
  ): CommandResult | { readonly plan: AppendPlan; readonly bytes: Uint8Array } {
    let plan: Plan;
    try {
      plan = this.ports.plan(prepareForLog(command), nowMs, entry); // Q3
    } catch (error) {
      if (!(error instanceof TriadError) || error.code !== "TRIAD_FRAME_INVALID") throw error;
      const message = `the command ${command.type.slice(0, limits.NAME_LENGTH_MAX)} is invalid`;
      return { outcome: "refused", code: "TRIAD_BAD_REQUEST", message, details: error.details };
    }
    if (plan.kind === "answer") return plan.result;

    const bytes = encodeLoggedCommand(plan.command, entry.level);
    if (ENTRY_HEAD_BYTES + bytes.length <= PROPOSAL_BYTES_MAX) return { plan, bytes };
    const message = `the command needs ${ENTRY_HEAD_BYTES + bytes.length} bytes in the log; at most ${PROPOSAL_BYTES_MAX} are allowed`;
    return { outcome: "refused", code: "TRIAD_FRAME_TOO_LARGE", message };
  }

  /** Returns the reason if the log rejects the entry. */
  private append(entry: Entry): ProposalFailure | undefined {
    if (entry.size === 0) {
      const last = this.pending.at(-1)?.entry;
      if (last === undefined) this.answer(entry, this.ports.appliedIndex());
      else last.replies.push(...entry.replies); // Q8
      return undefined;
    }

    const outcome = this.ports.append(joinLoggedCommands(entry.at, entry.takeParts(), entry.level));
    if (!outcome.ok) {
      this.drop(entry, outcome.reason);
      return outcome.reason;
    }
    this.pending.push({ index: outcome.index, term: outcome.term, entry });
    this.inFlight += entry.size;
    return undefined;
  }

  private answer({ replies, picks }: Entry, index: number): void {
    this.ports.load.remove(picks);
    for (const { sender, result } of replies) sender.resolve({ ...result, index });
  }

  private drop({ replies, picks, state }: Entry, reason: ProposalFailure): void {
    this.ports.load.remove(picks);
    this.ports.dropped(state.writes());
    this.rejectProposals(
      replies.map(({ sender }) => sender),
      reason,
    );
  }

  /** Also rejects the queued ends of their steps (Q6). */
  private rejectProposals(proposals: readonly Proposal[], reason: ProposalFailure): void {
    const fences = new Set<number>();
    for (const { command, reject } of proposals) {
      reject(new ProposalError(reason));
      if (carriesResult(command)) fences.add(command.fence);
    }

    for (const queued of this.runningWork.splice(0)) {
      const { command, reject } = queued;
      const wouldOvertake = command.type === "StepFinished" && fences.has(command.fence);
      if (wouldOvertake) reject(new ProposalError(reason));
      else this.runningWork.push(queued);
    }
  }

  /** What applying a committed entry gives, if this queue has made it. */
  findPlanned(index: number, term: number): AppliedEntry | undefined {
    const [first] = this.pending;
    return first?.index === index && first.term === term ? first.entry.toApplied() : undefined;
  }

  /**
   * Call this after each committed entry, when the state has its writes. Answers its commands, or
   * rejects them if another entry took its place.
   */
  applied(index: number, term: number): void {
    const [first] = this.pending;
    if (first?.index === index && first.term === term) {
      this.pending.shift();
      this.pending[0]?.entry.state.rebase(this.ports.state);
      this.inFlight -= first.entry.size;
      this.answer(first.entry, index);
    } else {
      this.dropPending();
    }
    this.schedule();
  }

  private dropPending(): void {
    for (const { entry } of this.pending.splice(0)) this.drop(entry, "lost");
    this.inFlight = 0;
  }

  /**
   * This coordinator stopped leading. It will not learn whether its entries in flight are
   * committed.
   */
  abandon(reason: "lost" | "stopped"): void {
    if (reason === "stopped") this.stopped = true;
    this.dropPending();
    for (const item of this.takeAll())
      item.reject(new ProposalError(reason === "lost" ? "notLeader" : reason));
    this.ports.load.clear();
  }
}
