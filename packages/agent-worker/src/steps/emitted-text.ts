/**
 * Decides what is sent of a step's live output. Its size is limited: a runaway step could otherwise
 * fill the worker's memory, and the worker's heartbeats would queue behind its output.
 */

import { type Dispatch, limits } from "@triad/protocol";
import type { Logger } from "pino";
import { CLOCK } from "../clock.ts";
import { PieceJoiner } from "../core/index.ts";
import type { LiveChannel } from "../ports.ts";

type Lengths = Partial<Record<LiveChannel, number>>;

/** How much text the runs of the code have sent for a dispatch. */
const sentLengths = new WeakMap<Dispatch, Lengths>();

/**
 * After an edit, the code may run several times for one dispatch (replay.ts). Its readers join all
 * of that into one text, so each run skips what an earlier one has sent.
 */
export class UnsentText {
  private readonly own: Lengths = {};
  private readonly sent: Lengths;

  constructor(dispatch: Dispatch) {
    this.sent = sentLengths.get(dispatch) ?? {};
    sentLengths.set(dispatch, this.sent);
  }

  take(text: string, channel: LiveChannel): string {
    // Parts are transient, and may come in another order.
    if (channel === "parts") return text;
    const [start, sent] = [this.own[channel] ?? 0, this.sent[channel] ?? 0];
    this.own[channel] = start + text.length;
    this.sent[channel] = Math.max(sent, start + text.length);
    return text.slice(sent - start);
  }
}

export class EmittedText {
  /** In UTF-16 units. */
  private length = 0;
  private readonly pieces = new PieceJoiner();

  /** Returns what may be sent of this piece. */
  take(delta: unknown, log: () => Logger): string {
    const text = typeof delta === "string" ? delta : JSON.stringify(delta);
    if (!text || this.length > limits.BODY_BYTES_MAX) return "";
    this.length += text.length;
    if (this.length <= limits.BODY_BYTES_MAX) return this.pieces.next(text);
    log().warn(
      { lengthMax: limits.BODY_BYTES_MAX },
      `the step emitted more than ${limits.BODY_BYTES_MAX} characters; the rest is dropped`,
    );
    return "";
  }
}

/** In UTF-16 units. */
const BURST_LENGTH = 4 * limits.BODY_BYTES_MAX;
export const LENGTH_PER_MS = 8_000;

/**
 * Limits the rate of transient data. There is no limit on the total, because the data is not kept,
 * and an application may send its whole draft to an editor after each token. Only the backlog that
 * is waiting to be sent is limited.
 */
export class EmittedParts {
  private backlog = 0;
  private lastAtMs = CLOCK.monotonicMs();
  private hasWarned = false;

  /** Returns the part's line, or nothing. */
  take(line: string, log: () => Logger): string {
    const nowMs = CLOCK.monotonicMs();
    this.backlog = Math.max(0, this.backlog - (nowMs - this.lastAtMs) * LENGTH_PER_MS);
    this.lastAtMs = nowMs;
    if (this.backlog + line.length <= BURST_LENGTH) {
      this.backlog += line.length;
      return line;
    }
    if (!this.hasWarned)
      log().warn(
        `the step shows more than ${LENGTH_PER_MS * 1000} characters of transient data a second; some parts are dropped`,
      );
    this.hasWarned = true;
    return "";
  }
}
