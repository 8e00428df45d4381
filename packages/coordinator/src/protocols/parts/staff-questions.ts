/** Keeps the questions for the staff, and their answers, out of what a user reads. */
import type { AnyPart } from "@triad/protocol";

/** For protocols that have only text. */
export const WAITS_FOR_STAFF = "This request waits for a decision of the staff.";

export async function* hideStaffQuestions(
  parts: AsyncIterable<AnyPart>,
): AsyncGenerator<AnyPart, void> {
  const openQuestions = new Set<string>();
  const staffCalls = new Set<string>();
  for await (const part of parts) {
    if (part.type === "question" && part.answeredBy === "staff") {
      openQuestions.add(part.id);
      if (part.call !== undefined) staffCalls.add(part.call);
    } else if (part.type === "answer" && openQuestions.has(part.id)) {
      openQuestions.delete(part.id);
    } else if (part.type === "result" && part.refused === true && staffCalls.has(part.id)) {
      // For the AI SDK, a call is denied only after a request for its approval.
      yield {
        type: "result",
        step: part.step,
        id: part.id,
        error: "The staff did not allow this.",
      };
    } else {
      yield part.type === "waits" && openQuestions.size > 0 ? { ...part, forStaff: true } : part;
    }
  }
}
