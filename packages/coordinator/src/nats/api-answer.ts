/**
 * Sends one HTTP answer over NATS in numbered pieces, with flow control.
 *
 * - A1: At most API_PIECES_MAX pieces may be unacknowledged.
 * - A2: If nothing is in flight, an empty piece is sent after API_BEAT_MS of silence. The client
 *   must acknowledge it like any other, so that each side notices within seconds if the other is
 *   gone.
 */
import { type ApiAnswer, limits } from "@triad/protocol";

export type ApiHead = NonNullable<ApiAnswer["head"]>;

const NOTHING = new Uint8Array(0);

export class OutgoingAnswer {
  private readonly publish: (piece: ApiAnswer) => void;
  private sentCount = 0;
  private ackedCount = 0;
  private sentAtMs: number;
  /**
   * When the oldest unacknowledged piece was sent, or the last acknowledgement arrived, whichever
   * is later.
   */
  private waitingSinceMs: number;
  private wake: (() => void) | undefined;
  private stopped = false;

  constructor(publish: (piece: ApiAnswer) => void, nowMs: number) {
    this.publish = publish;
    this.sentAtMs = nowMs;
    this.waitingSinceMs = nowMs;
  }

  /** Sends a piece. Call this only after `room` has resolved with true. */
  send(
    nowMs: number,
    piece: {
      readonly head?: ApiHead | undefined;
      readonly bytes?: Uint8Array;
      readonly last?: boolean;
    },
  ): void {
    if (this.stopped) return;
    if (this.sentCount === this.ackedCount) this.waitingSinceMs = nowMs;
    this.sentAtMs = nowMs;
    const { head, bytes = NOTHING, last = false } = piece;
    this.publish({
      kind: "apiAnswer",
      n: ++this.sentCount,
      ...(head === undefined ? {} : { head }),
      bytes,
      last,
    });
  }

  /**
   * Resolves with true once another piece may be sent (A1), and with false if the client wants no
   * more.
   */
  async room(): Promise<boolean> {
    while (!this.stopped && this.sentCount - this.ackedCount >= limits.API_PIECES_MAX) {
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
    }
    return !this.stopped;
  }

  /** The client has acknowledged all pieces up to number `n`. */
  took(n: number, nowMs: number): void {
    if (n <= this.ackedCount || n > this.sentCount) return;
    this.ackedCount = n;
    this.waitingSinceMs = nowMs;
    this.wakeUp();
  }

  /** Sends an empty piece if the answer has been silent for too long (A2). */
  beat(nowMs: number): void {
    if (this.sentCount === this.ackedCount && nowMs - this.sentAtMs >= limits.API_BEAT_MS)
      this.send(nowMs, {});
  }

  /** How long unacknowledged pieces have waited without any acknowledgement. */
  stalledMs(nowMs: number): number {
    return this.sentCount === this.ackedCount ? 0 : nowMs - this.waitingSinceMs;
  }

  stop(): void {
    this.stopped = true;
    this.wakeUp();
  }

  private wakeUp(): void {
    this.wake?.();
    this.wake = undefined;
  }
}
