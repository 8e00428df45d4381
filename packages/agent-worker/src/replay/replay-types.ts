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
export type ReplayVerdict = (typeof VERDICTS)[number];

export interface ReplayChanges {
  /** In place of the recorded message. Default: as recorded. */
  readonly input?: string;
  /** They are set with the message. `null` removes one. Default: as recorded. */
  readonly facts?: Readonly<Record<string, Json>>;
  /** The variant of all agents that have it. Default: the one that each agent had. */
  readonly variant?: string;
}

/** A call that may change something, or a question to a person. A question has the name `ask`. */
export interface ReplayAction {
  readonly name: string;
  readonly input: unknown;
}

/** How a task went, then or now. */
export interface ReplaySide {
  readonly input: string;
  /** `stopped`: the replay could not go on. */
  readonly status: "completed" | "failed" | "stopped";
  readonly output: string;
  readonly error: { readonly code: string; readonly message: string } | undefined;
  readonly refusal: Refusal | undefined;
  readonly agents: readonly string[];
  /** With the one at which the replay stopped, which was not made. */
  readonly actions: readonly ReplayAction[];
  /** Also the calls that only read. */
  readonly toolCalls: readonly ScoredCall[];
  readonly facts: Readonly<Record<string, Json>>;
  /** What the task costs in production. */
  readonly costUsd: number;
  /** Only `triad replay` computes them. */
  readonly scores?: Readonly<Record<string, Scored>>;
}

/** What `replayTask` returns. */
export interface Replayed {
  readonly task: string;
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
