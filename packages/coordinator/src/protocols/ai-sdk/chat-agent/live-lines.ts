/**
 * The lines that one start of a chat agent has sent, without gaps. An event after a gap is left out.
 * The worker then repeats all its events, and joins neighbours.
 */
import { type LiveEvent, limits } from "@triad/protocol";

export class LiveLines {
  readonly fence: number;
  /** The length of the text before each event, by its number. */
  private readonly offsets = new Map<number, number>([[0, 0]]);
  private next = 0;
  private length = 0;
  private unread = "";

  constructor(fence: number) {
    this.fence = fence;
  }

  /** Returns false if an earlier event is missing. */
  add({ n, from = n, beside }: LiveEvent): boolean {
    // A reader that is this far behind gets the rest from the record.
    if (n < this.next || this.unread.length > limits.CHAT_BODY_BYTES_MAX) {
      return true;
    }
    const offset = this.offsets.get(from);
    if (offset === undefined) {
      return false;
    }

    const text = beside?.isChat ? beside.text.slice(this.length - offset) : "";
    this.unread += text;
    this.length += text.length;
    this.next = n + 1;
    this.offsets.set(this.next, this.length);
    return true;
  }

  /** The whole lines since the last call. */
  take(): readonly string[] {
    const lines = this.unread.split("\n");
    this.unread = lines.pop() as string;
    return lines;
  }
}
