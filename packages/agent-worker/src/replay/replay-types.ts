/** What a replay gets and returns. */
import type { Json, Refusal } from "@triad/protocol";
import type { Scored, ScoredCall } from "../authoring/scores/score-types.ts";

export const VERDICTS = [
  "same",
  "other words",
  "other actions",
  "failed",
  "unknown",
  "not replayable",
] as const;
/** `same`, `other words`, `other actions`, `failed`, `unknown` or `not replayable`. */
export type ReplayVerdict = (typeof VERDICTS)[number];

export interface ReplayChanges {
  /** In place of the recorded message. Default: as recorded. */
  readonly input?: string;
  /** Facts that are set with the message. `null` removes one. Default: as recorded. */
  readonly facts?: Readonly<Record<string, Json>>;
  /** The variant of all agents that have it. Default: the one that each agent had. */
  readonly variant?: string;
  /** The request's secrets, such as a customer's API key, which no recording has. Default: none. */
  readonly runtimeContext?: Readonly<Record<string, Json>>;
}

/** A call that may change something, or a question to a person. A question has the name `ask`. */
export interface ReplayAction {
  /** The name of the tool or the effect, without the prefix `tool:`. */
  readonly name: string;
  /** The call's arguments, or the question's text. */
  readonly input: unknown;
}

/** How a task went, either in the recording or in the replay. */
export interface ReplaySide {
  /** The task's message. The two sides differ only if the replay was given another one. */
  readonly input: string;
  /** `stopped`: the replay could not go on. */
  readonly status: "completed" | "failed" | "stopped";
  /** The task's answer. Empty if it has none. */
  readonly output: string;
  /** Why the task has failed. The reason for a stop is in `Replayed.why`. */
  readonly error: { readonly code: string; readonly message: string } | undefined;
  /** What a guardrail has refused, if anything: the message, or the answer. */
  readonly refusal: Refusal | undefined;
  /** The agents that had the task, in the order of their hand-offs, without subagents. */
  readonly agents: readonly string[];
  /**
   * The calls that may change something, and the questions. This includes the one at which the
   * replay stopped, which was not made.
   */
  readonly actions: readonly ReplayAction[];
  /** The tool calls, including those that only read. */
  readonly toolCalls: readonly ScoredCall[];
  /** The facts of the conversation at the task's end, and not only its changes. */
  readonly facts: Readonly<Record<string, Json>>;
  /** What the task costs in production. */
  readonly costUsd: number;
  /** The scores by name. Only `triad replay` computes them. */
  readonly scores?: Readonly<Record<string, Scored>>;
}

/** What `replayTask` returns. */
export interface Replayed {
  /** The id of the recorded task. */
  readonly task: string;
  /** The id of the recorded task's conversation. */
  readonly conversation: string;
  /** How the replay compares with the recording. */
  readonly verdict: ReplayVerdict;
  /** Why the replay stopped or failed, or why there was none. */
  readonly why: string | undefined;
  /** What the recorded task did. */
  readonly before: ReplaySide;
  /** What today's team does. */
  readonly now: ReplaySide;
  /** The calls that were really made. */
  readonly live: { readonly modelCalls: number; readonly reads: number };
}
