/** What a score gets and returns. */
import type { EndStatus, Json, Refusal } from "@triad/protocol";
import type { Turn } from "../turn.ts";

export interface ScoredCall {
  readonly agent: string;
  /** Of the tool, or of the effect. */
  readonly name: string;
  /** Only its beginning, as a text, if it is above 8 KiB. The same holds for `result`. */
  readonly input: unknown;
  readonly result?: unknown;
  readonly error?: string;
}

/** A task that has ended. */
export interface ScoredTask {
  readonly task: string;
  readonly conversation: string;
  readonly user: string | undefined;
  readonly status: EndStatus;
  readonly input: string;
  /** Empty unless the task has completed. */
  readonly output: string;
  readonly error: { readonly code: string; readonly message: string } | undefined;
  readonly refusal: Refusal | undefined;
  /** The facts of the conversation when the task ended. */
  readonly facts: Readonly<Record<string, Json>>;
  /** The latest messages before the task, oldest first. `by` is `user` or an agent. */
  readonly history: readonly { readonly by: string; readonly text: string }[];
  /** The agents that had the task, in the order of their hand-offs. */
  readonly agents: readonly string[];
  /** The latest calls of tools and effects, oldest first. */
  readonly toolCalls: readonly ScoredCall[];
  readonly costUsd: number;
  readonly durationMs: number;
}

/** `generate` asks the score's model. Pass it a `prompt` or `messages`. */
export type ScoreTools = Pick<Turn, "generate" | "signal">;

/**
 * From 0 to 1. `true` is 1 and `false` is 0. Null or nothing: the score does not apply to this
 * task.
 */
export type ScoreValue = number | boolean | null | undefined;
export type ScoreAnswer =
  | ScoreValue
  | { readonly score: ScoreValue; readonly reason?: string | undefined };
export type ScoreFunction = (
  task: ScoredTask,
  tools: ScoreTools,
) => ScoreAnswer | Promise<ScoreAnswer>;

export interface Scored {
  readonly score: number | null;
  readonly reason?: string;
  /** Why there is no score. */
  readonly error?: string;
}
