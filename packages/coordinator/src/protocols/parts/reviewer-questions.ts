/** Keeps the questions for the staff, and their answers, out of what a user reads. */
import type { AnyPart } from "@triad/protocol";

/** For protocols that have only text. */
export const WAITS_FOR_REVIEWER = "This request waits for a decision of the staff.";

export async function* hideReviewerQuestions(
  parts: AsyncIterable<AnyPart>,
): AsyncGenerator<AnyPart, void> {
  /** Each with the call that it approves. */
  const openQuestions = new Map<string, string | undefined>();
  /** By call: what a user reads if it is refused. */
  const refusals = new Map<string | undefined, string>();
  for await (const part of parts) {
    if (part.type === "question" && part.answeredBy === "staff") {
      openQuestions.set(part.id, part.call);
    } else if (part.type === "answer" && openQuestions.has(part.id)) {
      const how = part.answer === undefined ? "has not decided" : "did not allow";
      refusals.set(openQuestions.get(part.id), `The staff ${how} this.`);
      openQuestions.delete(part.id);
    } else if (part.type === "result" && part.refused === true && refusals.has(part.id)) {
      // For the AI SDK, a call is denied only after a request for its approval.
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
