/**
 * The types for what one call of a model has returned: a message, the reason why the message ends,
 * and the tokens and cost.
 */
import type { Json } from "../text/json.ts";
import type { ConversationMessage, MessagePart } from "./message.ts";

/** `paused`: the provider is running its own tools, and continues when it gets the message back. */
export type FinishReason =
  | "stop"
  | "tool-calls"
  | "length"
  | "content-filter"
  | "paused"
  | "error"
  | "other";

export interface ToolCall {
  /** Pairs the call with its result. A scripted call may leave it out. */
  readonly id: string;
  /** The tool's name. A hand-off is `transfer_to_NAME`, and a subagent `ask_NAME`. */
  readonly name: string;
  /** The arguments, as a value and not as JSON text. */
  readonly input: Json;
  /** What the model sent, if the tool's schema makes values of it that JSON can't hold. */
  readonly sent?: Json;
  /** Why the call can't be made: no such tool, or invalid input. */
  readonly problem?: string;
  /** The call was cut off, or its tool was not offered. Even a hand-off does not count then. */
  readonly isVoid?: true;
}

export interface ModelUsage {
  /** All that the model has read, with the cached tokens. */
  readonly tokensIn: number;
  /** All that the model has written, including reasoning. */
  readonly tokensOut: number;
  /** How many of `tokensIn` the provider read from its cache. */
  readonly tokensInCached?: number;
  /** How many of `tokensIn` the provider wrote to its cache. */
  readonly tokensInCacheWrite?: number;
  /** How many of `tokensOut` were reasoning. */
  readonly tokensReasoning?: number;
  /** By the model's `price`. 0 if it has none. */
  readonly costUsd: number;
}

export interface ModelResponse {
  /** With all that the provider expects back, such as signed thoughts, and with the sources. */
  readonly message: Pick<ConversationMessage, "role" | "parts">;
  /** The message for its reader: without thoughts, and without what a provider says aside. */
  readonly text: string;
  /** The message's calls that Triad is to run, checked by their tools' schemas. */
  readonly toolCalls: readonly ToolCall[];
  readonly finishReason: FinishReason;
  readonly usage: ModelUsage;
  /** The model's exact name, if the provider has said it. */
  readonly modelId?: string | undefined;
}

/** Why a response is incomplete, as the API names it. Undefined if it is complete. */
export function getCutShort({ finishReason }: ModelResponse): "length" | "filter" | undefined {
  if (finishReason === "content-filter") return "filter";
  return finishReason === "length" ? finishReason : undefined;
}

/** A message of a request, or a response. */
export interface CallMessage {
  /**
   * system, user, assistant or tool. Empty for a note about messages that the log does not have.
   */
  readonly role: string;
  readonly parts: readonly MessagePart[];
}

/** A recorded call of a model. */
export interface DecodedModelCall {
  readonly messages: readonly CallMessage[];
  /** Tools, temperature and the like. */
  readonly settings: Readonly<Record<string, Json | undefined>>;
  /** Undefined while the call runs, and if it has failed. */
  readonly response: ModelResponse | undefined;
}
