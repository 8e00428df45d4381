/**
 * Record types for comparing the versions of a team, and the variants of an agent's prompt. A
 * rating comes from a person, and a score from the team's own code or model.
 *
 * Both are stored with their task (`OutcomeRecord`), averaged over its conversation
 * (`ConversationMean`), and added to the statistics (`Evidence`) of the version and the variant. A
 * variant's record is an `Arm`, as in a multi-armed bandit. From feature level 3 on.
 */
import type { Evidence } from "../../variants/evidence.ts";

export interface Rating {
  readonly quality: number;
  readonly step: number;
  readonly at: number;
}

export interface ScoreResult {
  readonly name: string;
  /** The task that computes it. Absent if it was skipped. */
  readonly task?: string;
  /** Absent until that task has ended. Null: the score does not apply, or has failed. */
  readonly score?: number | null;
  readonly reason?: string;
  readonly error?: string;
}

/**
 * A variant that a conversation has drawn for an agent. `since` tells it from an earlier one of the
 * same name.
 */
export interface VariantDraw {
  readonly agent: string;
  readonly variant: string;
  readonly since: number;
  /** The score that it learns from. */
  readonly from: string;
  /** Only in a task: the agent has failed for good, and another one took over. */
  readonly isReplaced?: true;
}

/** Whose evidence a score belongs to: the score of a version, or the variant of an agent. */
export type ScoreSubject = readonly [
  kind: "version" | "agent",
  of: string,
  name: string,
  since: number,
];

/** How a task was rated and scored, and what it ran with. It is removed with the task. */
export interface OutcomeRecord {
  /** Oldest first. */
  readonly ratings: readonly Rating[];
  readonly scores: readonly ScoreResult[];
  /** Of the agents that had a step in it, or in a task that it called. */
  readonly draws: readonly VariantDraw[];
  /** What it has added to the means of its conversation. */
  readonly counted: readonly (readonly [ScoreSubject, number])[];
}

/** The scores of a conversation's tasks for one subject. */
export interface ConversationMean {
  readonly subject: ScoreSubject;
  readonly sum: number;
  readonly count: number;
  /**
   * Its number in the subject's evidence. 0: it does not count, because its customer has reached
   * the daily limit of ratings.
   */
  readonly serial: number;
}

/** It is removed with the conversation. */
export interface ConversationTrialRecord {
  readonly draws: readonly VariantDraw[];
  readonly means: readonly ConversationMean[];
}

/** What an agent has learned about a variant. */
export interface Arm {
  readonly name: string;
  readonly id: string;
  /** The number of the command with which it began. */
  readonly since: number;
  readonly evidence: Evidence;
  /** How much the agent believes that this variant improves the score. */
  readonly gain: number;
  /** The conversations that drew it, and the sums of their committed steps. */
  readonly conversations: number;
  readonly costUsd: number;
  readonly serviceMs: number;
  readonly stopped?: { readonly at: number; readonly reason: string };
}

/** The shares of the variants, by name, when the agent had this many conversations. */
export type SharePoint = readonly [
  conversations: number,
  at: number,
  shares: readonly (readonly [string, number])[],
];

export interface VariantsRecord {
  /** Also those of other versions, the latest last. */
  readonly arms: readonly Arm[];
  readonly conversations: number;
  readonly history: readonly SharePoint[];
}

/** What the agents that were scored last believe about the team's variants, the latest last. */
export interface OpinionsRecord {
  readonly opinions: readonly (readonly [
    agent: string,
    beliefs: readonly (readonly [shared: string, count: number, gain: number])[],
  ])[];
}

export interface VersionScoresRecord {
  readonly since: number;
  readonly scores: readonly (readonly [name: string, Evidence])[];
}

export type ScoreRecords =
  | OutcomeRecord
  | ConversationTrialRecord
  | VariantsRecord
  | OpinionsRecord
  | VersionScoresRecord;

export const NO_OUTCOME: OutcomeRecord = { ratings: [], scores: [], draws: [], counted: [] };
export const NO_TRIAL: ConversationTrialRecord = { draws: [], means: [] };

/**
 * The id of a task that computes a score begins with this. It is also the id of its conversation.
 */
export const SCORING_PREFIX = "score-";
