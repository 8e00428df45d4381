/**
 * Stores routing feedback (`lessons`): examples from which the router learns which messages belong
 * to an agent. If "Where is my parcel?" was corrected from sales to shipping, it is among the
 * `misfits` of sales and the `fits` of shipping. Users' `ratings` are a third list. Each list has a
 * limit.
 *
 * Only vectors are stored, never texts. The vector of the built-in embedding identifies a text. If
 * the team has an embedding model, its vector is kept too, as long as a feedback item needs it.
 */
import {
  effectKind,
  limits,
  MEANING_DIM,
  parsedJson,
  ROUTING_AGENT,
  type TextRating,
} from "@triad/protocol";
import type { LessonsRecord, LessonVectorRecord } from "../records/feedback-records.ts";
import { keys } from "../records/keys.ts";
import type { TaskRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";
import type { StateReader } from "../store/state-reader.ts";
import { checkReachable } from "./candidates.ts";

/** What a feedback item is about. `text` is the built-in vector of the task's input. */
export interface FeedbackSubject {
  readonly task: TaskRecord;
  readonly agent: string;
  readonly text: Uint8Array;
}

export function readFeedback(tx: StateReader, agent: string): Required<LessonsRecord> {
  const stored = tx.get(keys.lessons(agent));
  return { fits: [], misfits: [], ratings: [], ...stored };
}

export function listTexts({ fits, misfits, ratings = [] }: LessonsRecord): readonly Uint8Array[] {
  return [...fits, ...misfits, ...ratings.map(({ vector }) => vector)];
}

const isSameVector = (a: Uint8Array, b: Uint8Array): boolean =>
  a.every((value, i) => value === b[i]);

/** Reads the feedback that counts. A good and a bad rating of the same text cancel each other. */
export function readNetFeedback(tx: StateReader, agent: string): Required<LessonsRecord> {
  const lessons = readFeedback(tx, agent);
  const ratings: TextRating[] = [];
  for (const rating of lessons.ratings) {
    const opposite = ratings.findIndex(
      ({ vector, isGood }) => isGood !== rating.isGood && isSameVector(vector, rating.vector),
    );
    if (opposite < 0) ratings.push(rating);
    else ratings.splice(opposite, 1);
  }
  return { ...lessons, ratings };
}

/**
 * Adds a text, and replaces all that the agent has learned about the same text. If the list is
 * full, the oldest item is dropped.
 */
export function addFeedback(
  app: Application,
  subject: FeedbackSubject,
  kind: "fits" | "misfits",
): void {
  changeFeedback(app, subject, ({ fits, misfits, ratings }, text) => {
    const isOther = (known: Uint8Array): boolean => !isSameVector(known, text);
    const otherFeedback = {
      fits: fits.filter(isOther),
      misfits: misfits.filter(isOther),
      ratings: ratings.filter(({ vector }) => isOther(vector)),
    };
    return { ...otherFeedback, [kind]: [...otherFeedback[kind], text].slice(-limits.LESSONS_MAX) };
  });
}

/**
 * Adds a rating, which replaces the user's earlier rating of the text. Ratings are limited per user
 * and per text, so that neither can push out all others.
 */
export function addRating(
  app: Application,
  subject: FeedbackSubject,
  rater: string,
  isGood: boolean,
): void {
  changeFeedback(app, subject, (lessons, vector) => {
    const hasText = (rating: TextRating): boolean => isSameVector(rating.vector, vector);
    const hasRater = (rating: TextRating): boolean => rating.rater === rater;
    const others = lessons.ratings.filter((rating) => !(hasRater(rating) && hasText(rating)));
    const all = [...others, { vector, rater, isGood }];
    const surplus = new Set([
      ...all.filter(hasRater).slice(0, -limits.USER_RATINGS_MAX),
      ...all.filter(hasText).slice(0, -limits.TEXT_RATINGS_MAX),
    ]);
    const ratings = all.filter((rating) => !surplus.has(rating)).slice(-limits.RATINGS_MAX);
    return { ...lessons, ratings };
  });
}

export function forgetFeedback(app: Application, agent: string): void {
  if (app.tx.get(keys.lessons(agent)) === undefined) return;
  for (const text of listTexts(readFeedback(app.tx, agent))) removeVector(app, agent, text);
  app.tx.remove(keys.lessons(agent));
}

function changeFeedback(
  app: Application,
  { task, agent, text }: FeedbackSubject,
  change: (lessons: Required<LessonsRecord>, text: Uint8Array) => LessonsRecord,
): void {
  const { tx } = app;
  // A vector of an older embedding can't be compared, and one of zeros says nothing.
  if (text.length !== MEANING_DIM || text.every((value) => value === 0)) return;
  if (agent === ROUTING_AGENT || checkReachable(tx, agent, "user") !== undefined) return;
  const before = readFeedback(tx, agent);
  // The vector is copied, because it may be a view into the buffer of a whole log entry.
  const after = change(before, new Uint8Array(text));
  tx.put(keys.lessons(agent), after);
  const remainingTexts = new Set(listTexts(after));
  for (const old of listTexts(before)) {
    const isKept =
      remainingTexts.has(old) || [...remainingTexts].some((other) => isSameVector(old, other));
    if (!isKept) removeVector(app, agent, old);
  }
  const vector = findModelVector(tx, task);
  if (vector !== undefined) tx.put(keys.lessonVector(agent, app.sha256(text)), vector);
}

function removeVector(app: Application, agent: string, text: Uint8Array): void {
  const key = keys.lessonVector(agent, app.sha256(text));
  if (app.tx.get(key) !== undefined) app.tx.remove(key);
}

/**
 * The embedding model's vector of the task's input. The routing step has recorded it, unless the
 * model failed or was late.
 */
function findModelVector(tx: StateReader, task: TaskRecord): LessonVectorRecord | undefined {
  if (task.firstAgent !== ROUTING_AGENT) return undefined;
  for (const effect of tx.effects(task.id, 1, 0)) {
    if (effectKind(effect).work !== "model" || effect.outcome?.kind !== "returned") continue;
    const { model, vector, result } = Object(parsedJson(effect.outcome.value));
    const isRanking = Array.isArray(result?.candidates);
    if (isRanking && typeof model === "string" && typeof vector === "string")
      return { model, vector };
  }
  return undefined;
}
