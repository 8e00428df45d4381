/**
 * POST /v1/chat/completions. The answer is text, with its sources and thoughts. Tool calls of
 * agents are not shown, because clients would execute them. A question to a person is the text of
 * an answer, and the next message of the chat answers it.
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
/** The text is also the content, because most chat programs show nothing else. */
const getRefusal = (end: AnswerEnd): string | null =>
  end.type === "end" && end.refusal !== undefined ? end.output : null;
const formatQuestions = (end: AnswerEnd): readonly string[] =>
  end.type === "waits" ? end.questions.map((one) => formatQuestion(one)) : [];

/** The whole answer. Undefined if the client has gone. */
export async function createCompletion(
  parts: AnswerParts,
  { id, model, created }: About,
  notice?: string,
): Promise<object | undefined> {
  const sources: SourcePart[] = [];
  const thoughts = new Appended();
  let thought = "";
  let next = await parts.next();
  for (; next.done !== true; next = await parts.next()) {
    if (next.value.type === "source") sources.push(next.value);
    thought += getReasoningDelta(next.value, thoughts);
  }
  const end = next.value;
  if (end === undefined) return undefined;
  const content = [
    ...(notice === undefined ? [] : [notice]),
    ...(end.type === "end" ? [end.output] : formatQuestions(end)),
  ].join("\n\n");
  const more = {
    ...toAnnotations(sources, content.length),
    ...(thought === "" ? {} : { reasoning_content: thought }),
  };
  const message = { role: "assistant", content, refusal: getRefusal(end), ...more };
  return {
    id,
    object: "chat.completion",
    created,
    model,
    choices: [{ index: 0, message, logprobs: null, finish_reason: toFinishReason(end) }],
    usage: toUsage(end.usage),
  };
}

/** The answer as it is written: one JSON object after the other. */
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
  const [shown, thoughts] = [new Appended(), new Appended()];
  try {
    yield delta({ role: "assistant", content: "" });
    let next = await parts.next();
    for (; next.done !== true; next = await parts.next()) {
      const text = getTextDelta(next.value, shown);
      if (text !== "") yield delta({ content: text });
      const thought = getReasoningDelta(next.value, thoughts);
      if (thought !== "") yield delta({ reasoning_content: thought });
      if (next.value.type === "source" && next.value.url !== undefined)
        yield delta(toAnnotations([next.value], shown.length));
    }
    const end = next.value;
    if (end === undefined) return;
    for (const question of formatQuestions(end)) {
      shown.breakHere();
      yield delta({ content: shown.add(question) });
    }
    const refusal = getRefusal(end);
    yield delta(refusal === null ? {} : { refusal }, toFinishReason(end));
    if (withUsage) yield chunk([], toUsage(end.usage));
  } finally {
    await parts.return(undefined);
  }
}

/**
 * Text that has become void stays on the screen. What counts instead follows as a paragraph of its
 * own.
 */
function getTextDelta(part: AnyPart, shown: Appended): string {
  if (part.type === "text") return shown.add(part.text);
  if (endsText(part)) shown.breakHere();
  return part.type === "void" && part.kept !== "" ? shown.add(part.kept) : "";
}

function getReasoningDelta(part: AnyPart, shown: Appended): string {
  if (part.type !== "reasoning" || part.text === "") return "";
  if (part.at === 0) shown.breakHere();
  return shown.add(part.text);
}

function toAnnotations(sources: readonly SourcePart[], at: number): object {
  const annotations = sources
    .flatMap((source) => toCitations(source, at))
    .map((one) => ({ type: "url_citation", url_citation: one }));
  return annotations.length === 0 ? {} : { annotations };
}
