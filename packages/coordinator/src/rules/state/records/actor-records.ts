/** Record types for actors and timers (features/actors). From level 11 on. */
import type { UndoableValue, WithEarlier } from "./fact-records.ts";

/** Marks a conversation as an actor. */
export interface ActorAddress {
  readonly name: string;
  readonly key: string;
  /** The actor is an agent with instructions. An actor with handlers stores no transcript. */
  readonly hasHistory?: true;
}

/** Leads from an actor's address to its conversation. */
export interface ActorEntry {
  readonly conversation: string;
}

export const hasHandlers = (conversation: { readonly actor?: ActorAddress } | undefined): boolean =>
  conversation?.actor !== undefined && conversation.actor.hasHistory === undefined;

/** How much of a conversation's past is no longer needed, and how much of that is removed. */
export interface TrimRecord {
  /** The first event that the newest summary does not cover. */
  readonly neededFrom: number;
  /** The numbers of removed events, and of removed changes of facts. */
  readonly events: number;
  readonly factChanges: number;
}

export interface Timer {
  /** The log time at which it is due. */
  readonly at: number;
  readonly everyMs?: number;
  /** The fields of the task that it opens. */
  readonly to: string;
  readonly input: string;
  readonly user?: string;
  readonly replyTo?: string;
}

/** Null if a task has cleared the timer, and an undo may still bring it back. */
export type TimerValue = UndoableValue & { readonly value: Timer | null };

export type TimerRecord = WithEarlier<TimerValue> & {
  /** The timer is due, and this task waits in the conversation's queue. */
  readonly queued?: string;
};
