/**
 * Batches commands into Raft entries (group commit). It collects the commands of one iteration of
 * the event loop, plans them in order, and appends them in as few entries as possible. Planning
 * rejects a command or adds its picks: the agents and workers for the steps that it opens. The
 * result of an appended command comes from applying its entry, never from the plan.
 *
 * - Q1: If an entry was overwritten or its leader stepped down, its commands are rejected as
 *   `lost`. Their outcome is unknown; only a retry with the same ids is safe.
 * - Q2: No promise stays open. Each one is settled by apply, by loss of leadership, or by stop.
 * - Q3: Nothing is appended that can't be decoded again. Once committed, it would crash every
 *   coordinator, again at each start.
 * - Q4: One iteration plans a limited number of commands for a limited time, and a limited number
 *   is in flight. So a burst can't keep the leader from its heartbeats. On a slow processor the
 *   entries get smaller, and so each is applied in a short time too.
 * - Q5: Commands of running work go before new tasks. New tasks keep a share of each iteration,
 *   because accepting one costs little. If new tasks still wait for too long, further ones are
 *   rejected.
 * - Q6: If the log rejects a call's result, the end of its step is rejected too. A finished step
 *   would not accept the result when the worker sends it again.
 */
import {
  type Assignment,
  type Command,
  type CommandResult,
  checkCommand,
  encodeCommands,
  isPlainCommand,
  limits,
  TriadError,
} from "@triad/protocol";
import { NEW_TASK_WAIT_MS_MAX } from "@triad/protocol/internal";
import { PROPOSAL_BYTES_MAX, type ProposeOutcome } from "../../log/driver/raft-driver.ts";
import type { Clock } from "../../ports.ts";
import type { Load } from "../live/load.ts";
import type { Plan } from "./planner.ts";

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

interface PlannedProposal extends Proposal {
  /** The command as it enters the log, with its picks and times. */
  readonly planned: Command;
  readonly picks: readonly Assignment[];
  /**
   * Encoding and decoding would give the same value, so the leader need not decode it. Other
   * commands may have undefined fields or lone surrogates.
   */
  readonly isPlain: boolean;
}

interface PendingEntry {
  readonly term: number;
  /** The log time. */
  readonly at: number;
  readonly items: readonly PlannedProposal[];
}

export interface ProposalQueuePorts {
  readonly clock: Clock;
  readonly load: Load;
  readonly plan: (command: Command, nowMs: number) => Plan;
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
  /**
   * The entries that are appended but not applied, by log index. `inFlight` counts their commands.
   */
  private readonly pending = new Map<number, PendingEntry>();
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
      this.inFlight >= IN_FLIGHT_MAX
    )
      return;
    this.scheduled = true;
    this.ports.clock.soon(() => {
      this.scheduled = false;
      this.planAndAppendBatch();
    });
  }

  private planAndAppendBatch(): void {
    if (!this.ports.leads()) {
      for (const item of this.takeAll()) item.reject(new ProposalError("notLeader"));
      return;
    }

    const nowMs = this.ports.clock.wallMs();
    const planned: PlannedProposal[] = [];
    for (const item of this.takeBatch()) {
      const proposal = this.planOrAnswer(item, nowMs);
      if (proposal !== undefined) planned.push(proposal);
    }

    // Settings get the first entry for themselves, because log time may advance from the next entry
    // on.
    if (planned[0]?.planned.type === "SetConfig") this.append(planned.splice(0, 1), nowMs);
    this.append(planned, nowMs);
    this.schedule();
  }

  /** Returns nothing if the sender has got its answer without an entry. */
  private planOrAnswer(
    { command, resolve, reject }: Proposal,
    nowMs: number,
  ): PlannedProposal | undefined {
    const plan = this.ports.plan(command, nowMs);
    if (plan.kind === "answer") {
      resolve({ ...plan.result, index: this.ports.appliedIndex() });
      return undefined;
    }

    const isPlain = isPlainCommand(plan.command as unknown);
    const schemaError = isPlain ? undefined : findSchemaError(plan.command);
    if (schemaError !== undefined) {
      const index = this.ports.appliedIndex();
      resolve({ outcome: "refused", code: "TRIAD_BAD_REQUEST", ...schemaError, index });
      return undefined;
    }

    // Counted now, so that the next command of this batch sees the load.
    this.ports.load.add(plan.picks);
    return { command, resolve, reject, planned: plan.command, picks: plan.picks, isPlain };
  }

  /**
   * Appends one entry, or splits the items in halves if it would be too large. Stops at the first
   * entry that the log rejects, and returns the reason.
   */
  private append(items: readonly PlannedProposal[], nowMs: number): ProposalFailure | undefined {
    if (items.length === 0) return undefined;
    const at = this.logTime(nowMs);
    const commands = items.map((item) => item.planned);
    const data = encodeCommands(at, commands);

    const needsSplit = data.length > limits.ENTRY_BYTES_MAX && items.length > 1;
    if (needsSplit) {
      const half = items.length >> 1;
      const failure = this.append(items.slice(0, half), nowMs);
      if (failure === undefined) return this.append(items.slice(half), nowMs);
      this.rejectPlanned(items.slice(half), failure);
      return failure;
    }

    if (data.length > PROPOSAL_BYTES_MAX) {
      const message = `the command needs ${data.length} bytes in the log; at most ${PROPOSAL_BYTES_MAX} are allowed`;
      for (const item of items) {
        this.ports.load.remove(item.picks);
        item.resolve({
          outcome: "refused",
          code: "TRIAD_FRAME_TOO_LARGE",
          message,
          index: this.ports.appliedIndex(),
        });
      }
      return undefined;
    }

    const outcome = this.ports.append(data);
    if (outcome.ok) {
      this.pending.set(outcome.index, { term: outcome.term, at, items });
      this.inFlight += items.length;
      return undefined;
    }

    this.rejectPlanned(items, outcome.reason);
    return outcome.reason;
  }

  /** Also rejects the queued ends of their steps (Q6). */
  private rejectPlanned(items: readonly PlannedProposal[], reason: ProposalFailure): void {
    const fences = new Set<number>();
    for (const { command, picks, reject } of items) {
      this.ports.load.remove(picks);
      reject(new ProposalError(reason));
      if (command.type === "EffectDone" || command.type === "ToolEnded") fences.add(command.fence);
    }

    for (const queued of this.runningWork.splice(0)) {
      const { command, reject } = queued;
      const wouldOvertake = command.type === "StepFinished" && fences.has(command.fence);
      if (wouldOvertake) reject(new ProposalError(reason));
      else this.runningWork.push(queued);
    }
  }

  /**
   * An entry's timestamp. It stands still until a longer retention of this leader is in the log, or
   * the old retention would remove records first.
   */
  private logTime(nowMs: number): number {
    const beforeTeam = this.ports.timeBeforeTeam();
    if (beforeTeam !== undefined) return beforeTeam;
    const at = this.ports.heldLogTime();
    if (at === undefined) return nowMs;
    const isConfigured = [...this.pending.values()].some(({ items }) =>
      items.some(({ planned }) => planned.type === "SetConfig"),
    );
    return isConfigured ? nowMs : at;
  }

  /**
   * The content of an entry of plain commands that was proposed here, so that it need not be
   * decoded.
   */
  findProposedContent({
    index,
    term,
  }: {
    readonly index: number;
    readonly term: number;
  }): { at: number; commands: Command[] } | undefined {
    const pending = this.pending.get(index);
    if (pending?.term !== term || pending.items.some(({ isPlain }) => !isPlain)) return undefined;
    return { at: pending.at, commands: pending.items.map(({ planned }) => planned) };
  }

  /**
   * The entry at this index was applied. Answers its commands, or rejects them if another entry
   * took its place.
   */
  applied(index: number, term: number, results: readonly CommandResult[]): void {
    const pending = this.pending.get(index);
    if (pending === undefined) return;
    this.pending.delete(index);
    this.inFlight -= pending.items.length;
    this.schedule();
    for (const [i, item] of pending.items.entries()) {
      this.ports.load.remove(item.picks);
      const result = results[i];
      if (pending.term === term && result !== undefined) item.resolve({ ...result, index });
      else item.reject(new ProposalError("lost"));
    }
  }

  /**
   * This coordinator stopped leading. It will not learn whether its entries in flight are
   * committed.
   */
  abandon(reason: "lost" | "stopped"): void {
    if (reason === "stopped") this.stopped = true;
    const pending = [...this.pending.values()];
    this.pending.clear();
    this.inFlight = 0;
    for (const { items } of pending)
      for (const item of items) item.reject(new ProposalError("lost"));
    for (const item of this.takeAll())
      item.reject(new ProposalError(reason === "lost" ? "notLeader" : reason));
    this.ports.load.clear();
  }
}

/**
 * Checks Q3. Commands from the bus were decoded before, but not those made from an HTTP request or
 * extended here.
 */
function findSchemaError(
  command: Command,
): { readonly message: string; readonly details?: unknown } | undefined {
  try {
    checkCommand(command);
    return undefined;
  } catch (error) {
    if (!(error instanceof TriadError)) throw error;
    return { message: `the command ${command.type} is invalid`, details: error.details };
  }
}
