/**
 * Prepares a command at the leader, before it enters the Raft log. Applying the log must be
 * deterministic, so whatever depends on clocks, load or chance is decided here and written into the
 * command.
 *
 * The planner applies the command, and keeps its writes apart from the state. If that shows a
 * rejection or a duplicate, the sender usually gets its answer without a log entry. If it opens a
 * step, the rules ask the router for a pick: an agent and a worker for it. So one entry can both
 * finish step 1 of a task and assign step 2. A step needs a pick for each member (participating
 * agent).
 *
 * This runs synchronously. Nothing may await between reading the state and appending.
 */
import {
  type Assignment,
  type Command,
  type CommandResult,
  getPool,
  limits,
  prepareForLog,
  preparePicksForLog,
} from "@triad/protocol";
import { DISK_FULL_MESSAGE } from "../../disk-full.ts";
import type { Sha256 } from "../../ports.ts";
import { waitsForBudget } from "../../rules/state/accounts/spaces.ts";
import type { Route } from "../../rules/state/apply.ts";
import { getAsker } from "../../rules/state/learning/candidates.ts";
import type { Member, TaskRecord } from "../../rules/state/records/records.ts";
import { rules as newestRules, type PlannedCommand, type Rules } from "../../rules/state/rules.ts";
import { isBeingCancelled } from "../../rules/state/store/cancel-marks.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import {
  getRetryPolicy,
  listCountedAttempts,
} from "../../rules/state/tasks/failures/counted-attempts.ts";
import { isSuspect } from "../../rules/state/tasks/failures/suspects.ts";
import { addFirstSlot } from "../duties/slots.ts";
import { getQueueKey } from "../live/fair-queue.ts";
import type { OutageLines } from "../live/outage-lines.ts";
import type { Blocker, PlacementResult, WaitingQueue } from "../live/waiting-queue.ts";
import { attachChatAnswer } from "../questions/chat-answer.ts";
import type { Router } from "../router/router.ts";
import { readRetryAfterMs } from "./retry-after.ts";

/** A command as it enters the log, with its picks and times, and what applying it gives. */
export interface AppendPlan extends PlannedCommand {
  readonly kind: "append";
  readonly command: Command;
  readonly picks: readonly Assignment[];
}

/** `answer`: the command needs no entry, because it would change nothing. */
export type Plan = AppendPlan | { readonly kind: "answer"; readonly result: CommandResult };

/** Where a command will stand in the log. */
export interface LogPosition {
  /** The state after all commands before it, committed or not. */
  readonly state: StateReader;
  /** The log time of its entry. */
  readonly at: number;
}

/**
 * These rejections must go through the log. A deposed leader that does not know it yet could
 * otherwise deny what its successor has accepted.
 */
const NEEDS_LOG = new Set([
  "TRIAD_TASK_NOT_FOUND",
  "TRIAD_WORKER_NOT_FOUND",
  "TRIAD_SCHEDULE_NOT_FOUND",
  "TRIAD_BAD_REQUEST",
  "TRIAD_TEAM_VERSION",
  "TRIAD_VERSION_NOT_FOUND",
  "TRIAD_EFFECT_MISMATCH",
  "TRIAD_EFFECT_NOT_WAITING",
]);

/**
 * Upper estimate for the size of one pick in an entry: names and numbers of at most eight
 * candidates.
 */
const PICK_BYTES = 1_280;

/** Picks for waiting tasks, and the ids of those tasks. */
export interface WaitingPlan {
  readonly command: Command | undefined;
  readonly placed: readonly string[];
  /** Tasks that have left the queue without a pick, such as those whose retry is not due. */
  readonly asleep: readonly string[];
}

/** The picks of one Assign command so far, and their estimated size. */
interface PickBatch {
  readonly picks: Assignment[];
  bytes: number;
}

export class Planner {
  private readonly state: StateReader;
  private readonly router: Router;
  private readonly sha256: Sha256;
  /** Uniform in [0, 1), for the jitter of retries. */
  private readonly rng: () => number;
  /** The rules of the cluster's feature level. */
  private readonly rules: () => Rules;
  private readonly isDiskFull: () => boolean;

  constructor(
    state: StateReader,
    router: Router,
    sha256: Sha256,
    rng: () => number,
    rules: () => Rules = () => newestRules,
    isDiskFull: () => boolean = () => false,
  ) {
    this.state = state;
    this.router = router;
    this.sha256 = sha256;
    this.rng = rng;
    this.rules = rules;
    this.isDiskFull = isDiskFull;
  }

  /**
   * @param position absent where there is no log, as in the test kit
   * @throws TriadError TRIAD_FRAME_INVALID if what the leader adds can't enter the log
   */
  plan(proposed: Command, nowMs: number, position?: LogPosition): Plan {
    const { state = this.state, at = nowMs } = position ?? {};
    const completed = attachChatAnswer(state, this.resolveTimes(state, proposed, nowMs));
    const command = position && completed !== proposed ? prepareForLog(completed) : completed;
    let picks: readonly Assignment[] = [];
    let refusal: CommandResult | undefined;
    const route: Route = (tx, waiting, result) => {
      if (result.outcome !== "ok") return picks;
      refusal = this.checkAdmission(tx, command, result, nowMs);
      if (refusal === undefined) picks = this.routeSteps(tx, command, waiting);
      if (position && command.type !== "Assign") picks = preparePicksForLog(picks);
      return picks;
    };
    const { result, events, writes } = this.rules().planCommand(
      state,
      command,
      at,
      this.sha256,
      route,
    );

    if (refusal !== undefined) return { kind: "answer", result: refusal };
    if (!needsEntry(state, command, result)) return { kind: "answer", result };
    return { kind: "append", command: attachPicks(command, picks), picks, result, events, writes };
  }

  /**
   * Plans one Assign command for waiting tasks, with at most 256 picks and small enough for an
   * entry. There is no plan if no task finds an agent.
   */
  planWaiting(waiting: WaitingQueue, outages: OutageLines, nowMs: number): WaitingPlan {
    const at = Math.max(this.state.meta().at, nowMs);
    const batch: PickBatch = { picks: [], bytes: 0 };
    const { picks } = batch;
    const asleep: string[] = [];

    const placed = waiting.tryTasks(
      (id) => {
        const placement = this.tryWaitingTask(id, outages, at, batch);
        if (placement.kind === "asleep") asleep.push(id);
        return placement;
      },
      () => isBatchFull(batch),
      this.router.running(this.state, picks),
    );

    const command = picks.length === 0 ? undefined : ({ type: "Assign", assign: picks } as const);
    return { placed, asleep, command };
  }

  /** Rejects a new task for which the cluster has no disk, no agent or no time. */
  private checkAdmission(
    tx: StateReader,
    command: Command,
    result: CommandResult,
    nowMs: number,
  ): CommandResult | undefined {
    if (command.type !== "OpenTask" && command.type !== "StartSlot") return undefined;

    // A repeated request and an answer in a chat open no task, so they pass. A schedule tries again
    // until there is room.
    const opensTask = tx.task(command.task) !== undefined;
    if (opensTask && this.isDiskFull()) {
      return { outcome: "refused", code: "TRIAD_DISK_FULL", message: DISK_FULL_MESSAGE };
    }

    if (command.type === "StartSlot") return undefined;
    return this.checkRoutable(tx, command) ?? this.checkQueueWait(tx, command, result, nowMs);
  }

  /** Picks an agent and a worker for each step that waits after the command. */
  private routeSteps(
    tx: StateReader,
    command: Command,
    waiting: Iterable<string>,
  ): readonly Assignment[] {
    // planWaiting made these picks. They count as load from here on.
    if (command.type === "Assign") return command.assign;

    const picks: Assignment[] = [];
    const { at } = tx.meta();
    for (const id of waiting) {
      const task = tx.task(id);
      if (task !== undefined) picks.push(...this.router.pickAssignments(tx, task, at, picks));
    }

    // If they don't fit beside the command, the next entry assigns the waiting steps.
    const fitsEntry = estimateBytes(picks) <= limits.ENTRY_BYTES_MAX;
    return fitsEntry ? picks : [];
  }

  /** Adds the task's picks to the batch, or says what it waits for. */
  private tryWaitingTask(
    id: string,
    outages: OutageLines,
    at: number,
    batch: PickBatch,
  ): PlacementResult {
    const tx = this.state;
    const task = tx.task(id);
    if (task === undefined || isBeingCancelled(tx, task)) return { kind: "asleep" };

    const queueKey = getQueueKey(task);
    const blocker = this.findBlocker(task, queueKey.space, outages, at, batch);
    if (blocker !== undefined) return { kind: "blocked", ...blocker, queueKey };

    const { picks, full: fullAgent } = this.router.placeTask(tx, task, at, batch.picks);
    if (fullAgent && tx.team()?.pools !== undefined) {
      this.router.newTasks?.notePool(id, getPool(tx.agent(fullAgent)?.manifest));
    }

    if (picks.length > 0) {
      batch.picks.push(...picks);
      batch.bytes += estimateBytes(picks);
      outages.noteStart(id);
      return { kind: "placed" };
    }
    if (fullAgent !== undefined) {
      return { kind: "full", agent: fullAgent, wants: getQueueGroupKey(task), queueKey };
    }

    // A member that is due but was not tried is part of an entry that is not applied yet.
    const isInFlight = listDueMembers(task, at).length > 0;
    return isInFlight ? { kind: "blocked", by: "entryInFlight", queueKey } : { kind: "asleep" };
  }

  private findBlocker(
    task: TaskRecord,
    space: string,
    outages: OutageLines,
    at: number,
    { picks }: PickBatch,
  ): Blocker | undefined {
    if (waitsForBudget(this.state, task, at)) return { by: "budget", space };
    if (this.router.newTasks?.holdsBack(task, picks.length) === true) return { by: "busyLeader" };

    const wouldProbe = outages.has(task.id) && isProbeDue(task, at);
    if (!wouldProbe) return undefined;
    const service = outages.holdBack(task.id, at);
    return service === undefined ? undefined : { by: "outage", service };
  }

  /** Rejects a request that no agent can ever take, instead of letting it wait. */
  private checkRoutable(
    tx: StateReader,
    command: Extract<Command, { type: "OpenTask" }>,
  ): CommandResult | undefined {
    if (command.chatRequest !== undefined) return undefined;
    const available = this.router.countAvailableAgents(
      tx,
      command.requires,
      command.embedding ?? null,
    );
    if (command.strategy.kind === "ensemble" && available < command.strategy.agents) {
      const message = `the ensemble asks for ${command.strategy.agents} agents, but only ${available} can answer`;
      return {
        outcome: "refused",
        code: "TRIAD_ENSEMBLE_TOO_SMALL",
        message,
        details: { available },
      };
    }
    if (available === 0)
      return {
        outcome: "refused",
        code: "TRIAD_NO_CANDIDATE",
        message: "no agent of the team can take this task",
      };
    return undefined;
  }

  /**
   * A message that answers a question or repeats a request opens no task, so it is not rejected.
   */
  private checkQueueWait(
    tx: StateReader,
    command: Extract<Command, { type: "OpenTask" }>,
    result: CommandResult,
    nowMs: number,
  ): CommandResult | undefined {
    const task = result.task === command.task ? tx.task(command.task) : undefined;
    if (task === undefined) return undefined;
    return this.router.newTasks?.checkWaitLimit(command, nowMs, () => {
      const { picks, full: likelyAgent = picks[0]?.agent ?? task.to } = this.router.placeTask(
        tx,
        task,
        nowMs,
        [],
      );
      return getPool(tx.agent(likelyAgent ?? "")?.manifest);
    });
  }

  /** Replaces durations with absolute times from the leader's clock. */
  private resolveTimes(tx: StateReader, command: Command, nowMs: number): Command {
    if (command.type === "StepFailed")
      return { ...command, retryAt: this.computeRetryAt(tx, command, nowMs) };
    if (command.type === "AddSchedule") return addFirstSlot(command, nowMs);
    if (command.type === "StartBackground" && command.startInMs !== undefined) {
      const { startInMs, ...rest } = command;
      return { ...rest, startAt: nowMs + startInMs };
    }
    if (
      command.type !== "OpenTask" ||
      (command.deadlineMs === undefined && command.startInMs === undefined)
    )
      return command;
    const { deadlineMs, startInMs, ...rest } = command;
    const startAt = startInMs === undefined ? rest.startAt : nowMs + startInMs;
    return {
      ...rest,
      ...(startAt === undefined ? {} : { startAt }),
      // The deadline counts from the task's start.
      ...(deadlineMs === undefined
        ? {}
        : { deadlineAt: Math.max(nowMs, startAt ?? 0) + deadlineMs }),
    };
  }

  /**
   * The leader's clock plus backoffMs, doubled for each earlier attempt that counts, at most 30 s.
   * Or the delay that the endpoint asked for if longer. Adds up to 25 % jitter.
   */
  private computeRetryAt(
    tx: StateReader,
    command: Extract<Command, { type: "StepFailed" }>,
    nowMs: number,
  ): number {
    const member = tx.task(command.task)?.step?.members[command.member];
    const countedAttempts = member === undefined ? [] : listCountedAttempts(tx, command, member);
    const backoffMs =
      getRetryPolicy(tx, member, command).backoffMs * 2 ** Math.min(30, countedAttempts.length);
    const waitMs = Math.max(
      Math.min(limits.RETRY_BACKOFF_MS_MAX, backoffMs),
      readRetryAfterMs(command.error.details),
    );
    return Math.round(nowMs + waitMs * (1 + 0.25 * this.rng()));
  }
}

/** A rejection, a duplicate or a stale result changes nothing, so it seldom needs an entry. */
function needsEntry(state: StateReader, command: Command, result: CommandResult): boolean {
  if (result.outcome === "ok" || result.isDoneRecorded) return true;
  return result.outcome === "refused"
    ? NEEDS_LOG.has(result.code ?? "")
    : hasFenceFromLaterEntry(state, command);
}

function listDueMembers({ step }: TaskRecord, at: number): readonly Member[] {
  return step?.members.filter(({ state, retryAt }) => state === "waiting" && retryAt <= at) ?? [];
}

/**
 * Whether the task would start only to probe an unavailable service. Its last probe is never held
 * back.
 */
function isProbeDue(task: TaskRecord, at: number): boolean {
  const due = listDueMembers(task, at);
  return due.length > 0 && due.every(({ outage }) => outage !== undefined && at < outage.until);
}

/**
 * Tasks with the same key can go to the same agents, so the queue groups them. Tasks in the middle
 * of a model's tool loop (`rounds`) get their own group, so that they don't wait behind all tasks
 * that have not begun.
 */
function getQueueGroupKey(task: TaskRecord): string {
  const { step } = task;
  if (step === null) return "";
  const reservedAgents = step.members.flatMap(({ state, agent, alternatives }) =>
    state === "waiting" && agent !== null ? (alternatives?.agents ?? [agent]) : [],
  );
  return JSON.stringify([
    reservedAgents,
    Object.keys(step.requires ?? {}).sort(),
    step.askedBy,
    step.members.length,
    getAsker(task),
    task.rounds !== undefined,
    step.members.some(isSuspect),
  ]);
}

function estimateBytes(picks: readonly Assignment[]): number {
  let bytes = picks.length * PICK_BYTES;
  for (const { requires } of picks) {
    // Up to 3 bytes for each character, and 12 for the weight and the framing.
    for (const skill of Object.keys(requires)) bytes += skill.length * 3 + 12;
  }
  return bytes;
}

function isBatchFull({ picks, bytes }: PickBatch): boolean {
  const hasRoomForEnsemble = picks.length <= limits.ASSIGNMENTS_MAX - limits.ENSEMBLE_MAX;
  return !hasRoomForEnsemble || bytes > limits.ENTRY_BYTES_MAX;
}

function attachPicks(command: Command, picks: readonly Assignment[]): Command {
  return "assign" in command ? { ...command, assign: picks } : command;
}

/**
 * True if the command's fence was issued by an entry that is not applied here. Only
 * a deposed leader that does not know it yet sees one, and it can't tell whether the fence is
 * valid.
 */
function hasFenceFromLaterEntry(state: StateReader, command: Command): boolean {
  // Command number `seq` issues the fences from seq * FENCE_STRIDE on.
  return "fence" in command && command.fence >= (state.meta().seq + 1) * limits.FENCE_STRIDE;
}
