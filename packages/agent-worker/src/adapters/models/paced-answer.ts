/**
 * Passes the bytes of a streamed answer on at most every 80 ms. Its first bytes and its end do not wait. Nobody reads faster, and each piece costs processor
 * time in every process up to the user's page.
 */
import type { Dispatcher } from "undici";

const PACE_MS = 80;

type Handler = Dispatcher.DispatchHandler;
type Given<Method extends keyof Handler> = Parameters<NonNullable<Handler[Method]>>;

export class PacedAnswer implements Handler {
  private readonly next: Handler;
  private isStream = false;
  private held: Buffer[] = [];
  /** Set while bytes must wait. */
  private timer: NodeJS.Timeout | undefined;

  constructor(next: Handler) {
    this.next = next;
  }

  onRequestStart(...given: Given<"onRequestStart">): void {
    this.next.onRequestStart?.(...given);
  }

  onResponseStarted(): void {
    this.next.onResponseStarted?.();
  }

  onRequestUpgrade(...given: Given<"onRequestUpgrade">): void {
    this.next.onRequestUpgrade?.(...given);
  }

  onResponseStart(...given: Given<"onResponseStart">): void {
    this.isStream = String(given[2]["content-type"]).includes("event-stream");
    this.next.onResponseStart?.(...given);
  }

  onResponseData(controller: Dispatcher.DispatchController, bytes: Buffer): void {
    this.held.push(bytes);
    if (this.timer === undefined) this.pass(controller, this.isStream);
  }

  onResponseEnd(...given: Given<"onResponseEnd">): void {
    this.pass(given[0], false);
    this.next.onResponseEnd?.(...given);
  }

  onResponseError(...given: Given<"onResponseError">): void {
    this.pass(given[0], false);
    this.next.onResponseError?.(...given);
  }

  private pass(controller: Dispatcher.DispatchController, thenHold: boolean): void {
    const { held } = this;
    clearTimeout(this.timer);
    this.timer = undefined;
    if (held.length === 0) return;
    this.held = [];
    if (thenHold) this.timer = setTimeout(() => this.pass(controller, true), PACE_MS);
    this.next.onResponseData?.(controller, held.length === 1 ? (held[0] as Buffer) : Buffer.concat(held));
  }
}
