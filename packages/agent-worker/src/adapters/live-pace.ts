/**
 * Batches the live text of a thread's streams. Each piece of text passes through two threads, NATS,
 * a coordinator and a socket, so pieces that arrive close together are sent as one. All streams
 * share one timer, so that their texts leave in one message.
 */

import { CLOCK } from "../clock.ts";

/**
 * The interval between two ticks. The browser gets 20 updates a second from a thread with up to 10
 * streams, and 5 from a thread with 40.
 */
export const PAUSE_MS = { least: 50, perStream: 5, most: 200 } as const;

/**
 * How many pieces at the beginning of an answer are sent at once. The first word may have several
 * tokens, and a short answer that ends before the first tick must still stream.
 */
export const FIRST_PIECES = 3;

/**
 * Where a stream holds its pieces back: before the AI SDK reads them, or before any text leaves
 * the thread.
 */
type Stage = "parse" | "send";

export class LivePace {
  private readonly holding: Readonly<Record<Stage, Set<() => void>>> = {
    parse: new Set(),
    send: new Set(),
  };
  private cancelTimer: (() => void) | undefined;

  isHolding(stage: Stage, pass: () => void): boolean {
    return this.holding[stage].has(pass);
  }

  /** Calls `pass` at each tick, until it is released. */
  hold(stage: Stage, pass: () => void): void {
    this.holding[stage].add(pass);
    this.cancelTimer ??= this.startTimer();
  }

  release(stage: Stage, pass: () => void): void {
    this.holding[stage].delete(pass);
    if (this.countStreams() > 0) return;
    this.cancelTimer?.();
    this.cancelTimer = undefined;
  }

  private countStreams(): number {
    return Math.max(this.holding.parse.size, this.holding.send.size);
  }

  private startTimer(): () => void {
    const { least, perStream, most } = PAUSE_MS;
    const wantedMs = this.countStreams() * perStream;
    return CLOCK.schedule(Math.min(most, Math.max(least, wantedMs)), () => this.tick());
  }

  private tick(): void {
    this.cancelTimer = this.startTimer();
    this.passAll("parse");
    // By then those bytes have become text, which must not wait a second time.
    CLOCK.immediate(() => this.passAll("send"));
  }

  private passAll(stage: Stage): void {
    for (const pass of [...this.holding[stage]]) pass();
  }
}

export const THREAD_PACE: LivePace = new LivePace();
