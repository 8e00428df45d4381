/**
 * A nearest-neighbour search over routing feedback (`lessons`): the vectors of past messages that
 * were right for an agent (`fits`), wrong for it (`misfits`), or rated by a user.
 *
 * It serves teams that route with their own embedding model. Only a worker has that model, and only
 * a coordinator has the feedback. So the worker sends the vector of a new message, and gets the few
 * feedback items that are nearest to it.
 */
import { hash } from "node:crypto";
import { type LessonQuery, limits, type NearLessons, type TextRating } from "@triad/protocol";
import { readNetFeedback } from "../../rules/state/learning/feedback-store.ts";
import { keys } from "../../rules/state/records/keys.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

/** The search reads only the dimensions in which a text is strongest, however large the model. */
const DIMENSIONS_READ = 192;

interface FeedbackItem {
  readonly isGood: boolean;
  /** Only a rating has one. */
  readonly rater?: string;
}

interface Embedding extends FeedbackItem {
  readonly model: string;
  readonly vector: Uint8Array;
  /** The bytes of `vector` as signed numbers. `norm` is their Euclidean length. */
  readonly values: Int8Array;
  readonly norm: number;
}

interface AgentFeedback {
  readonly embedded: readonly Embedding[];
  /** The number of its right texts, with or without a vector. */
  readonly right: number;
}

const countPositive = (lessons: readonly FeedbackItem[]): number =>
  lessons.filter(({ isGood }) => isGood).length;

export class FeedbackSearch {
  private readonly agents = new Map<string, AgentFeedback>();

  /** Call this when an agent has learned something. */
  invalidate(agent: string): void {
    this.agents.delete(agent);
  }

  findNearest(tx: StateReader, query: LessonQuery): readonly NearLessons[] {
    const isComparable = ({ model, vector }: Embedding): boolean =>
      model === query.model && vector.length === query.vector.length;
    const agents = query.agents.map((agent) => {
      const lessons = this.agents.get(agent) ?? loadFeedback(tx, agent);
      this.agents.set(agent, lessons);
      return { agent, right: lessons.right, comparable: lessons.embedded.filter(isComparable) };
    });
    const all = agents.flatMap(({ comparable }) => comparable);
    const nearest = selectNearest(new Int8Array(query.vector), all);
    return agents.map(({ agent, right, comparable }) => {
      const near = comparable.filter((lesson) => nearest.has(lesson));
      return {
        agent,
        ...splitByKind(near),
        // Positive feedback that is not sent is counted: it is too far away, or lacks this model's
        // vector.
        distant: countPositive(comparable) - countPositive(near),
        unembedded: right - countPositive(comparable),
      };
    });
  }
}

function loadFeedback(tx: StateReader, agent: string): AgentFeedback {
  const { fits, misfits, ratings } = readNetFeedback(tx, agent);
  const lessons = [
    ...fits.map((vector) => ({ vector, isGood: true })),
    ...misfits.map((vector) => ({ vector, isGood: false })),
    ...ratings,
  ];
  const embedded = lessons.flatMap((lesson): Embedding[] => {
    const key = keys.lessonVector(agent, hash("sha256", lesson.vector, "hex"));
    const record = tx.get(key);
    if (record === undefined) return [];
    const vector = new Uint8Array(Buffer.from(record.vector, "base64"));
    const values = new Int8Array(vector.buffer);
    const norm = Math.sqrt(values.reduce((sum, value) => sum + value * value, 0)) || 1;
    return [{ ...lesson, model: record.model, vector, values, norm }];
  });
  return { embedded, right: countPositive(lessons) };
}

function selectNearest(
  queryVector: Int8Array,
  lessons: readonly Embedding[],
): ReadonlySet<Embedding> {
  if (lessons.length <= limits.NEAR_LESSONS_MAX) return new Set(lessons);
  const topDimensions = [...queryVector.keys()]
    .sort((a, b) => Math.abs(queryVector[b]!) - Math.abs(queryVector[a]!))
    .slice(0, DIMENSIONS_READ);
  const scored = lessons.map((lesson) => {
    let dotProduct = 0;
    for (const i of topDimensions) dotProduct += queryVector[i]! * lesson.values[i]!;
    return { lesson, score: dotProduct / lesson.norm };
  });
  scored.sort((a, b) => b.score - a.score);
  return new Set(scored.slice(0, limits.NEAR_LESSONS_MAX).map(({ lesson }) => lesson));
}

function splitByKind(
  lessons: readonly Embedding[],
): Pick<NearLessons, "fits" | "misfits" | "ratings"> {
  const fits: Uint8Array[] = [];
  const misfits: Uint8Array[] = [];
  const ratings: TextRating[] = [];
  for (const { vector, isGood, rater } of lessons) {
    if (rater !== undefined) ratings.push({ vector, isGood, rater });
    else if (isGood) fits.push(vector);
    else misfits.push(vector);
  }
  return { fits, misfits, ratings };
}
