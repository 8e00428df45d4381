/**
 * The live text of a step. It is limited, because a runaway step could fill the worker's memory,
 * and heartbeats queue behind what it emits.
 */
import { limits } from "@triad/protocol";
import type { Logger } from "pino";
import { PieceJoiner } from "../core/index.ts";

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
