/** What a score gets and returns. */
import type { EndStatus, Json, Refusal } from "@triad/protocol";
import type { Turn } from "../turn.ts";

export interface ScoredCall {
  /** The agent that made the call. */
  readonly agent: string;
  /** The name of the tool or the effect. */
  readonly name: string;
  /** Only its beginning, as a text, if it is above 8 KiB. */
  readonly input: unknown;
  /** What the call returned. Absent if it has failed. */
  readonly result?: unknown;
  /** The error's message, if the call has failed. */
  readonly error?: string;
}

/** A task that has ended. */
export interface ScoredTask {
  /** The id of the task that is scored. */
  readonly task: string;
  /** The id of its conversation. */
  readonly conversation: string;
  /** The person for whom it was done. Undefined if the request named nobody. */
  readonly user: string | undefined;
  /** In production, cancelled tasks are not scored. */
  readonly status: EndStatus;
  /** The whole message that opened the task. */
  readonly input: string;
  /** Empty unless the task has completed. */
  readonly output: string;
  /** Why it has failed or expired. Undefined if it has completed. */
  readonly error: { readonly code: string; readonly message: string } | undefined;
  /** What a guardrail has refused, if anything. `output` is then the guardrail's text. */
  readonly refusal: Refusal | undefined;
  /** The facts of the conversation when the task ended. */
  readonly facts: Readonly<Record<string, Json>>;
  /** The latest messages before the task, oldest first. `by` is `user` or an agent. */
  readonly history: readonly { readonly by: string; readonly text: string }[];
  /** The agents that had the task, in the order of their hand-offs. */
  readonly agents: readonly string[];
  /**
   * The latest calls of tools and effects, oldest first. Those of subagents and of an ensemble's
   * members are left out.
   */
  readonly toolCalls: readonly ScoredCall[];
  /** With its subagents. A model without a `price` counts as free. */
  readonly costUsd: number;
  /** From its opening to its end, with all waits, also those for people. */
  readonly durationMs: number;
}

/**
 * `generate` asks the score's model. Pass it a `prompt` or `messages`. It works like
 * `turn.generate`, so you can write your own judge with it.
 */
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
  /** From 0 to 1. Null if the score does not apply to the task, or has failed. */
  readonly score: number | null;
  /** From the function or the judge, if it gave one. It is cut after 2,000 characters. */
  readonly reason?: string;
  /** Why there is no score. */
  readonly error?: string;
}
