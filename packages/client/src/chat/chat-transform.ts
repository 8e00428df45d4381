/** Applies a transform of `streamText`, such as `smoothStream()`, to the chunks for a chat UI. */
import type { Chunk } from "./chunk-joiner.ts";

// biome-ignore lint/suspicious/noExplicitAny: the transforms of each version of `ai` must fit
type OfSdk = any;

/** Such as `smoothStream()` of the AI SDK. It gets text and reasoning in the form of `streamText`. */
export type ChatTransform = (options: {
  tools: OfSdk;
  stopStream(): void;
}) => TransformStream<OfSdk, OfSdk>;

function renameDelta(from: string, to: string): TransformStream<Chunk, Chunk> {
  return new TransformStream({
    transform(chunk, controller) {
      const { type, id } = chunk;
      const isDelta = type === "text-delta" || type === "reasoning-delta";
      controller.enqueue(isDelta ? { type, id, [to]: chunk[from] } : chunk);
    },
  });
}

export function applyTransforms(
  stream: ReadableStream<Chunk>,
  transforms: readonly ChatTransform[],
  stopStream: () => void,
): ReadableStream<Chunk> {
  if (transforms.length === 0) return stream;
  let parts = stream.pipeThrough(renameDelta("delta", "text"));
  for (const transform of transforms)
    parts = parts.pipeThrough(transform({ tools: {}, stopStream }));
  return parts.pipeThrough(renameDelta("text", "delta"));
}
