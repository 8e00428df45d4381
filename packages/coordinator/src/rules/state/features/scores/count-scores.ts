/**
 * Adds a task's scores and ratings to the statistics of their subjects: the version of the team
 * that ran it, and the variants that its agents used. Versions and variants are compared by these
 * statistics.
 *
 * For example, two tasks of a conversation are scored 1 and 0. The subject's statistics (its
 * evidence) first get the value 1, which is then replaced by 0.5. A task's outcome is the record of
 * its scores, its ratings, and the variants that were drawn for it.
 *
 * - N1: A conversation counts once, with the mean of its tasks. If that changes, its earlier value
 *   is replaced.
 * - N2: A task notes what it has added. So the same function serves a first score, a new rating and
 *   a retry.
 */

import { RATING_SCORE } from "@triad/protocol";
import { blamesCustomer } from "@triad/protocol/internal";
import {
  type Evidence,
  hasRoomFor,
  NO_EVIDENCE,
  withChange,
  withValue,
} from "../../../variants/evidence.ts";
import { hashCustomer } from "../../learning/customer-hash.ts";
import { keys } from "../../records/keys.ts";
import type { TaskRecord } from "../../records/records.ts";
import { NO_TRIAL, type OutcomeRecord, type ScoreSubject } from "../../records/score-records.ts";
import type { Application } from "../../store/application.ts";
import { findRootTask } from "../../store/callers.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { findLastVersion } from "../../store/version-choice.ts";
import { noteChatChange } from "../chats/chat-store.ts";
import { learnVariant, readVariants } from "./arms.ts";

/** Limits the means of one conversation, because a long one keeps meeting new versions. */
const MEANS_KEPT = 256;
/**
 * A mean's `serial` is its position in the evidence, from 1. This value marks a mean that is not in
 * the evidence.
 */
const NOT_COUNTED = 0;
/** Ratings have a daily limit for each customer. Computed scores have none. */
const NO_CUSTOMER = 0;

/** The task's score of this name. The latest rating counts. */
export function findScore({ ratings, scores }: OutcomeRecord, name: string): number | undefined {
  return name === RATING_SCORE
    ? ratings.at(-1)?.quality
    : (scores.find((one) => one.name === name)?.score ?? undefined);
}

export const hasFailed = ({ status }: TaskRecord): boolean =>
  status === "failed" || status === "expired";

const isSameSubject = (a: ScoreSubject, b: ScoreSubject): boolean =>
  a.every((part, i) => part === b[i]);

/** Stores the outcome, and updates all statistics that count it (N2). */
export function putOutcome(app: Application, task: TaskRecord, outcome: OutcomeRecord): void {
  // The tasks of subagents, those that compute scores, and an operator's trial runs don't count.
  const isUserRequest =
    (task.parent ?? task.scores ?? task.background) === undefined && !task.isStaffTry;
  const counted = isUserRequest ? listScoreValues(app, task, outcome) : [];
  for (const [subject, oldScore] of outcome.counted)
    if (!counted.some(([other]) => isSameSubject(subject, other)))
      replaceScore(app, task, subject, oldScore, undefined);
  for (const [subject, value] of counted) {
    const oldScore = outcome.counted.find(([other]) => isSameSubject(subject, other))?.[1];
    if (oldScore !== value) replaceScore(app, task, subject, oldScore, value);
  }
  app.tx.put(keys.outcome(task.id), { ...outcome, counted });
  noteChatChange(app, task);
}

/**
 * Another agent has taken over from this failed one. Its variant scores 0, however well the task
 * ends.
 */
export function countReplaced(app: Application, task: TaskRecord, agent: string): void {
  const root = findRootTask(app.tx, task);
  const outcome = app.tx.outcome(root.id);
  if (outcome === undefined) return;
  putOutcome(app, root, {
    ...outcome,
    draws: outcome.draws.map((draw) =>
      draw.agent === agent ? { ...draw, isReplaced: true } : draw,
    ),
  });
}

/**
 * Returns the value that the task contributes to each subject. A subject is `["version", version,
 * score name, since]` or `["agent", agent, variant, since]`. `since` is the number of the command
 * that created the subject's statistics, so an old task can't change statistics that were reset.
 */
function listScoreValues(
  app: Application,
  task: TaskRecord,
  outcome: OutcomeRecord,
): OutcomeRecord["counted"] {
  const values: (readonly [ScoreSubject, number])[] = [];
  const version = findLastVersion(app.tx, task);
  for (const name of [RATING_SCORE, ...outcome.scores.map((one) => one.name)]) {
    const value = findScore(outcome, name);
    if (value !== undefined && version !== undefined)
      values.push([["version", version, name, ensureVersionScores(app, version)], value]);
  }
  for (const { agent, variant, since, from: scoreName, isReplaced } of outcome.draws) {
    // A failed task counts as 0. Nobody rates a task without an answer, so a variant that makes
    // tasks fail would otherwise never be stopped.
    const countsAsZero =
      hasFailed(task) &&
      !blamesCustomer(task.error) &&
      (scoreName === RATING_SCORE || outcome.scores.some(({ name }) => name === scoreName));
    const value =
      isReplaced === true ? 0 : (findScore(outcome, scoreName) ?? (countsAsZero ? 0 : undefined));
    if (value !== undefined) values.push([["agent", agent, variant, since], value]);
  }
  return values;
}

/**
 * Creates the version's statistics if it has none, and then drops those of forgotten versions.
 * Returns the number of the command that created them.
 */
function ensureVersionScores({ tx, seq }: Application, version: string): number {
  const existingScores = tx.versionScores(version);
  if (existingScores !== undefined) return existingScores.since;
  const keysOfKnownVersions = new Set<string>(tx.rollout()?.known.map(keys.versionScores));
  for (const key of tx.list(keys.versionScores("")).keys())
    if (!keysOfKnownVersions.has(key)) tx.remove(key);
  tx.put(keys.versionScores(version), { since: seq, scores: [] });
  return seq;
}

/**
 * Replaces the task's value in its conversation's mean, and that mean in the subject's evidence
 * (N1).
 */
function replaceScore(
  app: Application,
  task: TaskRecord,
  subject: ScoreSubject,
  oldScore: number | undefined,
  newScore: number | undefined,
): void {
  const { tx } = app;
  const conversationStats = tx.conversationTrial(task.conversation) ?? NO_TRIAL;
  const storedMean = conversationStats.means.find((one) => isSameSubject(one.subject, subject));
  const target = findEvidence(app, subject);
  const wasMeanDropped = storedMean === undefined && oldScore !== undefined;
  if (target === undefined || wasMeanDropped) return;
  const sum = (storedMean?.sum ?? 0) - (oldScore ?? 0) + (newScore ?? 0);
  const count =
    (storedMean?.count ?? 0) - Number(oldScore !== undefined) + Number(newScore !== undefined);
  const mean = count === 0 ? undefined : Math.min(1, Math.max(0, sum / count));
  const { evidence } = target;
  let serial = storedMean?.serial ?? NOT_COUNTED;
  // A mean that the evidence already has is corrected in place. Otherwise it is added, unless the
  // customer has reached the daily limit for ratings.
  if (storedMean !== undefined && serial !== NOT_COUNTED) {
    target.put(
      withChange(
        evidence,
        serial,
        Math.min(1, Math.max(0, storedMean.sum / storedMean.count)),
        mean,
      ),
    );
  } else if (mean !== undefined) {
    const customer = isOfRatings(tx, task, subject) ? hashCustomer(task) : NO_CUSTOMER;
    if (hasRoomFor(evidence, customer, app.at)) {
      serial = evidence.serial + 1;
      target.put(withValue(evidence, mean, customer, app.at));
    }
  }
  const others = conversationStats.means.filter((one) => one !== storedMean).slice(1 - MEANS_KEPT);
  tx.put(keys.conversationTrial(task.conversation), {
    ...conversationStats,
    means: count === 0 ? others : [...others, { subject, sum, count, serial }],
  });
}

function isOfRatings(
  tx: StateReader,
  task: TaskRecord,
  [kind, versionOrAgent, name]: ScoreSubject,
): boolean {
  return (
    (kind === "version"
      ? name
      : tx.outcome(task.id)?.draws.find(({ agent }) => agent === versionOrAgent)?.from) ===
    RATING_SCORE
  );
}

/** Undefined if the subject's statistics were reset or removed since. */
function findEvidence(
  app: Application,
  [kind, versionOrAgent, name, since]: ScoreSubject,
): { evidence: Evidence; put(next: Evidence): void } | undefined {
  const { tx } = app;
  if (kind === "agent") {
    const arm = readVariants(tx, versionOrAgent).arms.find(
      (one) => one.name === name && one.since === since,
    );
    return (
      arm && { evidence: arm.evidence, put: (next) => learnVariant(app, versionOrAgent, arm, next) }
    );
  }
  const record = tx.versionScores(versionOrAgent);
  if (record?.since !== since) return undefined;
  const others = record.scores.filter((one) => one[0] !== name);
  return {
    evidence: record.scores.find((one) => one[0] === name)?.[1] ?? NO_EVIDENCE,
    put: (next) =>
      tx.put(keys.versionScores(versionOrAgent), { since, scores: [...others, [name, next]] }),
  };
}
