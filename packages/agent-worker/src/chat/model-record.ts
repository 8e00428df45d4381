/**
 * Builds the record of a model response for a chat agent. Views read it in the same way as the
 * record of `turn.model` in an ordinary step. The record of a stream also keeps the stream's parts,
 * so that a replay sends the browser the same ids and metadata.
 */
import type {
  LanguageModelV4GenerateResult,
  LanguageModelV4StreamPart,
  LanguageModelV4ToolCall,
} from "@ai-sdk/provider";
import { messageOf } from "@triad/protocol";
import { readCacheWrites, type TokenCounts } from "../authoring/models/price.ts";
import { CollectedAnswer } from "../models/stream-answer.ts";

type Part = LanguageModelV4StreamPart;

/** Stored in the record that lets a tool run, which is a model response or an approval. */
export interface ToolRules {
  /**
   * Each tool call has its own random values, and derives idempotency keys for its inner tools.
   * Records of release 0.9.0 lack this flag. Their tools may have been cut off by a restart, and
   * must then get the same values as before.
   */
  readonly isolatesTools?: true | undefined;
  /**
   * Inner calls are matched as in a step. Records of release 1.0.0 lack this flag, and their tools
   * keep the identities and keys of that release.
   */
  readonly matchesInnerCalls?: true | undefined;
}

/** The rules of a tool call that begins now. */
export const NEW_TOOL_RULES: ToolRules = { isolatesTools: true, matchesInnerCalls: true };

export interface ModelRecord extends LanguageModelV4GenerateResult, ToolRules {
  /** A number stands for the part at this index in `content`, such as a large picture. */
  readonly stream?: readonly (Part | number)[];
}

/** The default `finish` part, because the AI SDK also accepts a stream that has none. */
const NO_FINISH = { type: "finish", finishReason: { unified: "other" }, usage: {} } as Part;

export const isOwnToolCall = (part: { readonly type: string }): part is LanguageModelV4ToolCall =>
  part.type === "tool-call" && (part as LanguageModelV4ToolCall).providerExecuted !== true;

export function recordWhole(answer: LanguageModelV4GenerateResult): ModelRecord {
  const { request: _request, response, ...result } = answer;
  const { headers: _headers, body: _body, ...metadata } = response ?? {};
  return { ...result, response: metadata };
}

export class StreamRecorder {
  readonly parts: Part[] = [];

  /** Joins the deltas of a text. */
  add(part: Part): void {
    const last = this.parts.at(-1);
    const continuesLastPart =
      "delta" in part && last?.type === part.type && last.id === part.id && !part.providerMetadata;
    if (continuesLastPart) {
      last.delta += part.delta;
    } else if (part.type === "error") {
      // The AI SDK decides by the fields of a provider's plain JSON whether it retries.
      const isPlain = Object(part.error).constructor === Object;
      const error = isPlain ? JSON.parse(JSON.stringify(part.error)) : messageOf(part.error);
      this.parts.push({ type: "error", error });
    } else {
      this.parts.push({ ...part });
    }
  }

  toRecord(): ModelRecord {
    const answer = new CollectedAnswer();
    for (const part of [NO_FINISH, ...this.parts]) {
      // These mean nothing to a person who reads the record.
      if (part.type !== "custom") {
        answer.add(part);
      }
    }
    const result = answer.whole();
    const positions = new Map<object, number>(result.content.map((part, at) => [part, at]));
    return { ...result, stream: this.parts.map((part) => positions.get(part) ?? part) };
  }
}

export const listStreamParts = ({ stream = [], content }: ModelRecord): readonly Part[] =>
  stream.map((part) => (typeof part === "number" ? (content[part] as Part) : part));

/** A model of the specification `v2` has plain numbers. */
export function readRecordedTokenCounts({ usage }: ModelRecord): TokenCounts {
  const { inputTokens, outputTokens, cachedInputTokens = 0 } = Object(usage);
  return {
    tokensIn: Number(inputTokens?.total ?? inputTokens) || 0,
    tokensOut: Number(outputTokens?.total ?? outputTokens) || 0,
    tokensInCached: inputTokens?.cacheRead ?? cachedInputTokens,
    tokensInCacheWrite: readCacheWrites(usage),
  };
}
