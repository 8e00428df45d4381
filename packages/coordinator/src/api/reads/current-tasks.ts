/**
 * Reads a task with all that was acknowledged before, and waits for its end. Most programs read nothing else. So a follower that stores checkpoints asks the
 * leader, instead of applying every entry for them. If the leader does not answer, the follower reads its own state.
 */
import { type ReadTask, type TaskReply, type TaskView, TriadError } from "@triad/protocol";
import type { Replica } from "../../leader/replica.ts";
import type { Clock, Messenger } from "../../ports.ts";
import type { TaskRecord } from "../../rules/state/records.ts";
import { isLarge } from "../http/json-pieces.ts";
import { TaskWaiters } from "../streams/task-waiters.ts";

export interface CurrentTaskParts {
  readonly replica: Pick<Replica, "isStoring" | "onStoring" | "onAdvanced" | "catchUp" | "leader">;
  readonly clock: Clock;
  readonly messenger: Pick<Messenger, "readTask">;
  readonly reads: {
    current(): Promise<unknown>;
    found(id: string): TaskRecord;
    task(id: string, readBody?: () => Promise<string>): Promise<TaskView>;
  };
}

/** The leader waits at most this long for one request, because it does not learn that the client is gone. */
const LEADER_WAIT_MS = 10_000;
/** For its answer, besides the waiting. */
const REPLY_MS = 1_000;
/** Leaves room for the rest of a message. */
const VIEW_BYTES_MAX = 900_000;

const tooLarge = (): TriadError => new TriadError("TRIAD_FRAME_TOO_LARGE", "the task is too large for one message");

export class CurrentTasks {
  private readonly parts: CurrentTaskParts;
  private readonly waiters: TaskWaiters;

  constructor(parts: CurrentTaskParts) {
    this.parts = parts;
    this.waiters = new TaskWaiters(parts.clock, (listener) => parts.replica.onAdvanced(listener));
    // The requests must wait in the other place now.
    parts.replica.onStoring(() => this.waiters.wakeAll());
  }

  /** Answers when the task has ended, `waitMs` have passed or `signal` is aborted. */
  async read(id: string, waitMs: number, signal: AbortSignal, isCurrent = false): Promise<TaskView> {
    const { clock, replica } = this.parts;
    const endMs = clock.monotonicMs() + waitMs;
    for (;;) {
      const leftMs = signal.aborted ? 0 : Math.max(0, Math.floor(endMs - clock.monotonicMs()));
      const view = replica.isStoring
        ? await this.atLeader(id, Math.min(leftMs, LEADER_WAIT_MS), signal)
        : await this.here(id, leftMs, signal, isCurrent);
      if (view !== undefined) return view;
    }
  }

  /** Undefined if this follower has begun to store meanwhile. */
  private async here(id: string, waitMs: number, signal: AbortSignal, isCurrent: boolean): Promise<TaskView | undefined> {
    const { reads, replica } = this.parts;
    if (!isCurrent) await reads.current();
    const isOpen = (): boolean => waitMs > 0 && reads.found(id).phase !== "ended";
    if (isOpen() && !replica.isStoring) await this.waiters.ended(id, waitMs, signal);
    return isOpen() && replica.isStoring ? undefined : reads.task(id);
  }

  /** Undefined if the task has not ended in that time, or the leader gave no answer. */
  private async atLeader(task: string, waitMs: number, signal: AbortSignal): Promise<TaskView | undefined> {
    const { replica, messenger } = this.parts;
    const asked = messenger.readTask(replica.leader, { kind: "readTask", task, waitMs }, waitMs + REPLY_MS);
    const reply = await (waitMs === 0 ? asked : this.unlessWoken(task, asked, signal));
    if (reply?.kind === "task") return reply.view && (JSON.parse(new TextDecoder().decode(reply.view)) as TaskView);
    if (reply?.code === "TRIAD_TASK_NOT_FOUND") throw new TriadError(reply.code, reply.message);
    await replica.catchUp();
    return undefined;
  }

  /** Does not wait for the leader any longer if there is another one, or if this follower learns of the task's end itself. */
  private async unlessWoken(task: string, asked: Promise<TaskReply | undefined>, signal: AbortSignal): Promise<TaskReply | undefined> {
    const answered = new AbortController();
    const woken = this.waiters.ended(task, LEADER_WAIT_MS + 2 * REPLY_MS, AbortSignal.any([signal, answered.signal]));
    try {
      return await Promise.race([asked, woken.then(() => ({ kind: "task" }) as const)]);
    } finally {
      answered.abort(null);
    }
  }

  /** Answers a follower. */
  async answer({ task, waitMs }: ReadTask): Promise<TaskReply> {
    const { reads } = this.parts;
    try {
      await reads.current();
      const isOpen = (): boolean => waitMs > 0 && reads.found(task).phase !== "ended";
      if (isOpen()) await this.waiters.ended(task, Math.min(waitMs, LEADER_WAIT_MS), new AbortController().signal);
      if (isOpen()) return { kind: "task" };
      // Large texts are left to the follower. They would block the leader.
      const whole = await reads.task(task, () => Promise.reject(tooLarge()));
      const view = isLarge(whole) ? undefined : Buffer.from(JSON.stringify(whole));
      if (view === undefined || view.length > VIEW_BYTES_MAX) throw tooLarge();
      return { kind: "task", view };
    } catch (error) {
      if (!(error instanceof TriadError)) throw error;
      return { kind: "refused", code: error.code, message: error.message };
    }
  }
}
