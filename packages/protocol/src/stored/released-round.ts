/**
 * Converts between messages and the older form in which feature level 3 stores a round (one model
 * response, with the results of its tool calls). A model's recorded answer and the rounds of
 * `turn.generate` use the same lists of calls and results.
 */

import {
  type CallPart,
  type ConversationMessage,
  createToolOutput,
  findParts,
  isPlainPart,
  joinTextParts,
  type MessagePart,
  type ResultPart,
  type SummaryPart,
  type ToolOutput,
} from "../conversation/message.ts";
import type { Json } from "../text/json.ts";

interface ReleasedCall {
  readonly id: string;
  readonly name: string;
  readonly input: Json;
  /** What the model sent, if the tool's schema makes values of it that JSON can't hold. */
  readonly sent?: Json;
}

/** "Released" in these names means the format that earlier releases store and read. */
export interface ReleasedRound {
  readonly model: string;
  readonly text: string;
  readonly calls: readonly ReleasedCall[];
  /** In the order of the calls, like `outputs`. */
  readonly results: readonly Json[];
  /** Indexes of the results that are errors. */
  readonly failed?: readonly number[];
  /**
   * The results as their tools want the model to see them. Null: the model gets the result itself.
   */
  readonly outputs?: readonly Json[];
  /** Set if the answer had more than text and calls. */
  readonly parts?: Json;
  /** The message to the model after an answer that could not be used. */
  readonly reply?: string;
}

export type ReleasedText = ReleasedRound | { readonly from: number; readonly summary: string };

/**
 * Converts a round of the older form into messages.
 * @param round may lack any field, because an event's text may be only the beginning of the JSON
 */
export function messagesOfRound(
  by: string,
  round: Partial<ReleasedRound>,
): readonly ConversationMessage[] {
  const { model = "", calls = [], results = [], failed = [], outputs = [], reply } = round;
  const resultParts = calls
    .slice(0, Math.max(results.length, outputs.length))
    .map(({ id, name }, i): ResultPart => {
      const convertedOutput = outputs[i] as ToolOutput | null | undefined;
      const output =
        convertedOutput == null
          ? { output: createToolOutput(results[i] ?? null, failed.includes(i)) }
          : { output: convertedOutput, isConverted: true as const };
      return { type: "tool-result", toolCallId: id, toolName: name, ...output };
    });
  const messages: ConversationMessage[] = [
    { role: "assistant", by, model, parts: restoreParts(round) },
    { role: "tool", by, parts: resultParts },
    {
      role: "triad",
      by,
      model,
      parts: reply === undefined ? [] : [{ type: "again", text: reply }],
    },
  ];
  return messages.filter(({ parts }) => parts.length > 0);
}

/**
 * Rebuilds the parts of a model's response. A tool call's `input` is what the model sent. If the
 * tool's schema has parsed that into another value, `used` has that value.
 */
export function restoreParts({
  text = "",
  calls = [],
  parts,
}: Partial<ReleasedRound>): readonly MessagePart[] {
  const buildPlainParts = (): readonly MessagePart[] => [
    ...(text === "" ? [] : [{ type: "text", text } as const]),
    ...calls.map(
      ({ id, name, input = {}, sent = input }): CallPart => ({
        type: "tool-call",
        toolCallId: id,
        toolName: name,
        input: sent,
      }),
    ),
  ];
  return ((parts as readonly MessagePart[] | undefined) ?? buildPlainParts()).map((part) => {
    const call =
      part.type === "tool-call" ? calls.find(({ id }) => id === part.toolCallId) : undefined;
    const isSame =
      call === undefined ||
      call.input === (part as CallPart).input ||
      JSON.stringify(call.input) === JSON.stringify((part as CallPart).input);
    return isSame ? part : { ...part, used: call.input };
  });
}

const QUOTED_LENGTH_MAX = 4_000;

/** Level 3 quotes the beginning of the task's message in a summary's text. */
export function releasedSummary({ text, request }: SummaryPart): string {
  if (request === undefined) return text;
  return `${text}\n\nWhen it was written, the work was on this message: ${JSON.stringify(request.slice(0, QUOTED_LENGTH_MAX).toWellFormed())}`;
}

/**
 * Converts messages into the older form, which has no field for sources. It is needed for a cluster
 * at feature level 3, and for requests that must stay as they were.
 */
export function releasedRound(messages: readonly ConversationMessage[]): ReleasedText {
  const [summary] = findParts(messages, "summary");
  if (summary !== undefined) return { from: summary.from, summary: releasedSummary(summary) };
  const responses = messages.filter(({ role }) => role === "assistant");
  const resultParts = findParts(
    messages.filter(({ role }) => role === "tool"),
    "tool-result",
  );
  const calls = findParts(responses, "tool-call").filter(({ toolCallId }) =>
    resultParts.some((result) => result.toolCallId === toolCallId),
  );
  const parts = responses
    .flatMap((message) => message.parts)
    .filter(({ type }) => type !== "source");
  const failed = resultParts.flatMap(({ output, isConverted }, i) =>
    isConverted !== true && output.type.startsWith("error") ? [i] : [],
  );
  const [retryPrompt] = findParts(messages, "again");
  return {
    model: messages[0]?.model ?? "",
    text: joinTextParts(responses),
    calls: calls.map(({ toolCallId: id, toolName: name, input, used }) => ({
      id,
      name,
      ...(used === undefined ? { input } : { input: used, sent: input }),
    })),
    results: resultParts.map(({ output, isConverted }) =>
      isConverted === true ? null : (output.value ?? null),
    ),
    ...(failed.length === 0 ? {} : { failed }),
    ...(resultParts.some(({ isConverted }) => isConverted)
      ? {
          outputs: resultParts.map(({ output, isConverted }) =>
            isConverted === true ? output : null,
          ),
        }
      : {}),
    ...(parts.every(isPlainPart)
      ? {}
      : { parts: parts.map((part) => ({ ...part, used: undefined })) as unknown as Json }),
    ...(retryPrompt === undefined ? {} : { reply: retryPrompt.text }),
  };
}
