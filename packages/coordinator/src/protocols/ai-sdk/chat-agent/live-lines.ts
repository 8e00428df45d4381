/**
 * Collects the lines that one start of a chat agent's step sends live, in order and without gaps.
 * An event that arrives after a gap is dropped. The worker is then asked to send all its events
 * again, and may merge neighbouring events when it does, so text that has already arrived is
 * skipped.
 */
import { type LiveEvent, limits } from "@triad/protocol";

export class LiveLines {
  readonly fence: number;
  /** For each event's number, the length of the text before that event. */
  private readonly offsets = new Map<number, number>([[0, 0]]);
  private next = 0;
  private length = 0;
  private unread = "";

  constructor(fence: number) {
    this.fence = fence;
  }

  /** Returns false if an earlier event is missing. */
  add({ n, from = n, beside }: LiveEvent): boolean {
    // Ignores duplicates. It also stops buffering for a reader that is too far behind, which gets
    // the rest from the task's record.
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

  /** Returns the complete lines that have arrived since the last call. */
  take(): readonly string[] {
    const lines = this.unread.split("\n");
    this.unread = lines.pop() as string;
    return lines;
  }
}
