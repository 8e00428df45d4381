/**
 * Removes the questions for reviewers (`answeredBy: "staff"`), and their answers, from the parts
 * that a user reads. The user only learns that the task waits for a reviewer.
 */
import type { AnyPart } from "@triad/protocol";

/** For protocols that have only text. */
export const WAITS_FOR_REVIEWER = "This request waits for a decision of the staff.";

/** @param parts all parts of a task so far */
export function waitsForReviewer(parts: readonly AnyPart[]): boolean {
  const answered = new Set(parts.flatMap((part) => (part.type === "answer" ? [part.id] : [])));
  return (
    parts.at(-1)?.type !== "end" &&
    parts.some(
      (part) => part.type === "question" && part.answeredBy === "staff" && !answered.has(part.id),
    )
  );
}

export async function* hideReviewerQuestions(
  parts: AsyncIterable<AnyPart> | Iterable<AnyPart>,
): AsyncGenerator<AnyPart, void> {
  /** The open questions for reviewers: the question's id → the call that it approves, if any. */
  const openQuestions = new Map<string, string | undefined>();
  /** For each call, the message that the user gets if the call is denied. */
  const refusals = new Map<string | undefined, string>();
  for await (const part of parts) {
    if (part.type === "question" && part.answeredBy === "staff") {
      openQuestions.set(part.id, part.call);
    } else if (part.type === "answer" && openQuestions.has(part.id)) {
      const how = part.answer === undefined ? "has not decided" : "did not allow";
      refusals.set(openQuestions.get(part.id), `The staff ${how} this.`);
      openQuestions.delete(part.id);
    } else if (part.type === "result" && part.refused === true && refusals.has(part.id)) {
      // Becomes an error, because the AI SDK accepts a denial only after an approval request.
      yield {
        type: "result",
        step: part.step,
        id: part.id,
        error: refusals.get(part.id) ?? "",
      };
    } else {
      yield part.type === "waits" && openQuestions.size > 0 ? { ...part, forStaff: true } : part;
    }
  }
}
