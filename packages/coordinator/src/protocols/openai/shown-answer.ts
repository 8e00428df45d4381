/**
 * Shared by the Chat Completions and Responses APIs: selects the parts of a task that belong to one
 * request, computes that request's usage, and collects the open questions.
 */
import type {
  AnyPart,
  QuestionPart,
  SourcePart,
  TaskEnds,
  Usage,
  WaitsPart,
} from "@triad/protocol";
import { NO_USAGE, sumUsage } from "../../rules/state/store/usage.ts";
import { isBackgroundId } from "../chats/background-questions.ts";
import { WAITS_FOR_REVIEWER } from "../parts/reviewer-questions.ts";
import { TaskFailed } from "./errors.ts";

/** If the task has ended, `questions` are those of background tasks. */
export type AnswerEnd = (WaitsPart | TaskEnds) & {
  readonly questions: readonly Pick<QuestionPart, "text" | "choices">[];
};
export type AnswerParts = AsyncGenerator<AnyPart, AnswerEnd | undefined>;

/**
 * The parts up to the end of the task, or until it waits for a person. Returns that end, or nothing
 * if the reader has gone.
 * @param answeredQuestionId if the request answered a question, only what came after it
 * @throws TaskFailed
 */
export async function* answerParts(
  parts: AsyncIterable<AnyPart>,
  answeredQuestionId?: string,
): AnswerParts {
  const openQuestions = new Map<string, QuestionPart>();
  let belongsToRequest = answeredQuestionId === undefined;
  let earlierUsage = NO_USAGE;
  for await (const part of parts) {
    if (part.type === "question") openQuestions.set(part.id, part);
    if (part.type === "answer") openQuestions.delete(part.id);
    if (part.type === "end") {
      if (part.status !== "completed" && part.steeredBy === undefined)
        throw new TaskFailed(
          part.error ?? { code: "TRIAD_TASK_FAILED", message: `the task is ${part.status}` },
        );
      const questions = [...openQuestions.values()].filter(({ id }) => isBackgroundId(id));
      return { ...part, usage: subtractUsage(part.usage, earlierUsage), questions };
    }
    if (part.type === "waits") {
      const questions = [
        ...(part.forStaff ? [{ text: WAITS_FOR_REVIEWER }] : []),
        ...openQuestions.values(),
      ];
      // A question that is still open after its answer means that the answer was rejected.
      if (belongsToRequest || openQuestions.has(answeredQuestionId ?? ""))
        return { ...part, usage: subtractUsage(part.usage, earlierUsage), questions };
    } else if (belongsToRequest) yield part;
    else if (part.type === "stepEnd") earlierUsage = sumUsage(earlierUsage, part.usage);
    else if (part.type === "answer" && part.id === answeredQuestionId) {
      earlierUsage = sumUsage(earlierUsage, part.usage);
      belongsToRequest = true;
    }
  }
  return undefined;
}

/** Why the answer was cut short, if it was. */
export function cutBy(end: AnswerEnd): "guardrail" | "length" | undefined {
  if (end.type !== "end") return undefined;
  return end.refusal !== undefined ? "guardrail" : end.cutShort === true ? "length" : undefined;
}

const subtractUsage = (all: Usage, before: Usage): Usage => ({
  tokensIn: Math.max(0, all.tokensIn - before.tokensIn),
  tokensOut: Math.max(0, all.tokensOut - before.tokensOut),
  costUsd: Math.max(0, all.costUsd - before.costUsd),
});

/** Whether the text after this part is a paragraph, or a message, of its own. */
export const endsText = ({ type }: AnyPart): boolean =>
  !["text", "reasoning", "source", "data", "progress", "called"].includes(type);

/**
 * OpenAI can only cite URLs. Triad does not know which words a source supports, so each citation
 * points at the end of the text.
 */
export const toCitations = ({ url, title = "" }: SourcePart, at: number): readonly object[] =>
  url === undefined ? [] : [{ url, title, start_index: at, end_index: at }];

/** Joins texts for clients that can only append. Paragraphs are kept apart. */
export class Appended {
  private text = "";
  private needsSeparator = false;

  /** The next text is a paragraph of its own. */
  breakHere(): void {
    this.needsSeparator = this.text !== "";
  }

  get length(): number {
    return this.text.length;
  }

  /** Returns what to append. */
  add(text: string): string {
    const gap = this.needsSeparator && !this.text.endsWith("\n") ? "\n\n" : "";
    this.needsSeparator = false;
    this.text += gap + text;
    return gap + text;
  }
}
