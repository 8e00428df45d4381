/**
 * Streams the chunks of a chat agent's answer as they come, and records them when the answer ends.
 * The record serves readers who have missed chunks, and `chats.resume`. Each chunk is one line, and
 * the live stream and the record have the same number of lines.
 */
import { limits, TriadError } from "@triad/protocol";
import { CHAT_ANSWER_NOTE } from "@triad/protocol/internal";
import { ChunkLines, getDeltaField, OMITTED_LINE, type UiChunk } from "@triad/protocol/words";
import type { ChatPorts } from "./chat-ports.ts";

/**
 * Transient chunks are recorded only up to this total length. An application may, for example, send
 * its whole draft to an editor after each token.
 */
export const TRANSIENT_LENGTH_KEPT: number = 64 * 1024;
/** As JSON, a UTF-16 unit takes at most three bytes here. */
const NOTE_LENGTH_MAX = limits.BODY_BYTES_MAX / 4;

export class ChatOutput {
  /** The text of the first `error` chunk. */
  errorText: string | undefined;
  private readonly ports: ChatPorts;
  private readonly encoder = new ChunkLines();
  private readonly texts: string[] = [];
  /** The index in `texts` of each text that has begun, by its id. */
  private readonly positions = new Map<unknown, number>();
  private lines = "";
  private transientLength = 0;
  private isClosed: boolean;

  constructor(ports: ChatPorts) {
    this.ports = ports;
    this.isClosed = ports.dispatch.undoes === true;
  }

  /** The task's output. */
  get text(): string {
    return this.texts.filter(Boolean).join("\n\n").toWellFormed();
  }

  add(chunk: UiChunk): void {
    const { ports } = this;
    if (this.isClosed || ports.signal.aborted) {
      return;
    }
    const line = `${this.encoder.encode(chunk)}\n`;
    const isTransient = chunk["transient"] === true || chunk["preliminary"] === true;
    if (isTransient && !ports.hasRoomFor(line)) {
      return;
    }

    this.transientLength += isTransient ? line.length : 0;
    const isOmitted = isTransient && this.transientLength > TRANSIENT_LENGTH_KEPT;
    if (this.lines.length + line.length > limits.CHAT_BODY_BYTES_MAX) {
      const message = `the answer has more than ${limits.CHAT_BODY_BYTES_MAX} characters; mark drafts as \`transient\``;
      ports.fail(new TriadError("TRIAD_BODY_TOO_LARGE", message));
      return;
    }
    this.lines += isOmitted ? `${OMITTED_LINE}\n` : line;
    this.collectText(chunk);

    // An error chunk ends the answer in the browser. So it is not streamed, and the browser gets it
    // from the record once the task has really failed. Until then, the team's previous version may
    // still repeat the step.
    if (this.errorText === undefined) {
      ports.sendLine(line, getDeltaField(chunk) !== undefined);
    }
  }

  close(): void {
    const { journal, dispatch, calls } = this.ports;
    if (this.isClosed || calls.signal().aborted) {
      return;
    }
    this.isClosed = true;
    for (let offset = 0; offset < this.lines.length; offset += NOTE_LENGTH_MAX) {
      const noteOptions = { kind: "note", id: `${dispatch.fence} ${offset}` } as const;
      journal.note(
        CHAT_ANSWER_NOTE,
        () => this.lines.slice(offset, offset + NOTE_LENGTH_MAX),
        noteOptions,
      );
    }
  }

  private collectText({ type, id, delta, errorText }: UiChunk): void {
    if (type === "text-start") {
      this.positions.set(id, this.texts.push("") - 1);
    } else if (type === "text-delta" && this.positions.has(id)) {
      this.texts[this.positions.get(id) as number] += String(delta);
    } else if (type === "error") {
      this.errorText ??= String(errorText);
    }
  }
}
