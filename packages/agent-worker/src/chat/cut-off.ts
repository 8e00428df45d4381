/**
 * What a stopped run had streamed and used, beyond its records. It reports this before `onFinish`
 * runs. So if it crashes there, the replay saves the same message and bills the same tokens.
 */
import type { LanguageModelV4StreamPart } from "@ai-sdk/provider";
import { type Dispatch, limits, utf8Length } from "@triad/protocol";
import type { ChatModelUsage } from "../authoring/chat-agent.ts";
import { textToValue, valueToText } from "../authoring/results/stored-value.ts";

export interface CutOff {
  /** The parts of each response that has no record, by the id of its call. */
  readonly streams: readonly (readonly [id: string, parts: readonly LanguageModelV4StreamPart[]])[];
  readonly usage: Readonly<Record<string, ChatModelUsage>>;
}

export const readCutOff = ({ cutOff }: Dispatch): CutOff | undefined =>
  cutOff === undefined ? undefined : (textToValue(cutOff) as CutOff);

/** Leaves out the end of the responses if they don't fit into a command. */
export function writeCutOff({ streams, usage }: CutOff): string {
  const text = valueToText({ streams, usage }, "the stopped answer");
  if (utf8Length(text) <= limits.INLINE_BODY_BYTES_MAX || streams.length === 0) return text;
  const shorter = streams
    .map(([id, parts]) => [id, shorten(parts)] as const)
    .filter(([, parts]) => parts.length > 0);
  return writeCutOff({ streams: shorter, usage });
}

function shorten(
  parts: readonly LanguageModelV4StreamPart[],
): readonly LanguageModelV4StreamPart[] {
  const last = parts.at(-1);
  if (last === undefined || !("delta" in last) || last.delta.length < 1_000)
    return parts.slice(0, -1);
  const delta = last.delta.slice(0, last.delta.length * 0.9).toWellFormed();
  return parts.with(-1, { ...last, delta });
}
