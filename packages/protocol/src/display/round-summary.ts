/**
 * Describes the rounds of a model for people, for the dashboard and the CLI. A round is one model
 * response, with the results of its tool calls.
 */
import type { StepView } from "../api/api-types.ts";
import { findParts, joinTextParts, type MessagePart } from "../conversation/index.ts";
import type { ConversationMessage } from "../conversation/message.ts";
import { extractThoughts } from "../conversation/shown.ts";
import { textOf } from "../tasks/effect-kinds.ts";
import type { Json } from "../text/json.ts";

export interface CallWords {
  readonly tool: string;
  readonly input: Json;
  /** What the model was told. Empty if the event is cut before it. */
  readonly result: string;
  readonly hasFailed: boolean;
}

export interface RoundWords {
  readonly isSummary: boolean;
  /** What the model said, or the summary. */
  readonly text: string;
  readonly calls: readonly CallWords[];
  /** Why the model had to answer again. */
  readonly reply: string | undefined;
  /**
   * What Triad did about a request that the provider rejected, about rounds that repeat, and about
   * a message that a guardrail has rewritten.
   */
  readonly remarks?: readonly string[];
  readonly thoughts?: string;
  readonly sources?: readonly { readonly url?: string; readonly title?: string }[];
}

export function describeRound(messages: readonly ConversationMessage[]): RoundWords {
  const results = findParts(messages, "tool-result");
  const calls = findParts(messages, "tool-call").map(
    ({ toolCallId, toolName = "", input = {}, used: parsedInput = input }): CallWords => {
      const { type = "", value } =
        results.find((result) => result.toolCallId === toolCallId)?.output ?? {};
      const hasFailed = type.startsWith("error");
      const result = hasFailed
        ? ((value as { readonly error?: Json } | null | undefined)?.error ?? value)
        : value;
      return {
        tool: toolName,
        input: parsedInput,
        result: result === undefined ? "" : textOf(result),
        hasFailed,
      };
    },
  );
  const [summary] = findParts(messages, "summary");
  const parts = messages.flatMap((message) => message.parts);
  const remarks = parts.flatMap(describeIntervention);
  const { all: thoughts } = extractThoughts(parts);
  const sources = parts.filter(({ type }) => type === "source") as NonNullable<
    RoundWords["sources"]
  >;
  return {
    isSummary: summary !== undefined,
    text: summary?.text ?? joinTextParts(messages),
    calls,
    ...(thoughts !== "" && { thoughts }),
    ...(sources.length > 0 && { sources }),
    reply: findParts(messages, "again")[0]?.text,
    ...(remarks.length === 0 ? {} : { remarks }),
  };
}

const LEFT_OUT = { files: "the files of ", contents: "all but the calls of ", all: "" };

/** Such as "Left out: the files of event 4. The reason: …". */
export function leftOutWords({
  events = [],
  thoughtsUpTo,
  tokens,
  why = "",
}: Partial<Extract<MessagePart, { type: "left-out" }>>): string {
  const omissions = events.map(
    ({ from, to, what }) =>
      LEFT_OUT[what] + (from === to ? `event ${to}` : `events ${from} to ${to}`),
  );
  if (thoughtsUpTo !== undefined) omissions.push(`the thoughts up to event ${thoughtsUpTo}`);
  const limit = tokens === undefined ? "" : `Requests now have at most ${tokens} tokens. `;
  return `${omissions.length === 0 ? "" : `Left out: ${omissions.join("; ")}. `}${limit}The reason: ${why}`;
}

function describeIntervention(part: MessagePart): readonly string[] {
  if (part.type === "left-out") return part.why === undefined ? [] : [leftOutWords(part)];
  if (part.type === "checked")
    return part.text === undefined ? [] : [`A guardrail rewrote the message: ${part.text}`];
  return (part.type === "repeated" || part.type === "note") && part.text !== undefined
    ? [`The model was told: ${part.text}`]
    : [];
}

/** Such as `One moment. find({"id":7}) → LH 400`. */
export function roundLine({ text, calls, reply, remarks = [] }: RoundWords): string {
  const callTexts = calls.map(
    ({ tool, input, result, hasFailed }) =>
      `${tool}(${JSON.stringify(input)}) ${hasFailed ? "failed:" : "→"} ${result}`,
  );
  return [
    text,
    callTexts.join("; "),
    reply === undefined ? "" : `(was told: ${reply})`,
    ...remarks.map((one) => `(${one})`),
  ]
    .filter((one) => one !== "")
    .join(" ");
}

/** Such as "3", or "3–12" for joined rounds. */
export function stepNumbers({ n, joined }: Pick<StepView, "n" | "joined">): string {
  return joined === undefined ? String(n) : `${joined.from}–${n}`;
}

export const refusalWords = (refusal: "input" | "output"): string =>
  `A guardrail refused the ${refusal === "input" ? "message" : "answer"}.`;
