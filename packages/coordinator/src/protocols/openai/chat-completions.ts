/**
 * Builds the response of POST /v1/chat/completions: the answer's text, with its sources and
 * reasoning. The agents' tool calls are not shown, because clients would execute them. A question
 * to a person is sent as the response's text, and the chat's next message answers it.
 */
import type { AnyPart, SourcePart, Usage } from "@triad/protocol";
import { formatQuestion } from "../parts/questions.ts";
import {
  type AnswerEnd,
  type AnswerParts,
  Appended,
  cutBy,
  endsText,
  toCitations,
} from "./shown-answer.ts";

/** The metadata that a response and each of its chunks carry. */
export interface About {
  readonly id: string;
  readonly model: string;
  /** Seconds since the epoch. */
  readonly created: number;
}

const toUsage = ({ tokensIn, tokensOut }: Usage): object => ({
  prompt_tokens: tokensIn,
  completion_tokens: tokensOut,
  total_tokens: tokensIn + tokensOut,
});
const REASONS = { guardrail: "content_filter", length: "length", nothing: "stop" } as const;
const toFinishReason = (end: AnswerEnd): string => REASONS[cutBy(end) ?? "nothing"];
/**
 * The `refusal` field. The same text is also sent as content, because most clients show only that.
 */
const getRefusal = (end: AnswerEnd): string | null =>
  end.type === "end" && end.refusal !== undefined ? end.output : null;
const formatQuestions = (end: AnswerEnd): readonly string[] =>
  end.questions.map((one) => formatQuestion(one));

/** The whole answer. Undefined if the client has gone. */
export async function createCompletion(
  parts: AnswerParts,
  { id, model, created }: About,
  notice?: string,
): Promise<object | undefined> {
  const sources: SourcePart[] = [];
  const reasoningBuffer = new Appended();
  let reasoning = "";
  let next = await parts.next();
  for (; next.done !== true; next = await parts.next()) {
    if (next.value.type === "source") sources.push(next.value);
    reasoning += getReasoningDelta(next.value, reasoningBuffer);
  }
  const end = next.value;
  if (end === undefined) return undefined;
  const content = [
    ...(notice === undefined ? [] : [notice]),
    ...(end.type === "end" ? [end.output] : []),
    ...formatQuestions(end),
  ].join("\n\n");
  const optionalFields = {
    ...toAnnotations(sources, content.length),
    ...(reasoning === "" ? {} : { reasoning_content: reasoning }),
  };
  const message = { role: "assistant", content, refusal: getRefusal(end), ...optionalFields };
  return {
    id,
    object: "chat.completion",
    created,
    model,
    choices: [{ index: 0, message, logprobs: null, finish_reason: toFinishReason(end) }],
    usage: toUsage(end.usage),
  };
}

/** Streams the answer as it is written, one chunk object after the other. */
export async function* streamCompletion(
  parts: AnswerParts,
  { id, model, created }: About,
  withUsage: boolean,
): AsyncGenerator<object, void> {
  const chunk = (choices: readonly object[], usage: object | null = null): object => ({
    id,
    object: "chat.completion.chunk",
    created,
    model,
    choices,
    ...(withUsage ? { usage } : {}),
  });
  const delta = (fields: object, reason: string | null = null): object =>
    chunk([{ index: 0, delta: fields, logprobs: null, finish_reason: reason }]);
  const [textBuffer, reasoningBuffer] = [new Appended(), new Appended()];
  try {
    yield delta({ role: "assistant", content: "" });
    let next = await parts.next();
    for (; next.done !== true; next = await parts.next()) {
      const text = getTextDelta(next.value, textBuffer);
      if (text !== "") yield delta({ content: text });
      const reasoning = getReasoningDelta(next.value, reasoningBuffer);
      if (reasoning !== "") yield delta({ reasoning_content: reasoning });
      if (next.value.type === "source" && next.value.url !== undefined)
        yield delta(toAnnotations([next.value], textBuffer.length));
    }
    const end = next.value;
    if (end === undefined) return;
    for (const question of formatQuestions(end)) {
      textBuffer.breakHere();
      yield delta({ content: textBuffer.add(question) });
    }
    const refusal = getRefusal(end);
    yield delta(refusal === null ? {} : { refusal }, toFinishReason(end));
    if (withUsage) yield chunk([], toUsage(end.usage));
  } finally {
    await parts.return(undefined);
  }
}

/**
 * This protocol can't retract text. If text is discarded (`void`), it stays on the screen, and the
 * valid text follows as a new paragraph.
 */
function getTextDelta(part: AnyPart, buffer: Appended): string {
  if (part.type === "text") return buffer.add(part.text);
  if (endsText(part)) buffer.breakHere();
  return part.type === "void" && part.kept !== "" ? buffer.add(part.kept) : "";
}

function getReasoningDelta(part: AnyPart, buffer: Appended): string {
  if (part.type !== "reasoning" || part.text === "") return "";
  if (part.at === 0) buffer.breakHere();
  return buffer.add(part.text);
}

function toAnnotations(sources: readonly SourcePart[], at: number): object {
  const annotations = sources
    .flatMap((source) => toCitations(source, at))
    .map((one) => ({ type: "url_citation", url_citation: one }));
  return annotations.length === 0 ? {} : { annotations };
}
