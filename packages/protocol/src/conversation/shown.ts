/**
 * The types for what a step streams to the chat UI besides its text: reasoning, data parts, and the
 * input and progress of tool calls. The worker sends and records them in these forms.
 */

import type { DataPart } from "../api/parts.ts";
import type { Json } from "../text/json.ts";
import type { MessagePart } from "./message.ts";

/** What a chat UI gets besides an agent's text and tool calls. */
export interface Show {
  /** The reasoning of its model. Default: false. */
  readonly reasoning?: boolean;
  /** The agents that it calls, with their texts and tool calls. Default: false. */
  readonly calls?: boolean;
}

export type ShownData = Pick<DataPart, "name" | "data" | "key">;

/**
 * The result of an effect of the kind `data`. `after` is the `seq` of the last result that the code
 * had got then.
 */
export type RecordedData = ShownData & { readonly after: number };

/** One line of the `parts` of live events. */
export type LivePart =
  | (ShownData & { readonly type: "data" })
  | { readonly type: "progress"; readonly toolCall: string; readonly output: Json };

/** A piece of the input of a call that the model is still writing. */
export interface InputPiece {
  readonly type: "input";
  readonly toolCall: string;
  readonly tool: string;
  readonly dynamic?: true;
  /** The length of the pieces before it. */
  readonly at: number;
  readonly text: string;
}

/**
 * A live part of any type. `providerCall`: a provider has run one of its own tools, and `toolCall`
 * is the provider's id for the call.
 */
export type AnyLivePart =
  | LivePart
  | InputPiece
  | {
      readonly type: "providerCall";
      readonly toolCall: string;
      readonly parts: readonly MessagePart[];
    };

/** Between two thoughts of one answer. */
export const THOUGHT_GAP = "\n\n";

/** The thoughts in the parts of a model's answer: those before its text, and all of them. */
export function extractThoughts(given: unknown): { readonly first: string; readonly all: string } {
  const parts = (Array.isArray(given) ? given : []) as readonly {
    readonly type: string;
    readonly text?: string;
  }[];
  const written = parts.filter(
    ({ type, text = "" }) => (type === "reasoning" || type === "text") && text !== "",
  );
  const joinThoughts = (some: typeof written): string =>
    some.flatMap(({ type, text }) => (type === "reasoning" ? text : [])).join(THOUGHT_GAP);
  const textAt = written.findIndex(({ type }) => type === "text");
  return {
    first: joinThoughts(textAt === -1 ? written : written.slice(0, textAt)),
    all: joinThoughts(written),
  };
}
