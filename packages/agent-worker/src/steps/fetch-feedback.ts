/** Reads the routing feedback (`lessons`) that the cluster has collected from earlier tasks. */
import { type Dispatch, type LessonQuery, limits, type NearLessons } from "@triad/protocol";
import type { TranscriptReader } from "../ports.ts";

/** Returns the feedback that is nearest to a text, or undefined if the cluster can't search it. */
export async function fetchFeedback(
  reader: TranscriptReader,
  { task }: Dispatch,
  query: LessonQuery,
): Promise<readonly NearLessons[] | undefined> {
  if (query.vector.length > limits.LESSON_DIM_MAX) return undefined;
  // `readMemory` carries several kinds of query. Its paging fields `before` and `most` are
  // required, but a feedback query needs neither.
  const reply = await reader.ask({ kind: "readMemory", task, before: 0, most: 0, lessons: query });
  return reply.kind === "memory" ? reply.lessons : undefined;
}
