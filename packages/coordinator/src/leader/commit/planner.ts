/**
 * Prepares a command at the leader, before it enters the Raft log. Applying the log must be
 * deterministic, so whatever depends on clocks, load or chance is decided here and written into the
 * command.
 *
 * The planner rehearses the command: it applies it to a copy of the state, as a dry run. If that
 * shows a refusal or a duplicate, the sender usually gets its answer without a log entry. If it
 * opens a step, the router makes a pick: an agent and a worker for it. So one entry can both finish
 * step 1 of a task and assign step 2. A step needs a pick for each member (participating agent).
 *
 * This runs synchronously. Nothing may await between reading the state and appending.
 */
import {
  type Assignment,
  type Command,
  type CommandResult,
  getPool,
  limits,
} from "@triad/protocol";
import { DISK_FULL_MESSAGE } from "../../disk-full.ts";
import type { Sha256 } from "../../ports.ts";
import { tooEarly } from "../../rules/released/older-levels.ts";
import { waitsForBudget } from "../../rules/state/accounts/spaces.ts";
import { getAsker } from "../../rules/state/learning/candidates.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import { rules as newestRules, type Rules } from "../../rules/state/rules.ts";
import { isBeingCancelled } from "../../rules/state/store/cancel-marks.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { Transaction } from "../../rules/state/store/transaction.ts";
import { isSuspect } from "../../rules/state/tasks/suspects.ts";
import { addFirstSlot } from "../duties/slots.ts";
import { getParty } from "../live/fair-queue.ts";
import type { OutageLines } from "../live/outage-lines.ts";
import type { TryResult, WaitingQueue } from "../live/waiting-queue.ts";
import { attachChatAnswer } from "../questions/chat-answer.ts";
import type { Router } from "../router/router.ts";
import { readRetryAfterMs } from "./retry-after.ts";

export type Plan =
  /** Answered from the applied state, because the command would change nothing. */
  | { readonly kind: "answer"; readonly result: CommandResult }
  | { readonly kind: "append"; readonly command: Command; readonly picks: readonly Assignment[] };

/**
 * These refusals must go through the log. A deposed leader that does not know it yet could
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
  readonly plan: Plan | undefined;
  readonly placed: readonly string[];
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

  plan(proposed: Command, nowMs: number): Plan {
    const levelRefusal = tooEarly(proposed, this.state.level());
    if (levelRefusal !== undefined) return { kind: "answer", result: levelRefusal };
    const command = attachChatAnswer(this.state, this.resolveTimes(proposed, nowMs));
    const {
      result,
      events,
      after: stateAfter,
    } = this.rules().rehearse(this.state, attachPicks(command, []), nowMs, this.sha256);
    const tx = stateAfter instanceof Transaction ? stateAfter : new Transaction(stateAfter);
    if (result.outcome !== "ok") {
      const needsLogEntry =
        result.outcome === "refused"
          ? NEEDS_LOG.has(result.code ?? "")
          : hasFenceFromLaterEntry(tx, command);
      return needsLogEntry
        ? { kind: "append", command: attachPicks(command, []), picks: [] }
        : { kind: "answer", result };
    }
    // A repeated request and an answer in a chat open no task, so they pass. A schedule tries again
    // until there is room.
    if (
      (command.type === "OpenTask" || command.type === "StartSlot") &&
      this.isDiskFull() &&
      tx.task(command.task) !== undefined
    )
      return {
        kind: "answer",
        result: {
          outcome: "refused",
          code: "TRIAD_DISK_FULL",
          message: DISK_FULL_MESSAGE,
        },
      };
    const refusal =
      command.type === "OpenTask"
        ? (this.checkRoutable(tx, command) ?? this.checkQueueWait(tx, command, result, nowMs))
        : undefined;
    if (refusal !== undefined) return { kind: "answer", result: refusal };
    if (!("assign" in command)) return { kind: "append", command, picks: [] };
    // planWaiting made these picks. They count as load from here on.
    if (command.type === "Assign") return { kind: "append", command, picks: command.assign };
    const picks: Assignment[] = [];
    const at = tx.meta().at;
    for (const event of events) {
      if (event.kind !== "waiting") continue;
      const task = tx.task(event.task);
      if (task !== undefined) picks.push(...this.router.pickAssignments(tx, task, at, picks));
    }
    // So many picks might not fit an entry together with the command. The next entry assigns the
    // waiting steps instead.
    if (picks.reduce((bytes, pick) => bytes + estimateBytes(pick), 0) > limits.ENTRY_BYTES_MAX)
      picks.length = 0;
    return { kind: "append", command: attachPicks(command, picks), picks };
  }

  /**
   * Plans one Assign command for waiting tasks, with at most 256 picks and small enough for an
   * entry. There is no plan if no task finds an agent.
   */
  planWaiting(waiting: WaitingQueue, outages: OutageLines, nowMs: number): WaitingPlan {
    const tx = this.state;
    const picks: Assignment[] = [];
    let bytes = 0;
    const at = Math.max(tx.meta().at, nowMs);
    // `asleep` takes a task out of the queue. `full` keeps it there, grouped by what it `wants`,
    // and names the agent that has no room, if any. Its party is its tenant and user, who take
    // turns.
    const tryOne = (id: string): TryResult => {
      const task: TaskRecord | undefined = tx.task(id);
      if (task === undefined || isBeingCancelled(tx, task)) return { kind: "asleep" };
      const party = getParty(task);
      if (waitsForBudget(tx, task, at))
        return { kind: "full", agent: "", wants: `money of ${party.space}`, party };
      if (this.router.newTasks?.holdsBack(task) === true)
        return { kind: "full", agent: "", wants: LEADER, party };
      const unavailableService =
        outages.has(id) && isProbeDue(task, at) ? outages.holdBack(id, at) : undefined;
      if (unavailableService !== undefined)
        return { kind: "full", agent: "", wants: `service ${unavailableService}`, party };
      const { picks: taskPicks, full: fullAgent } = this.router.placeTask(tx, task, at, picks);
      if (fullAgent && tx.team()?.pools !== undefined)
        this.router.newTasks?.notePool(id, getPool(tx.agent(fullAgent)?.manifest));
      for (const pick of taskPicks) {
        picks.push(pick);
        bytes += estimateBytes(pick);
      }
      if (taskPicks.length > 0) {
        outages.noteStart(id);
        return { kind: "placed" };
      }
      if (fullAgent !== undefined)
        return { kind: "full", agent: fullAgent, wants: getQueueGroupKey(task), party };
      // A member that is due but was not tried is part of an entry in flight. Keep the task queued
      // until that entry is applied.
      const isDue =
        task.step?.members.some((member) => member.state === "waiting" && member.retryAt <= at) ??
        false;
      return isDue ? { kind: "full", agent: "", wants: IN_FLIGHT, party } : { kind: "asleep" };
    };
    const isCommandFull = (): boolean =>
      picks.length > limits.ASSIGNMENTS_MAX - limits.ENSEMBLE_MAX || bytes > limits.ENTRY_BYTES_MAX;
    const placed = waiting.tryTasks(tryOne, isCommandFull, this.router.running(tx, picks));
    return {
      placed,
      plan:
        picks.length === 0
          ? undefined
          : { kind: "append", command: { type: "Assign", assign: picks }, picks },
    };
  }

  /** Refuses a request that no agent can ever take, instead of letting it wait. */
  private checkRoutable(
    tx: StateReader,
    command: Extract<Command, { type: "OpenTask" }>,
  ): CommandResult | undefined {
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

  /** A message that answers a question or repeats a request opens no task, so it is not refused. */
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
  private resolveTimes(command: Command, nowMs: number): Command {
    if (command.type === "StepFailed")
      return { ...command, retryAt: this.computeRetryAt(command, nowMs) };
    if (command.type === "AddSchedule") return addFirstSlot(command, nowMs);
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
   * The leader's clock plus backoffMs · 2^(attempt − 1), at most 30 s, or the pause that the
   * endpoint asked for if longer. Adds up to 25 % jitter.
   */
  private computeRetryAt(command: Extract<Command, { type: "StepFailed" }>, nowMs: number): number {
    const tx = this.state;
    const member = tx.task(command.task)?.step?.members[command.member];
    const retry = member?.agent == null ? undefined : tx.agent(member.agent)?.manifest.retry;
    const backoffMs =
      (retry?.backoffMs ?? limits.RETRY_BACKOFF_MS_DEFAULT) *
      2 ** Math.min(30, (member?.attempt ?? 1) - 1);
    const waitMs = Math.max(
      Math.min(limits.RETRY_BACKOFF_MS_MAX, backoffMs),
      readRetryAfterMs(command.error.details),
    );
    return Math.round(nowMs + waitMs * (1 + 0.25 * this.rng()));
  }
}

/** Whether the task would start only to try a service again. Its last try is never held back. */
function isProbeDue({ step }: TaskRecord, at: number): boolean {
  const due =
    step?.members.filter(({ state, retryAt }) => state === "waiting" && retryAt <= at) ?? [];
  return due.length > 0 && due.every(({ outage }) => outage !== undefined && at < outage.until);
}

/** The queue groups of tasks that wait for an entry to be applied, and for an overloaded leader. */
const IN_FLIGHT = "in flight";
const LEADER = "time of the leader";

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

function estimateBytes(pick: Assignment): number {
  let bytes = PICK_BYTES;
  // Up to 3 bytes for each character, and 12 for the weight and the framing.
  for (const skill of Object.keys(pick.requires)) bytes += skill.length * 3 + 12;
  return bytes;
}

function attachPicks(command: Command, picks: readonly Assignment[]): Command {
  return "assign" in command && command.type !== "Assign" ? { ...command, assign: picks } : command;
}

/**
 * True if the command's fence (fencing token) was issued by an entry that is not applied here. Only
 * a deposed leader that does not know it yet sees one, and it can't tell whether the fence is
 * valid.
 */
function hasFenceFromLaterEntry(tx: StateReader, command: Command): boolean {
  // Command number `seq` issues the fences from seq * FENCE_STRIDE on. This copy of the state
  // already counts the command itself.
  return "fence" in command && command.fence >= tx.meta().seq * limits.FENCE_STRIDE;
}
