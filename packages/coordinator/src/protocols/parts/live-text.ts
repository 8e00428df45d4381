/**
 * Collects what one running start of a step has emitted so far. A worker numbers its live events. A
 * reader that joins late or misses an event asks the worker to send them again.
 *
 * - The text ends before the first event that is missing.
 * - An event counts only once this coordinator has applied the effects that came before it, so that
 *   text and tool calls keep their order.
 * - A step may send any amount of transient data. If there is a lot, only the parts that the reader
 *   has not seen yet are kept, and a reader that falls far behind misses some.
 */
import { type LiveEvent, parsedJson } from "@triad/protocol";
import type { AnyLivePart } from "@triad/protocol/internal";

/** In UTF-16 units. A worker no longer resends its events once a step has emitted half of this. */
const PARTS_LENGTH_KEPT = 2_000_000;
const UNREAD_LENGTH_MAX = 64 * 1024 * 1024;

/** The text of the live events with the numbers `from` to `n`. A resent piece may cover many. */
interface Piece {
  readonly from: number;
  readonly n: number;
  readonly text: string;
  /** The number of the effect that must be applied before this piece is shown. */
  readonly after: number;
  /** The channel: reasoning, or parts as JSON lines. Absent for the answer's text. */
  readonly of?: "thoughts" | "parts";
}

export interface Emitted {
  readonly fence: number;
  readonly text: string;
  readonly thoughts: string;
  readonly parts: readonly AnyLivePart[];
  /** How many earlier parts are no longer kept. */
  readonly skipped: number;
}

interface JoinedOutput {
  count: number;
  text: string;
  thoughts: string;
  readonly parts: AnyLivePart[];
  skipped: number;
  partsLength: number;
  /** The beginning of the next part. */
  line: string;
}

const createEmptyOutput = (): JoinedOutput => ({
  count: 0,
  text: "",
  thoughts: "",
  parts: [],
  skipped: 0,
  partsLength: 0,
  line: "",
});

export class LiveText {
  readonly fence: number;
  /** In order and without gaps, from the first event on. */
  private readonly pieces: Piece[] = [];
  private outOfOrder: Piece[] = [];
  /**
   * Caches the joined text of the first pieces, so that a new piece does not join all of them
   * again.
   */
  private joined = createEmptyOutput();
  private unreadLength = 0;

  constructor(fence: number) {
    this.fence = fence;
  }

  /** @returns whether an earlier event is missing */
  add({ n, from = n, text, after = 0, beside: sideChannel }: LiveEvent): boolean {
    // Only the route of a chat agent reads its chunks.
    if (sideChannel?.isChat) return false;
    const isFull = sideChannel?.of === "parts" && this.unreadLength > UNREAD_LENGTH_MAX;
    this.unreadLength += sideChannel?.text.length ?? 0;
    this.outOfOrder.push({ from, n, text, after, ...sideChannel, ...(isFull && { text: "\n" }) });
    this.outOfOrder.sort((a, b) => a.from - b.from || b.n - a.n);
    const waiting: Piece[] = [];
    for (const piece of this.outOfOrder) {
      if (piece.from > this.nextEventNumber) waiting.push(piece);
      else if (piece.n >= this.nextEventNumber) this.append(piece);
    }
    this.outOfOrder = waiting;
    return waiting.length > 0;
  }

  /** @param lastAppliedEffect the number of the latest effect that is applied here. It never falls */
  upTo(lastAppliedEffect: number): Emitted {
    const { pieces, joined } = this;
    if (joined.partsLength > PARTS_LENGTH_KEPT) joined.skipped += joined.parts.splice(0).length;
    if (this.outOfOrder.length === 0) this.unreadLength = 0;
    for (
      let piece = pieces[joined.count];
      piece !== undefined && piece.after <= lastAppliedEffect;
      piece = pieces[++joined.count]
    ) {
      join(joined, piece);
      if (piece.of === "parts" && joined.partsLength > PARTS_LENGTH_KEPT)
        pieces[joined.count] = { ...piece, text: "" };
    }
    return { ...joined, fence: this.fence };
  }

  private get nextEventNumber(): number {
    return (this.pieces.at(-1)?.n ?? -1) + 1;
  }

  /** A resent event may cover the latest pieces and more. It then replaces them. */
  private append(piece: Piece): void {
    while ((this.pieces.at(-1)?.from ?? -1) >= piece.from) this.pieces.pop();
    if (this.pieces.length < this.joined.count) this.joined = createEmptyOutput();
    this.pieces.push(piece);
  }
}

function join(joined: JoinedOutput, { of, text }: Piece): void {
  if (of === "thoughts") joined.thoughts += text;
  else if (of === undefined) joined.text += text;
  else {
    const [end = "", ...lines] = text.split("\n");
    joined.partsLength += text.length;
    joined.line += end;
    for (const next of lines) {
      const part = parsedJson(joined.line);
      if (typeof part === "object" && part !== null) joined.parts.push(part as AnyLivePart);
      joined.line = next;
    }
  }
}
