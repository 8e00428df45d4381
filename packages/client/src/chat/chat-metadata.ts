/**
 * Implements the option `messageMetadata` of `client.streamChat`. As in the AI SDK, the
 * application's route gets the usage and the model of an answer, and returns metadata for it.
 */
import type { Chunk } from "./chunk-joiner.ts";

/** Like `LanguageModelUsage` of the AI SDK. */
export interface ChatUsage {
  /** All that the models have read, with the cached tokens. */
  inputTokens: number;
  /** The parts of `inputTokens`. A cache count that the provider does not report is 0. */
  inputTokenDetails: { noCacheTokens: number; cacheReadTokens: number; cacheWriteTokens: number };
  /** All that the models have written, including reasoning. */
  outputTokens: number;
  /** The parts of `outputTokens`. Tool calls count as text. */
  outputTokenDetails: { textTokens: number; reasoningTokens: number };
  /** The sum of `inputTokens` and `outputTokens`. */
  totalTokens: number;
}

/** The parts of the AI SDK's stream for which `messageMetadata` is called. */
export type ChatMetadataPart =
  | { readonly type: "start" | "start-step" }
  | {
      readonly type: "finish-step";
      readonly finishReason: string;
      readonly usage: ChatUsage;
      readonly response: { readonly modelId: string };
    }
  | {
      readonly type: "finish";
      readonly finishReason: string;
      readonly totalUsage: ChatUsage;
      readonly costUsd: number;
    };

/** One call of a model, or the sum of a finished subagent, as a coordinator sends it. */
interface ModelCall extends Partial<Record<Count, number>> {
  readonly id: string;
  readonly modelId: string;
  readonly finishReason: string;
  /** False for the call of a guardrail or a tool. */
  readonly isAnswer: boolean;
  /** A subagent may use several models, so it has only its id and its counts. */
  readonly isSubagent?: true;
}
type Count =
  | "tokensIn"
  | "tokensInCached"
  | "tokensInCacheWrite"
  | "tokensOut"
  | "tokensReasoning"
  | "costUsd";

const sum = (calls: readonly ModelCall[], name: Count): number =>
  calls.reduce((total, call) => total + (call[name] ?? 0), 0);

function sumUsage(calls: readonly ModelCall[]): ChatUsage {
  const inputTokens = sum(calls, "tokensIn");
  const outputTokens = sum(calls, "tokensOut");
  const cacheReadTokens = sum(calls, "tokensInCached");
  const cacheWriteTokens = sum(calls, "tokensInCacheWrite");
  const reasoningTokens = sum(calls, "tokensReasoning");
  const noCacheTokens = Math.max(0, inputTokens - cacheReadTokens - cacheWriteTokens);
  return {
    inputTokens,
    inputTokenDetails: { noCacheTokens, cacheReadTokens, cacheWriteTokens },
    outputTokens,
    outputTokenDetails: { textTokens: outputTokens - reasoningTokens, reasoningTokens },
    totalTokens: inputTokens + outputTokens,
  };
}

export async function* addMetadata(
  chunks: AsyncIterable<Chunk>,
  create: ((event: { readonly part: ChatMetadataPart }) => unknown) | undefined,
): AsyncGenerator<Chunk, void> {
  // A stream that has broken sends its calls again.
  const calls = new Map<string, ModelCall>();
  let reportedCount = 0;
  const toMetadataPart = ({ type, finishReason }: Chunk): ChatMetadataPart | undefined => {
    if (type === "start" || type === "start-step") return { type };
    if (type !== "finish" && type !== "finish-step") return undefined;
    const all = [...calls.values()];
    if (type === "finish")
      return {
        type,
        finishReason: String(finishReason),
        totalUsage: sumUsage(all),
        costUsd: sum(all, "costUsd"),
      };
    const stepCalls = all.slice(reportedCount).filter(({ isSubagent }) => !isSubagent);
    reportedCount = all.length;
    const last = stepCalls.findLast(({ isAnswer }) => isAnswer) ?? stepCalls.at(-1);
    return (
      last && {
        type,
        finishReason: last.finishReason,
        usage: sumUsage(stepCalls),
        response: { modelId: last.modelId },
      }
    );
  };

  let hasStarted = false;
  for await (const chunk of chunks) {
    if (chunk.type === "data-triad-usage") {
      const call = chunk["data"] as ModelCall;
      calls.set(call.id, call);
      continue;
    }
    const part = chunk.type === "start" && hasStarted ? undefined : toMetadataPart(chunk);
    hasStarted = true;
    const messageMetadata = part && create?.({ part });
    if (messageMetadata == null) yield chunk;
    else if (chunk.type === "start" || chunk.type === "finish") yield { ...chunk, messageMetadata };
    else yield* [chunk, { type: "message-metadata", messageMetadata }];
  }
}
