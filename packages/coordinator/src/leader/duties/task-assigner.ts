/**
 * Most steps get their worker in the entry that opens them. This assigns the others, which had to
 * wait for capacity or for a retry. It runs at the leader, with one `Assign` command in flight at a
 * time.
 */
import type { Command, CommandResult } from "@triad/protocol";
import type { Clock } from "../../ports.ts";
import type { WaitingPlan } from "../commit/planner.ts";
import type { LiveIndex } from "../live/live-index.ts";
import type { NewTasks } from "../live/new-tasks.ts";
import type { WaitingQueue } from "../live/waiting-queue.ts";
import type { SpaceTimers } from "./timer-queue.ts";

export interface TaskAssignerPorts {
  readonly index: LiveIndex;
  /** Empty while another coordinator leads. */
  readonly waiting: WaitingQueue;
  readonly newTasks: NewTasks;
  readonly timers: SpaceTimers;
  readonly clock: Clock;
  readonly leads: () => boolean;
  readonly propose: (command: Command) => Promise<CommandResult>;
  readonly planWaiting: (waiting: WaitingQueue, nowMs: number) => WaitingPlan;
  readonly warn: (message: string, details: object) => void;
}

export class TaskAssigner {
  private readonly ports: TaskAssignerPorts;
  private isScheduled = false;
  private isAssigning = false;
  /**
   * The last Assign was rejected, so no applied entry will trigger the next one. The coming pass
   * does.
   */
  private isRefused = false;

  constructor(ports: TaskAssignerPorts) {
    this.ports = ports;
  }

  /** Call this if the task may have started or stopped waiting, or waits for something else now. */
  changed(task: string): void {
    const { index, waiting, newTasks } = this.ports;
    const waits = index.waiting().has(task);
    if (waits) waiting.add(task);
    else waiting.remove(task);
    newTasks.changed(task, waits ? index.workingTasks().get(task) : undefined);
  }

  /**
   * Call this after each applied entry.
   * @param isSlotFreed whether an agent may have free capacity again
   */
  applied(isSlotFreed: boolean): void {
    if (isSlotFreed) this.ports.waiting.slotFreed();
    if (this.ports.waiting.hasUntried) this.schedule();
  }

  /** Call this several times a second, with the log time. */
  pass(at: number): void {
    if (this.ports.index.outages.hasOpened(at)) this.applied(true);
    if (this.isRefused) this.schedule();
    if (this.ports.newTasks.update()) this.applied(true);
  }

  /** Assigns at the end of this iteration of the event loop. */
  schedule(): void {
    if (this.isScheduled || !this.ports.leads()) return;
    this.isScheduled = true;
    this.ports.clock.soon(() => {
      this.isScheduled = false;
      this.assign();
    });
  }

  /** The task's first timer may have fired already, if the clock has stepped back since then. */
  private setRetryTimers(task: string, nowMs: number): void {
    const { index, timers } = this.ports;
    const members = index.workingTasks().get(task)?.step?.members ?? [];
    for (const { state, retryAt } of members)
      if (state === "waiting" && retryAt > nowMs) timers.add({ at: retryAt, task });
  }

  private assign(): void {
    const { clock, leads, planWaiting, propose, waiting, warn } = this.ports;
    if (!leads() || this.isAssigning) return;
    this.isRefused = false;
    const nowMs = clock.wallMs();
    const { command, placed, asleep } = planWaiting(waiting, nowMs);
    for (const task of asleep) this.setRetryTimers(task, nowMs);
    if (command === undefined) {
      if (waiting.hasUntried) this.schedule();
      return;
    }
    this.isAssigning = true;
    propose(command)
      .then((result) => {
        if (result.outcome === "refused") throw new Error(result.message ?? "refused");
        this.schedule();
      })
      .catch((error: unknown) => {
        warn("an assignment of steps was not committed", { error: String(error) });
        for (const task of placed) this.changed(task);
        this.isRefused = true;
      })
      .finally(() => {
        this.isAssigning = false;
      });
  }
}
