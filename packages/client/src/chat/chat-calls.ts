/**
 * Two stages of the stream that `client.streamChat` returns. `streamInputs` converts the
 * coordinator's pieces of a tool call's input into chunks of the AI SDK. `maskChunkErrors` passes
 * each error through the application's `onError`.
 */
import { maskPart } from "./chat-errors.ts";
import type { Chunk } from "./chunk-joiner.ts";

/**
 * An error for `onError`. It has the `name` and the JSON fields of what a tool has thrown, but not
 * its class.
 */
export interface ChatError extends Error {
  /** Set if a tool has failed. */
  readonly toolName?: string;
  /** The id of that call's part in the chat UI. Absent for the error of a task. */
  readonly toolCallId?: string;
}

interface StreamedCall {
  readonly about: {
    readonly toolCallId: string;
    readonly toolName: string;
    readonly dynamic?: true;
  };
  text: string;
}

/**
 * Streams the inputs of tool calls. A model that is asked again may make other calls, so a call
 * that is still incomplete at the end of its step ends with an error.
 */
export async function* streamInputs(chunks: AsyncIterable<Chunk>): AsyncGenerator<Chunk, void> {
  const streamingCalls = new Map<unknown, StreamedCall>();
  let start: Chunk = { type: "start" };
  let hasUnmadeCall = false;
  /** The calls of the current step that have no result. Unknown if an earlier stream began it. */
  let openCallIds: Set<unknown> | undefined;
  const completeCallIds = new Set<unknown>();
  for await (const chunk of chunks) {
    if (chunk.type === "data-triad-input") {
      const { toolCall: toolCallId, tool: toolName, dynamic, at, text } = Object(chunk["data"]);
      if (completeCallIds.has(toolCallId)) continue;
      const call = streamingCalls.get(toolCallId) ?? {
        about: { toolCallId, toolName, ...(dynamic && { dynamic }) },
        text: "",
      };
      if (!streamingCalls.has(toolCallId)) yield { type: "tool-input-start", ...call.about };
      streamingCalls.set(toolCallId, call);
      // A reopened stream repeats its pieces. `at` is a piece's offset in the input.
      if (at !== call.text.length || text === "") continue;
      call.text += text;
      yield { type: "tool-input-delta", toolCallId, inputTextDelta: text };
      continue;
    }
    streamingCalls.delete(chunk["toolCallId"]);
    completeCallIds.add(chunk["toolCallId"]);
    if (chunk.type === "start") start = chunk;
    if (chunk.type === "start-step") openCallIds = new Set();
    if (chunk.type.startsWith("tool-output")) openCallIds?.delete(chunk["toolCallId"]);
    if (chunk.type === "tool-input-available" || chunk.type === "tool-approval-request")
      openCallIds?.add(chunk["toolCallId"]);
    // The chat UI finds a call only within its step, so open calls must end before the step.
    if (chunk.type === "finish-step") {
      hasUnmadeCall = streamingCalls.size > 0;
      for (const { about } of streamingCalls.values())
        yield {
          type: "tool-input-error",
          ...about,
          input: {},
          errorText: "This call was not made.",
        };
      streamingCalls.clear();
    }
    // If the last step has only calls that have ended, the chat UI may send the chat again by
    // itself. An empty last step prevents that. But an open question must stay in the last step.
    const isEnd = chunk.type === "finish" || chunk.type === "abort";
    const mayAsk = chunk["finishReason"] === "tool-calls" && openCallIds?.size !== 0;
    if (hasUnmadeCall && isEnd && !mayAsk)
      yield* [{ type: "start-step" }, start, { type: "finish-step" }];
    yield chunk;
  }
}

/** @param earlier the parts that the chat UI already has. An approved call has begun in them */
export async function* maskChunkErrors(
  chunks: AsyncIterable<Chunk>,
  earlier: readonly object[],
  onError: (error: ChatError) => string,
): AsyncGenerator<Chunk, void> {
  const toolNames = new Map(
    (earlier as readonly Chunk[]).map(({ toolCallId, toolName, type }) => [
      toolCallId,
      toolName ?? type.slice("tool-".length),
    ]),
  );
  for await (const { thrown, ...chunk } of chunks) {
    const { toolCallId, toolName = toolNames.get(toolCallId) } = chunk;
    toolNames.set(toolCallId, String(toolName));
    const call = typeof toolCallId === "string" ? { toolCallId, toolName: String(toolName) } : {};
    const mask = (text: string): string =>
      String(onError(Object.assign(new Error(text), call, thrown)));
    yield chunk.type === "abort" ? { type: "abort" } : (maskPart(chunk, mask) as Chunk);
  }
}
