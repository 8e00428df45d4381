/**
 * POST /v1/chat/completions. The answer is text alone. Tool calls of agents are not shown, because clients would execute them. A question to a person is the
 * text of an answer, and the next message of the chat answers it.
 */
import type { Part, Usage } from "@triad/protocol";
import { questionText } from "../parts/questions.ts";
import { type AnswerEnd, type AnswerParts, Appended, cutBy } from "./shown-answer.ts";

export interface About {
  readonly id: string;
  readonly model: string;
  /** Seconds since the epoch. */
  readonly created: number;
}

const usageOf = ({ tokensIn, tokensOut }: Usage): object => ({
  prompt_tokens: tokensIn,
  completion_tokens: tokensOut,
  total_tokens: tokensIn + tokensOut,
});
const REASONS = { guardrail: "content_filter", length: "length", nothing: "stop" } as const;
const reasonOf = (end: AnswerEnd): string => REASONS[cutBy(end) ?? "nothing"];
/** The text is also the content, because most chat programs show nothing else. */
const refusalOf = (end: AnswerEnd): string | null => (end.type === "end" && end.refusal !== undefined ? end.output : null);
const questionsOf = (end: AnswerEnd): readonly string[] => (end.type === "waits" ? end.questions.map((one) => questionText(one)) : []);

/** The whole answer. Undefined if the client has gone. */
export async function completion(parts: AnswerParts, { id, model, created }: About, notice?: string): Promise<object | undefined> {
  let next = await parts.next();
  while (next.done !== true) next = await parts.next();
  const end = next.value;
  if (end === undefined) return undefined;
  const content = [...(notice === undefined ? [] : [notice]), ...(end.type === "end" ? [end.output] : questionsOf(end))].join("\n\n");
  return {
    ...{ id, object: "chat.completion", created, model },
    choices: [{ index: 0, message: { role: "assistant", content, refusal: refusalOf(end) }, logprobs: null, finish_reason: reasonOf(end) }],
    usage: usageOf(end.usage),
  };
}

/** The answer as it is written: one JSON object after the other. */
export async function* completionChunks(
  parts: AnswerParts,
  { id, model, created }: About,
  withUsage: boolean,
): AsyncGenerator<object, void> {
  const chunk = (choices: readonly object[], usage: object | null = null): object => ({
    ...{ id, object: "chat.completion.chunk", created, model, choices },
    ...(withUsage ? { usage } : {}),
  });
  const delta = (fields: object, reason: string | null = null): object =>
    chunk([{ index: 0, delta: fields, logprobs: null, finish_reason: reason }]);
  const shown = new Appended();
  try {
    yield delta({ role: "assistant", content: "" });
    let next = await parts.next();
    for (; next.done !== true; next = await parts.next()) {
      const text = appendedBy(next.value, shown);
      if (text !== "") yield delta({ content: text });
    }
    const end = next.value;
    if (end === undefined) return;
    for (const question of questionsOf(end)) {
      shown.breakHere();
      yield delta({ content: shown.add(question) });
    }
    const refusal = refusalOf(end);
    yield delta(refusal === null ? {} : { refusal }, reasonOf(end));
    if (withUsage) yield chunk([], usageOf(end.usage));
  } finally {
    await parts.return(undefined);
  }
}

/** Text that has become void stays on the screen. What counts instead follows as a paragraph of its own. */
function appendedBy(part: Part, shown: Appended): string {
  if (part.type === "text") return shown.add(part.text);
  shown.breakHere();
  return part.type === "void" && part.kept !== "" ? shown.add(part.kept) : "";
}
