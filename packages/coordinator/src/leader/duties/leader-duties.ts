/**
 * The work that only the leader does: it assigns waiting steps to workers, ends tasks past their
 * deadline, declares silent workers lost, sends assignments to workers, and compares heartbeats.
 * All of it derives from the state, so a new leader continues without anything that the old one
 * remembered.
 *
 * It reacts to applied entries, to heartbeats, and to a periodic timer (`pass`). A tick is an empty
 * command that lets the state do its cleanup. A worker's token identifies its registration, and a
 * fence identifies one assignment of a step.
 */

import type { Command, CommandResult, Heartbeat } from "@triad/protocol";
import { schedulePass } from "../../passes.ts";
import type { Clock, Messenger } from "../../ports.ts";
import { getMonthStart } from "../../rules/state/accounts/spaces.ts";
import { hasPendingDeletion } from "../../rules/state/records/deletion.ts";
import { keys } from "../../rules/state/records/keys.ts";
import { waitsForTicks } from "../../rules/state/records/meta-record.ts";
import type { ConfigRecord, TaskRecord } from "../../rules/state/records/records.ts";
import type { StateEvent } from "../../rules/state/store/application.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import type { Writes } from "../../rules/state/store/transaction.ts";
import type { WaitingPlan } from "../commit/planner.ts";
import type { Dispatcher } from "../dispatch/dispatcher.ts";
import type { LiveIndex } from "../live/live-index.ts";
import type { NewTasks } from "../live/new-tasks.ts";
import type { WaitingQueue } from "../live/waiting-queue.ts";
import type { WorkerDirectory } from "../live/worker-directory.ts";
import { WorkerWatch } from "../live/worker-watch.ts";
import { listDueCommands, listDueTimes } from "./due-work.ts";
import { HeartbeatCheck } from "./heartbeat-check.ts";
import { ScheduleDuty } from "./schedule-duty.ts";
import { StopDuty } from "./stop-duty.ts";
import { TaskAssigner } from "./task-assigner.ts";
import { reviewTeamRefusal } from "./team-change.ts";
import { TeamWait } from "./team-wait.ts";
import { TickDuty } from "./tick-duty.ts";
import { SpaceTimers } from "./timer-queue.ts";

const PASS_MS = 50;
/**
 * If a pass comes later than this, the process was suspended. If a quorum is silent for longer, the
 * process may be cut off. The workers' silence counts in neither case.
 */
const STALL_MS = 500;
const SILENCE_CHECK_MS = 250;
const PROPOSE_AGAIN_MS = 1000;
export interface LeaderPorts {
  readonly state: StateReader;
  readonly index: LiveIndex;
  /** Empty while another coordinator leads. */
  readonly waiting: WaitingQueue;
  readonly newTasks: NewTasks;
  readonly directory: WorkerDirectory;
  /** How long a silent worker keeps its steps. */
  readonly workerSilenceMs?: number | undefined;
  readonly dispatcher: Dispatcher;
  readonly clock: Clock;
  readonly messenger: Messenger;
  readonly propose: (command: Command) => Promise<CommandResult>;
  readonly hasHeardQuorum: (withinMs: number) => boolean;
  readonly planWaiting: (waiting: WaitingQueue, nowMs: number) => WaitingPlan;
  /** See outdated-workers.ts. */
  readonly isOutdated: (worker: string) => boolean;
  /** Whether anything was applied since the last checkpoint. */
  readonly unsaved: () => boolean;
  readonly warn: (message: string, details: object) => void;
  /** Settings this coordinator was started with. Absent ones stay as they are in the state. */
  readonly wanted?: Partial<ConfigRecord>;
}

const TASK_PREFIX = keys.task("");
/** Events that may free capacity. */
const CAPACITY_EVENTS: ReadonlySet<StateEvent["kind"]> = new Set<StateEvent["kind"]>([
  "attempt",
  "voided",
  "taskEnded",
  "worker",
  "team",
  "limits",
]);

/**
 * Whether some of the commands' picks (proposed assignments) were not used. A pick reserves
 * capacity until its entry is applied. If its command comes too late, such as a hand-off after a
 * cancellation, no event says that the capacity is free again.
 */
function hasUnusedPicks(commands: readonly Command[], events: readonly StateEvent[]): boolean {
  let unused = 0;
  for (const command of commands) if ("assign" in command) unused += command.assign?.length ?? 0;
  for (const { kind } of events) if (kind === "routed") unused--;
  return unused > 0;
}

export class LeaderDuties {
  private readonly ports: LeaderPorts;
  private readonly timers = new SpaceTimers();
  private readonly assigner: TaskAssigner;
  private readonly schedules: ScheduleDuty;
  readonly teamWait: TeamWait;
  private readonly stoppedTasks: StopDuty;
  private readonly ticks: TickDuty;
  private readonly heartbeats: HeartbeatCheck;
  private readonly workerWatch: WorkerWatch;
  private leading = false;
  private cancelPass: (() => void) | undefined;
  private lastPassMs = 0;
  private lastCheckMs = 0;
  /** When the current month began, as of the last pass. */
  private monthStart = 0;
  private connected = false;
  /** A `SetConfig` is in flight. */
  private configuring = false;

  constructor(ports: LeaderPorts) {
    this.ports = ports;
    const leads = (): boolean => this.leading;
    const send = (command: Command): void => this.proposeOwnCommand(command);
    const noteAlive = (worker: string): void => this.noteWorkerAlive(worker);
    this.assigner = new TaskAssigner({ ...ports, leads, timers: this.timers });
    this.stoppedTasks = new StopDuty(ports);
    this.ticks = new TickDuty({ ...ports, leads, send });
    this.teamWait = new TeamWait({ ...ports, send });
    this.heartbeats = new HeartbeatCheck({ ...ports, noteAlive, send });
    const { state, warn, messenger, directory, workerSilenceMs: silenceMs } = ports;
    this.workerWatch = new WorkerWatch({ messenger, contacts: directory.contacts, silenceMs });
    this.schedules = new ScheduleDuty({
      state,
      embed: (order) => ports.index.texts.embedTask(state, order),
      send,
      warn,
    });
  }

  /** This coordinator became the leader. Rebuilds all timers and queues from the state. */
  begin(): void {
    const { clock, dispatcher, index } = this.ports;
    this.leading = true;
    this.connected = this.ports.messenger.connected;
    this.lastPassMs = clock.monotonicMs();
    this.workerWatch.restartCount(this.lastPassMs);
    dispatcher.reset();
    this.timers.clear();
    this.ports.waiting.clear();
    this.proposeSettings();
    for (const worker of this.ports.state.workers()) this.heartbeats.dismissIfOutdated(worker);
    for (const task of index.waiting()) this.assigner.changed(task);
    for (const task of index.workingTasks().values()) {
      this.setTimers(task);
      if (task.deadlineAt !== null) this.timers.add({ at: task.deadlineAt, task: task.id });
    }
    // The tenant "" means all tenants.
    for (const { id, dueAt } of index.open.of(""))
      if (dueAt !== null) this.timers.add({ at: dueAt, task: id });
    this.schedules.begin();
    this.stoppedTasks.checkAll();
    this.assigner.schedule();
    this.schedulePass();
  }

  /**
   * Writes this coordinator's retention settings to the state, where all coordinators read the same
   * values. Called repeatedly until the state has them.
   */
  private proposeSettings(): void {
    const { state, wanted = {}, propose, warn } = this.ports;
    const tx = state;
    const storedConfig = tx.config();
    const { retentionMs = storedConfig.retentionMs, keyTtlMs = storedConfig.keyTtlMs } = wanted;
    // Only allowed before the first team. Apply would reject it every time after that.
    const experiment =
      wanted.experiment === true && storedConfig.experiment !== true && tx.team() === undefined;
    if (
      this.configuring ||
      (retentionMs === storedConfig.retentionMs &&
        keyTtlMs === storedConfig.keyTtlMs &&
        !experiment)
    )
      return;
    this.configuring = true;
    propose({ type: "SetConfig", retentionMs, keyTtlMs, ...(experiment ? { experiment } : {}) })
      .catch((error: unknown) =>
        warn("a command of this leader was not committed", {
          type: "SetConfig",
          error: String(error),
        }),
      )
      .finally(() => {
        this.configuring = false;
      });
  }

  /**
   * Returns the last log time if this coordinator's settings keep something longer than the state
   * does, else undefined. Log time decides what is removed: after a long downtime, an entry with
   * the current time would remove by the old retention what the new one is meant to keep.
   */
  get heldLogTime(): number | undefined {
    const { state, wanted } = this.ports;
    if (wanted?.retentionMs === undefined && wanted?.keyTtlMs === undefined) return undefined;
    const tx = state;
    const { retentionMs, keyTtlMs } = tx.config();
    const isLonger = (wanted.retentionMs ?? 0) > retentionMs || (wanted.keyTtlMs ?? 0) > keyTtlMs;
    return isLonger ? tx.meta().at : undefined;
  }

  end(): void {
    this.leading = false;
    this.cancelPass?.();
    this.cancelPass = undefined;
    this.timers.clear();
    this.ports.waiting.clear();
    this.ports.newTasks.clear();
    this.schedules.end();
    this.ports.dispatcher.reset();
  }

  /** Call this after each entry applied while this coordinator leads. */
  applied(commands: readonly Command[], writes: Writes, events: readonly StateEvent[]): void {
    if (!this.leading) return;
    let mayHaveFreedCapacity = hasUnusedPicks(commands, events);
    for (const event of events) {
      mayHaveFreedCapacity ||= CAPACITY_EVENTS.has(event.kind);
      this.handleEvent(event);
    }
    writes.forEach((record, key) => {
      if (!key.startsWith(TASK_PREFIX) || record === undefined) return;
      this.handleTaskChange(record as TaskRecord, writes);
    });
    this.schedules.applied(writes);
    this.assigner.applied(mayHaveFreedCapacity);
    // A request waits for the deletion, so its first tick must not wait for a pass.
    if (hasPendingDeletion(this.ports.state.meta())) this.ticks.continueBatchedWork();
  }

  private handleEvent(event: StateEvent): void {
    const { dispatcher, index, state, warn } = this.ports;
    switch (event.kind) {
      case "routed":
        dispatcher.enqueue(event.pick.worker, event.fence);
        break;
      case "voided":
        dispatcher.abort(event.worker, [event.fence]);
        break;
      case "reached":
        // A service has responded, so tasks that wait for the end of its outage may go on.
        index.outages.noteAnswer(event.service);
        break;
      case "takenBack":
        warn("the new version of the team failed; the previous one is in use again", {
          version: event.version,
          reason: event.reason,
        });
        break;
      case "team":
        this.stoppedTasks.checkAll();
        break;
      case "worker":
        this.stoppedTasks.checkAll();
        // A registration counts as a sign of life. Otherwise a returning worker would be declared
        // lost before its first heartbeat.
        this.noteWorkerAlive(event.worker);
        if (state.worker(event.worker)?.state === "up") this.teamWait.noteWorker();
        if (state.worker(event.worker)?.state === "down") dispatcher.forgetWorker(event.worker);
    }
  }

  private handleTaskChange(task: TaskRecord, writes: Writes): void {
    this.assigner.changed(task.id);
    if (task.phase === "ended") return;
    // A suspended task only waits for a person, a signal or a time.
    if (task.rests !== undefined) {
      this.stoppedTasks.noteIdle(task.id);
      if (task.rests.dueAt !== null) this.timers.add({ at: task.rests.dueAt, task: task.id });
      return;
    }
    this.setTimers(task);
    const hasJustOpened = writes.has(keys.open(task.id));
    if (hasJustOpened && task.deadlineAt !== null)
      this.timers.add({ at: task.deadlineAt, task: task.id });
  }

  private setTimers(task: TaskRecord): void {
    for (const at of listDueTimes(this.ports.state, task)) this.timers.add({ at, task: task.id });
  }

  /** Call this with each heartbeat, also at a follower. */
  noteReport(message: Heartbeat): void {
    const worker = this.ports.state.worker(message.worker);
    if (worker?.state === "up" && worker.token === message.token) this.teamWait.noteWorker();
    // `applied(true)` tells the assigner that capacity may be free, so it tries the waiting tasks
    // again.
    if (this.ports.directory.noteReport(message)) this.assigner.applied(true);
  }

  heartbeat(message: Heartbeat): void {
    if (!this.leading) return;
    this.heartbeats.check(message);
  }

  readonly isWorkerAlive = (worker: string): boolean =>
    this.workerWatch.isAlive(worker, this.ports.clock.monotonicMs());

  /** See {@link reviewTeamRefusal}. */
  reviewTeamRefusal(sender: string, refusal: CommandResult): CommandResult {
    const { state } = this.ports;
    const send = (command: Command): void => this.proposeOwnCommand(command);
    return reviewTeamRefusal({ state, isAlive: this.isWorkerAlive, send }, sender, refusal);
  }

  private noteWorkerAlive(worker: string): void {
    if (this.workerWatch.hear(worker, this.ports.clock.monotonicMs())) this.assigner.applied(true);
  }

  /**
   * Fails a task whose step does not fit a dispatch. Called again at each heartbeat of its worker
   * until the task has ended.
   */
  giveUp(task: string, bytes: number): void {
    const message = `input, facts, transcript and recorded effects of a step have ${bytes} bytes together, too many to send to a worker`;
    this.proposeOwnCommand({
      type: "EndTask",
      task,
      status: "failed",
      error: { code: "TRIAD_BODY_TOO_LARGE", message },
      assign: [],
    });
  }

  private schedulePass(): void {
    const periodMs =
      this.ports.index.workingTasks().size === 0 && this.timers.isEmpty ? 2 * PASS_MS : PASS_MS;
    this.cancelPass = schedulePass(this.ports.clock, periodMs, () => {
      if (!this.leading) return;
      this.pass();
      this.schedulePass();
    }).cancel;
  }

  private pass(): void {
    const { clock, messenger } = this.ports;
    const nowMs = clock.monotonicMs();
    const stalled = nowMs - this.lastPassMs > STALL_MS;
    this.lastPassMs = nowMs;
    if (stalled || !messenger.connected || !this.connected) this.workerWatch.restartCount(nowMs);
    this.connected = messenger.connected;
    const at = Math.max(this.ports.state.meta().at, clock.wallMs());
    this.assigner.pass(at);
    if (waitsForTicks(this.ports.state.meta())) this.ticks.continueBatchedWork();
    this.runTimers(at);
    this.stoppedTasks.pass();
    if (nowMs - this.lastCheckMs < SILENCE_CHECK_MS) return;
    this.lastCheckMs = nowMs;
    this.teamWait.pass();
    this.proposeSettings();
    // A leader that is cut off keeps its role for seconds. What it appends meanwhile may be
    // committed when the network is back.
    if (!this.ports.hasHeardQuorum(STALL_MS)) this.workerWatch.restartCount(nowMs);
    const tx = this.ports.state;
    for (const worker of this.workerWatch.findLost(tx.workers(), nowMs)) {
      this.proposeOwnCommand({
        type: "WorkerLost",
        worker: worker.id,
        token: worker.token,
        reason: "silent",
      });
    }
    this.ticks.proposeTickIfDue(tx);
  }

  private runTimers(at: number): void {
    const { index } = this.ports;
    this.schedules.pass(at);
    this.ticks.reachTimer(at);
    // In a new month, the tasks of tenants that had spent their budget may run again.
    if (getMonthStart(at) !== this.monthStart) this.assigner.applied(true);
    this.monthStart = getMonthStart(at);
    for (const item of this.timers.takeDue(at)) {
      const task =
        index.workingTasks().get(item.task) ??
        (index.open.get(item.task) && this.ports.state.task(item.task));
      if (task === undefined) continue;
      const dueCommands = listDueCommands(this.ports.state, task, at);
      // The task stays due until these entries are applied. If a proposal is lost, a later pass
      // makes another.
      if (dueCommands.length > 0) this.timers.add({ at: at + PROPOSE_AGAIN_MS, task: task.id });
      for (const command of dueCommands) this.proposeOwnCommand(command);
      if (dueCommands.some(({ type }) => type !== "EffectResolved")) continue;
      this.assigner.changed(task.id);
      this.assigner.schedule();
    }
  }

  /**
   * Proposes a command of the leader itself. If it is lost, its cause is still in the state and is
   * found again.
   */
  private proposeOwnCommand(command: Command): void {
    this.ports.propose(command).catch((error: unknown) =>
      this.ports.warn("a command of this leader was not committed", {
        type: command.type,
        error: String(error),
      }),
    );
  }
}
