/**
 * The context of applying one command, which every rule gets as `app`. It has the transaction, the
 * command's time and number, and lists of follow-up work for the end of the command.
 *
 * It also collects events, such as "routed", on which the leader sends a step to its worker. These
 * only inform listeners, and are not needed to rebuild the state.
 */

import {
  type Assignment,
  type CommandResult,
  type EndStatus,
  limits,
  type Refusal,
  type TranscriptEvent,
} from "@triad/protocol";
import type { Fence } from "@triad/protocol/internal";
import { appendEvent } from "../../transcript/transcript.ts";
import { hasHandlers } from "../records/actor-records.ts";
import { keys } from "../records/keys.ts";
import type { ConversationRecord, TaskRecord } from "../records/records.ts";
import type { CallTarget } from "../records/report-records.ts";
import type { TaskEventRecord } from "../records/task-event-records.ts";
import { addTaskEvent } from "../records/task-events.ts";
import { type MaybeStored, releaseBody, retainBody } from "./bodies.ts";
import type { Transaction } from "./transaction.ts";

/** SHA-256 as lower-case hex. Injected, so that core needs no library. */
export type Sha256 = (bytes: Uint8Array) => string;

export type StateEvent =
  | {
      readonly kind: "routed";
      readonly pick: Assignment;
      readonly fence: Fence;
      readonly attempt: number;
      readonly start: number;
    }
  /**
   * An assignment was revoked, so its worker must stop. `task` is only set if the step now waits
   * for others.
   */
  | {
      readonly kind: "voided";
      readonly task?: string;
      readonly worker: string;
      readonly fence: Fence;
    }
  /** The task, or a task that it has called, starts or stops waiting for a service. */
  | { readonly kind: "outage"; readonly task: string }
  /** The task, or a task that it has called, starts or stops waiting for a signal. */
  | { readonly kind: "signalWait"; readonly task: string }
  | {
      readonly kind: "callEnded";
      readonly task: string;
      readonly target: CallTarget;
      readonly hasFailed: boolean;
    }
  /** A service has answered, so it is available. */
  | { readonly kind: "reached"; readonly service: string }
  | { readonly kind: "taskEvent"; readonly task: string; readonly record: TaskEventRecord }
  | { readonly kind: "taskEnded"; readonly task: string; readonly status: EndStatus }
  | {
      readonly kind: "attempt";
      readonly agent: string;
      readonly outcome: "committed" | "failed" | "lost" | "fenced";
      readonly serviceMs: number;
    }
  /** Values of these facts were lost, as when the task overwrote what another task had set. */
  | { readonly kind: "factsLost"; readonly task: string; readonly names: readonly string[] }
  | { readonly kind: "handoff" }
  | { readonly kind: "refused"; readonly agent: string; readonly refusal: Refusal }
  /** Only the frozen rules of levels 0 and 1 emit this, when they apply a stored log. */
  | {
      readonly kind: "negotiated";
      readonly agreement: number;
      readonly rejected: string | null;
      readonly secantSquare: number;
    }
  | {
      readonly kind: "journal";
      /** Absent at released feature levels. */
      readonly task?: string;
      readonly outcome:
        | "intended"
        | "done"
        | "failed"
        | "doubt"
        | "asked"
        | "resolved"
        | "toolEnded";
    }
  /** A record refers to these chunks now. Coordinators that lack one fetch it from the others. */
  | { readonly kind: "referred"; readonly chunks: readonly string[] }
  /** A try of a call has failed, and a retry follows. */
  | { readonly kind: "callRetried"; readonly agent: string }
  | { readonly kind: "team" }
  /** The limits of a tenant have changed. */
  | { readonly kind: "limits" }
  | { readonly kind: "webhook"; readonly space: string }
  /** A new version of the team failed, and the previous one is active again. */
  | { readonly kind: "takenBack"; readonly version: string; readonly reason: string }
  /** A task was rated, or one of its scores has its result. */
  | {
      readonly kind: "scored";
      readonly task: string;
      readonly name: string;
      readonly score: number | null;
      readonly hasFailed: boolean;
    }
  | {
      readonly kind: "variantStopped";
      readonly agent: string;
      readonly variant: string;
      readonly reason: string;
    }
  | { readonly kind: "worker"; readonly worker: string };

export class Application {
  readonly tx: Transaction;
  /** The command's log time, in milliseconds since the epoch. */
  readonly at: number;
  /** The command's number in the log. */
  readonly seq: number;
  readonly sha256: Sha256;
  readonly events: StateEvent[] = [];
  /** The tasks with a step that waits for a worker. After the command, the router may assign it. */
  readonly waiting: Set<string> = new Set();
  /** After the router's choice, these are counted. `to` is undefined if the router decides. */
  readonly handOffs: {
    readonly task: string;
    readonly from: string;
    readonly to?: string | undefined;
  }[] = [];
  /**
   * Ended tasks and finished steps. After the command, their callers are told, and calls that
   * nobody waits for any more are cancelled.
   */
  readonly over: { readonly task: string; readonly step?: number }[] = [];
  /**
   * Tasks that have begun to undo a step. After the command, a person is asked if its agent is
   * gone.
   */
  readonly undoing: string[] = [];
  /** The keys of stored chats that only their open tasks keep (abandoned-chats.ts). */
  readonly overdueChats: string[] = [];
  /** Ended tasks with their last events. After the command, they are scored. */
  readonly ended: { readonly task: string; readonly sees: number }[] = [];
  /** The tasks that were written, and may have become suspended or woken up. See idle-tasks.ts. */
  readonly mayRest: string[] = [];
  /**
   * Background tasks and reports that have ended, each with the `runtimeContext` that it had. After
   * the command, their results are reported.
   */
  readonly endedStarts: { readonly task: string; readonly context: string | undefined }[] = [];
  /** Background tasks were marked as cancelled. After the command, the first batch of them ends. */
  hasMarkedFollowers = false;
  /** How many records this command has spent on cancelling subagent tasks (cancel-calls.ts). */
  cancelledRecords = 0;
  /** The fences that this command has issued. Each command has a range of FENCE_STRIDE. */
  private issuedFenceCount = 0;

  constructor(tx: Transaction, at: number, seq: number, sha256: Sha256) {
    this.tx = tx;
    this.at = at;
    this.seq = seq;
    this.sha256 = sha256;
  }

  /** For a new assignment of a step. */
  nextFence(): Fence {
    return this.seq * limits.FENCE_STRIDE + this.issuedFenceCount++;
  }

  emit(event: StateEvent): void {
    this.events.push(event);
  }

  putTask(task: TaskRecord): void {
    this.tx.put(keys.task(task.id), task);
    const isParked = task.step?.members.some(({ state }) => state === "parked") === true;
    if (
      (isParked || task.rests !== undefined || task.startAt !== undefined) &&
      this.mayRest.at(-1) !== task.id
    )
      this.mayRest.push(task.id);
  }

  /** Stores a task whose step may wait for a worker now. */
  offerTask(task: TaskRecord): void {
    this.putTask(task);
    if (task.step?.members.some(({ state }) => state === "waiting")) this.waiting.add(task.id);
  }

  putConversation(conversation: ConversationRecord): void {
    this.tx.put(keys.conversation(conversation.id), conversation);
  }

  /** Call this when a record that contains this text is written. */
  retain(...bodies: readonly MaybeStored[]): void {
    const chunks = bodies.flatMap((body) => retainBody(this.tx, body));
    if (chunks.length > 0) this.emit({ kind: "referred", chunks });
  }

  /** Call this when a record that contained this text is removed. */
  release(...bodies: readonly MaybeStored[]): void {
    for (const body of bodies) releaseBody(this.tx, body);
  }

  /** Appends to the hash-chained transcript. Returns the conversation with its new root. */
  append<Chain extends Pick<ConversationRecord, "id" | "root" | "events" | "actor">>(
    conversation: Chain,
    event: Omit<TranscriptEvent, "seq" | "prev" | "id" | "at">,
  ): Chain {
    if (hasHandlers(conversation)) return conversation;
    const appended = appendEvent(
      { root: conversation.root, seq: conversation.events },
      { ...event, at: this.at },
      this.sha256,
    );
    this.tx.put(keys.event(conversation.id, appended.seq), appended);
    this.retain(appended.body);
    return { ...conversation, root: appended.id, events: appended.seq };
  }

  /** Records a numbered event for clients. Returns the task with its new event count. */
  announce(
    task: TaskRecord,
    event: Partial<TaskEventRecord> & Pick<TaskEventRecord, "event">,
  ): TaskRecord {
    if (task.scores !== undefined) return task;
    const n = task.events + 1;
    const record: TaskEventRecord = {
      step: 0,
      member: 0,
      agent: "",
      worker: "",
      attempt: 0,
      fence: 0,
      text: "",
      ...event,
      n,
      at: this.at,
    };
    addTaskEvent(this.tx, task.id, record);
    this.emit({ kind: "taskEvent", task: task.id, record });
    return { ...task, events: n };
  }
}

export const ok: CommandResult = { outcome: "ok" };

export function refuseCommand(code: string, message: string, details?: unknown): CommandResult {
  return details === undefined
    ? { outcome: "refused", code, message }
    : { outcome: "refused", code, message, details };
}
