/**
 * Sends the live text of a thread's steps in batches, at the ticks of live-pace.ts. The beginning
 * of an answer, of reasoning or of a tool call's input is sent at once. What a step sends keeps its
 * order.
 */
import type { AnyLivePart, InputPiece } from "@triad/protocol/internal";
import type { LiveChannel } from "../ports.ts";
import { FIRST_PIECES, type LivePace } from "./live-pace.ts";

/** A fence is the number that identifies one running step. */
type Send = (fence: number, text: string, channel: LiveChannel) => void;

interface Stream {
  readonly channel: LiveChannel;
  /** Runs at each tick, from `pace.hold` until `pace.release`. */
  readonly pass: () => void;
  /** The buffered text, which the next tick sends. */
  held: string;
  /** How many pieces have arrived so far. `piecesAtTick` is that count at the last tick. */
  pieces: number;
  piecesAtTick: number;
}

export class PacedOutput {
  private readonly pace: LivePace;
  private readonly send: Send;
  /** By fence: the steps that have sent something since the tick before the last one. */
  private readonly streams = new Map<number, Stream>();

  constructor(pace: LivePace, send: Send) {
    this.pace = pace;
    this.send = send;
  }

  add(fence: number, text: string, channel: LiveChannel, mayJoin: boolean): void {
    const activeStream = this.streams.get(fence);
    if (mayJoin && activeStream?.channel === channel) {
      activeStream.pieces++;
      const isAnswer = channel === "delta" || channel === "chunks";
      if (isAnswer && activeStream.pieces <= FIRST_PIECES) this.send(fence, text, channel);
      else activeStream.held += text;
      return;
    }
    this.flush(fence);
    this.send(fence, text, channel);
    if (!mayJoin) return;
    const pass = (): void => this.tick(fence, stream);
    const stream: Stream = { channel, pass, held: "", pieces: 1, piecesAtTick: 1 };
    this.streams.set(fence, stream);
    this.pace.hold("send", pass);
  }

  /** Call this before a step records an effect, and before it ends. */
  flush(fence: number): void {
    const stream = this.streams.get(fence);
    if (stream === undefined) return;
    this.streams.delete(fence);
    this.pace.release("send", stream.pass);
    if (stream.held !== "") this.sendBuffer(fence, stream);
  }

  /** A stream that has got nothing since the last tick begins anew with its next piece. */
  private tick(fence: number, stream: Stream): void {
    if (stream.pieces === stream.piecesAtTick) this.flush(fence);
    else if (stream.held !== "") this.sendBuffer(fence, stream);
    stream.piecesAtTick = stream.pieces;
  }

  private sendBuffer(fence: number, stream: Stream): void {
    const { held, channel } = stream;
    stream.held = "";
    this.send(fence, channel === "parts" ? joinInputPieces(held) : held, channel);
  }
}

/**
 * Merges consecutive deltas of a tool call's input. Each line is one part as JSON. The empty delta
 * that begins a call stays apart.
 */
function joinInputPieces(lines: string): string {
  const parts: AnyLivePart[] = [];
  const latest = new Map<string, InputPiece & { text: string }>();
  for (const line of lines.trimEnd().split("\n")) {
    const part = JSON.parse(line) as AnyLivePart;
    if (part.type === "input") {
      const previous = latest.get(part.toolCall);
      if (previous?.text && previous.at + previous.text.length === part.at) {
        previous.text += part.text;
        continue;
      }
      latest.set(part.toolCall, part);
    }
    parts.push(part);
  }
  return parts.map((part) => `${JSON.stringify(part)}\n`).join("");
}
