/**
 * Evaluates a task after it has ended, for example by a model that grades its answer. Each of the
 * team's scores is computed by a task of the built-in scoring agent. So it has attempts, a timeout
 * and recorded model calls like any other, and fails on its own. A task with the field `scores` is
 * such a scoring task. Chat titles are written in the same way.
 *
 * - S1: Such a task sees the conversation as the scored task left it (pinned-view.ts). It has a
 *   conversation of its own, so nothing waits for it.
 * - S2: It is in no list, count or limit of tasks, and has no events. It is removed together with
 *   the scored task.
 */
import {
  hasShare,
  idIn,
  REASON_LENGTH_MAX,
  SCORING_AGENT,
  SCORINGS_OPEN_MAX,
  spaceOf,
  TITLE_TASK,
  utf8Bytes,
} from "@triad/protocol";
import { readShare } from "../../accounts/shares.ts";
import { hashToFraction } from "../../hash-to-fraction.ts";
import type { TaskRecord } from "../../records/records.ts";
import { NO_OUTCOME, SCORING_PREFIX, type ScoreResult } from "../../records/score-records.ts";
import { removeScorings } from "../../retention/removal.ts";
import type { Application } from "../../store/application.ts";
import { addTask } from "../../tasks/lifecycle/open-task.ts";
import { beginTitle, storeGeneratedTitle } from "../chats/chat-titles.ts";
import { hasFailed, putOutcome } from "./count-scores.ts";

const truncateReason = (text: string): string =>
  text.length <= REASON_LENGTH_MAX ? text : `${text.slice(0, REASON_LENGTH_MAX).toWellFormed()}…`;

/**
 * Starts to score and title an ended task, or stores the result of a scoring task. Called after
 * each command for the tasks that it has ended.
 */
export function handleTaskEnded(app: Application, id: string, lastEventSeq: number): void {
  const { tx } = app;
  const task = tx.task(id);
  if (task?.phase !== "ended" || (task.parent ?? task.background) !== undefined) return;
  // A temporary chat is neither scored nor titled, so that no other model reads it.
  if (task.isTemporary) return;
  if (task.scores !== undefined) {
    if (task.scores.name === TITLE_TASK) storeGeneratedTitle(app, task, task.scores.task);
    else recordScore(app, task, task.scores);
    return;
  }
  beginTitle(app, task, () =>
    hasScoringCapacity(app, task)
      ? openScoringTask(app, task, TITLE_TASK, lastEventSeq).task
      : undefined,
  );
  // `share` is the sampling rate. The hash is of the conversation, so all its tasks are scored or
  // none.
  const declaredScores =
    task.status === "cancelled" ? [] : (tx.agent(SCORING_AGENT)?.manifest.scores ?? []);
  const sampled = declaredScores.filter(
    ({ share }) => hashToFraction(`score ${task.conversation}`) < share,
  );
  // The outcome is the record of a task's scores. A failure may count as 0 even without any.
  const outcome = sampled.length > 0 || hasFailed(task) ? tx.outcome(id) : undefined;
  if (sampled.length === 0 && outcome === undefined) return;
  putOutcome(app, task, {
    ...(outcome ?? NO_OUTCOME),
    scores: sampled.map(({ name }) => openScoringTask(app, task, name, lastEventSeq)),
  });
}

/** Open scoring tasks are limited, and each tenant gets only a share of that limit. */
const hasScoringCapacity = ({ tx }: Application, { id }: TaskRecord): boolean =>
  hasShare(readShare(tx, spaceOf(id)).scorings, tx.meta().scorings ?? 0, SCORINGS_OPEN_MAX);

function openScoringTask(
  app: Application,
  scoredTask: TaskRecord,
  name: string,
  sees: number,
): ScoreResult {
  if (!hasScoringCapacity(app, scoredTask)) {
    const openCount = readShare(app.tx, spaceOf(scoredTask.id)).scorings;
    app.emit({ kind: "scored", task: scoredTask.id, name, score: null, hasFailed: true });
    return { name, score: null, error: `skipped, because ${openCount} scores were waiting` };
  }
  const task = idIn(
    spaceOf(scoredTask.id),
    `${SCORING_PREFIX}${app.sha256(utf8Bytes(`${scoredTask.id} ${name} ${app.seq}`)).slice(0, 24)}`,
  );
  const request = {
    input: name,
    observations: [],
    facts: {},
    strategy: { kind: "single" },
    maxTransitions: 0,
    to: SCORING_AGENT,
  } as const;
  const scores = { task: scoredTask.id, name, sees };
  addTask(
    app,
    { type: "OpenTask", task, conversation: task, requestDigest: "", ...request, assign: [] },
    { scores },
  );
  return { name, task };
}

/** The step's `quality` is the score, and its output the reason. */
function recordScore(
  app: Application,
  { id, quality, output, error, status }: TaskRecord,
  target: NonNullable<TaskRecord["scores"]>,
): void {
  const scoredTask = app.tx.task(target.task);
  const outcome = app.tx.outcome(target.task);
  if (scoredTask === undefined || outcome === undefined) return;
  const reason = typeof output === "string" ? output : (output?.head ?? "");
  const reasonOrError =
    status === "completed"
      ? reason === ""
        ? {}
        : { reason: truncateReason(reason) }
      : { error: truncateReason(error?.message ?? status) };
  const result: ScoreResult = {
    name: target.name,
    task: id,
    score: quality ?? null,
    ...reasonOrError,
  };
  putOutcome(app, scoredTask, {
    ...outcome,
    scores: outcome.scores.map((one) => (one.task === id ? result : one)),
  });
  app.emit({
    kind: "scored",
    task: target.task,
    name: target.name,
    score: quality ?? null,
    hasFailed: status !== "completed",
  });
}

/** Call this when an ended task is reopened. Removes its scores, and keeps its ratings. */
export function removeScores(app: Application, task: TaskRecord): void {
  const outcome = app.tx.outcome(task.id);
  if (outcome === undefined) return;
  removeScorings(app, outcome.scores);
  putOutcome(app, task, { ...outcome, scores: [] });
}
