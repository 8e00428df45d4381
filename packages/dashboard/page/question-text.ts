/** Splits a question to a person into what is asked and its details. Pure. */
import { describeStopQuestion, summarizeJson } from "@triad/protocol/internal";
import { approvalIn, questionWords, type WaitingView } from "@triad/protocol/words";

type Question = Pick<WaitingView, "question" | "name" | "error" | "tool" | "stop">;

export interface QuestionText {
  readonly title: string;
  /** For an approval: the tool's arguments, as JSON text. */
  readonly input?: string;
  /** For an approval: what the reviewer must know of earlier calls. */
  readonly warning?: string;
}

export function splitQuestion(question: Question): QuestionText {
  const text = questionWords(question);
  if (question.stop !== undefined) return { title: describeStopQuestion(text).reason };
  // The first line of an approval has the arguments as JSON.
  const [line = "", ...rest] = text.split("\n");
  const call = line.startsWith("May the tool") ? approvalIn(line) : undefined;
  const { tool } = question;
  const name = tool?.name ?? call?.name;
  if (name === undefined) return { title: text };
  return {
    title: `May the tool “${name}” be called?`,
    input: tool === undefined ? (call?.arguments ?? "") : JSON.stringify(tool.arguments),
    warning: rest.join("\n").trim(),
  };
}

/** As one line of a list. */
export function summarizeQuestion(question: Question): string {
  const { title, input = "{}" } = splitQuestion(question);
  return input === "{}" ? title : `${title} ${summarizeJson(input)}`;
}
