/**
 * Implements `turn.writer`, which takes the chunks that a tool of the AI SDK writes for the chat
 * UI.
 */
import { messageOf } from "@triad/protocol";
import type { PageChunk, PageWriter } from "../../authoring/show-options.ts";
import type { Turn } from "../../authoring/turn.ts";

/** Triad itself says where the answer, its steps and its texts begin and end. */
const FRAMES = /^(?:start|finish)(?:-step)?$|^text-(?:start|end)$/;
/** These chunks are complete in themselves. They are stored as data, and passed on unchanged. */
const WHOLE = ["source-url", "source-document", "file", "message-metadata"];

export function createPageWriter(turn: Pick<Turn, "show" | "emit" | "log">): PageWriter {
  const warned = new Set<string>();
  const write = (chunk: PageChunk): void => {
    const { type, data = null, id, transient, delta } = chunk;
    if (type.startsWith("data-"))
      turn.show(type.slice("data-".length), data, {
        transient: transient === true,
        ...(typeof id === "string" && { id }),
      });
    else if (type === "text-delta") turn.emit(String(delta));
    else if (WHOLE.includes(type)) turn.show("triad-chunk", chunk);
    else if (!FRAMES.test(type) && !warned.has(type)) {
      warned.add(type);
      turn.log.warn(`turn.writer can't pass on chunks of the type "${type}"; write them as data`);
    }
  };
  const onError = (error: unknown): void =>
    turn.log.warn(`a stream in turn.writer has failed: ${messageOf(error)}`);
  return {
    write,
    onError,
    merge: (stream) => void stream.pipeTo(new WritableStream({ write })).catch(onError),
  };
}
