/**
 * Protects the cluster from one wrong clock. The leader stamps each log entry with the time, which
 * never goes back. A leader whose clock is days ahead would expire idempotency keys and tasks that
 * are not due, and repeated requests would open second tasks.
 *
 * So each coordinator compares its clock with those in the others' status messages. If it is far
 * from their median, it uses the median. With clocks at 12:00, 12:00 and 15:00, all use 12:00.
 */
import type { Clock } from "../../ports.ts";

/** Up to this difference, a coordinator follows its own clock. A status may arrive late by less. */
const TOLERANCE_MS = 2_000;
/**
 * A difference is reported when it has lasted so long. A process that stood still first reads old
 * statuses, which look like clocks that are behind.
 */
const REPORT_AFTER_MS = 1_000;

export class ClusterTime {
  readonly #clock: Clock;
  readonly #members: () => readonly { readonly id: string }[];
  readonly #onSkewChanged: (offsetMs: number) => void;
  /**
   * Coordinator → its clock minus this process's monotonic clock. Kept when it is down, because a
   * majority is needed most then.
   */
  readonly #peerOffsetsMs = new Map<string, number>();
  /**
   * The agreed time minus this process's monotonic clock. Undefined until another coordinator was
   * heard.
   */
  #medianOffsetMs: number | undefined;
  /** Since when the own clock differs, on the monotonic clock. */
  #skewedSinceMs: number | undefined;
  #isReported = false;

  /** @param changed called when the own clock becomes wrong or right, with its offset */
  constructor(
    clock: Clock,
    members: () => readonly { readonly id: string }[],
    changed: (offsetMs: number) => void,
  ) {
    this.#clock = clock;
    this.#members = members;
    this.#onSkewChanged = changed;
  }

  /** Records the wall-clock time in a peer's status message. */
  hear(id: string, clockMs: number): void {
    this.#peerOffsetsMs.set(id, clockMs - this.#clock.monotonicMs());
    const members = new Set(this.#members().map((member) => member.id));
    for (const formerMember of [...this.#peerOffsetsMs.keys()].filter(
      (known) => !members.has(known),
    ))
      this.#peerOffsetsMs.delete(formerMember);
    const localOffsetMs = this.#clock.wallMs() - this.#clock.monotonicMs();
    // Of an even number, the earlier one of the two in the middle. A clock that is behind removes
    // nothing too early.
    const offsetsMs = [localOffsetMs, ...this.#peerOffsetsMs.values()].toSorted((a, b) => a - b);
    this.#medianOffsetMs = offsetsMs[Math.floor((offsetsMs.length - 1) / 2)] ?? localOffsetMs;
    this.#report();
  }

  #report(): void {
    const [ownMs, nowMs] = [this.#clock.wallMs(), this.#clock.monotonicMs()];
    const offsetMs = ownMs - this.#chooseTime(ownMs);
    this.#skewedSinceMs = offsetMs === 0 ? undefined : (this.#skewedSinceMs ?? nowMs);
    const isSkewed =
      this.#skewedSinceMs !== undefined && nowMs - this.#skewedSinceMs >= REPORT_AFTER_MS;
    if (isSkewed === this.#isReported) return;
    this.#isReported = isSkewed;
    this.#onSkewChanged(offsetMs);
  }

  /** Compared at each call, because somebody may set this machine's clock at any time. */
  wallMs(): number {
    return this.#chooseTime(this.#clock.wallMs());
  }

  #chooseTime(localMs: number): number {
    if (this.#medianOffsetMs === undefined) return localMs;
    const agreed = Math.round(this.#medianOffsetMs + this.#clock.monotonicMs());
    return Math.abs(localMs - agreed) <= TOLERANCE_MS ? localMs : agreed;
  }
}
