/**
 * The form in which feature level 3 stores a round, and its conversion from and to messages. A
 * model's recorded answer and the rounds of `turn.generate` have the same lists.
 */
import type { Json } from "../text/json.ts";
import {
  type CallPart,
  type ConversationMessage,
  type MessagePart,
  outputOf,
  partsIn,
  type ResultPart,
  type SummaryPart,
  type ToolOutput,
  textIn,
} from "./message.ts";

interface ReleasedCall {
  readonly id: string;
  readonly name: string;
  readonly input: Json;
  /** What the model sent, if the tool's schema makes values of it that JSON can't hold. */
  readonly sent?: Json;
}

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

/** @param round an event's text may be only the beginning, so any field may be missing */
export function messagesOfRound(
  by: string,
  round: Partial<ReleasedRound>,
): readonly ConversationMessage[] {
  const { model = "", calls = [], results = [], failed = [], outputs = [], reply } = round;
  const told = calls
    .slice(0, Math.max(results.length, outputs.length))
    .map(({ id, name }, i): ResultPart => {
      const own = outputs[i] as ToolOutput | null | undefined;
      const output =
        own == null
          ? { output: outputOf(results[i] ?? null, failed.includes(i)) }
          : { output: own, isConverted: true as const };
      return { type: "tool-result", toolCallId: id, toolName: name, ...output };
    });
  const messages: ConversationMessage[] = [
    { role: "assistant", by, model, parts: partsSaid(round) },
    { role: "tool", by, parts: told },
    {
      role: "triad",
      by,
      model,
      parts: reply === undefined ? [] : [{ type: "again", text: reply }],
    },
  ];
  return messages.filter(({ parts }) => parts.length > 0);
}

function partsSaid({
  text = "",
  calls = [],
  parts,
}: Partial<ReleasedRound>): readonly MessagePart[] {
  const plain = (): readonly MessagePart[] => [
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
  return ((parts as readonly MessagePart[] | undefined) ?? plain()).map((part) => {
    const call =
      part.type === "tool-call" ? calls.find(({ id }) => id === part.toolCallId) : undefined;
    const isSame =
      call === undefined ||
      call.input === (part as CallPart).input ||
      JSON.stringify(call.input) === JSON.stringify((part as CallPart).input);
    return isSame ? part : { ...part, used: call.input };
  });
}

const isPlain = (part: MessagePart): boolean =>
  (part.type === "text" || (part.type === "tool-call" && part.providerExecuted !== true)) &&
  Object.keys(part.providerOptions ?? {}).length === 0;

const QUOTED_LENGTH_MAX = 4_000;

/** Level 3 quotes the beginning of the task's message in a summary's text. */
export function releasedSummary({ text, request }: SummaryPart): string {
  if (request === undefined) return text;
  return `${text}\n\nWhen it was written, the work was on this message: ${JSON.stringify(request.slice(0, QUOTED_LENGTH_MAX).toWellFormed())}`;
}

/**
 * For a cluster at level 3, and for requests that must stay as they were. Sources have no place in
 * it.
 */
export function releasedRound(messages: readonly ConversationMessage[]): ReleasedText {
  const [summary] = partsIn(messages, "summary");
  if (summary !== undefined) return { from: summary.from, summary: releasedSummary(summary) };
  const said = messages.filter(({ role }) => role === "assistant");
  const told = partsIn(
    messages.filter(({ role }) => role === "tool"),
    "tool-result",
  );
  const calls = partsIn(said, "tool-call").filter(({ toolCallId }) =>
    told.some((result) => result.toolCallId === toolCallId),
  );
  const parts = said.flatMap((message) => message.parts).filter(({ type }) => type !== "source");
  const failed = told.flatMap(({ output, isConverted }, i) =>
    isConverted !== true && output.type.startsWith("error") ? [i] : [],
  );
  const [again] = partsIn(messages, "again");
  return {
    model: messages[0]?.model ?? "",
    text: textIn(said),
    calls: calls.map(({ toolCallId: id, toolName: name, input, used }) => ({
      id,
      name,
      ...(used === undefined ? { input } : { input: used, sent: input }),
    })),
    results: told.map(({ output, isConverted }) =>
      isConverted === true ? null : (output.value ?? null),
    ),
    ...(failed.length === 0 ? {} : { failed }),
    ...(told.some(({ isConverted }) => isConverted)
      ? { outputs: told.map(({ output, isConverted }) => (isConverted === true ? output : null)) }
      : {}),
    ...(parts.every(isPlain)
      ? {}
      : { parts: parts.map((part) => ({ ...part, used: undefined })) as unknown as Json }),
    ...(again === undefined ? {} : { reply: again.text }),
  };
}
