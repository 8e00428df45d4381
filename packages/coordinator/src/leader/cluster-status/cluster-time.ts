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
  readonly #changed: (offsetMs: number) => void;
  /**
   * Coordinator → its clock minus this process's monotonic clock. Kept when it is down, because a
   * majority is needed most then.
   */
  readonly #others = new Map<string, number>();
  /**
   * The agreed time minus this process's monotonic clock. Undefined until another coordinator was
   * heard.
   */
  #middle: number | undefined;
  /** Since when the own clock differs, on the monotonic clock. */
  #offSinceMs: number | undefined;
  #isReported = false;

  /** @param changed called when the own clock becomes wrong or right, with its offset */
  constructor(
    clock: Clock,
    members: () => readonly { readonly id: string }[],
    changed: (offsetMs: number) => void,
  ) {
    this.#clock = clock;
    this.#members = members;
    this.#changed = changed;
  }

  hear(id: string, clockMs: number): void {
    this.#others.set(id, clockMs - this.#clock.monotonicMs());
    const members = new Set(this.#members().map((member) => member.id));
    for (const gone of [...this.#others.keys()].filter((known) => !members.has(known)))
      this.#others.delete(gone);
    const own = this.#clock.wallMs() - this.#clock.monotonicMs();
    // Of an even number, the earlier one of the two in the middle. A clock that is behind removes
    // nothing too early.
    const all = [own, ...this.#others.values()].toSorted((a, b) => a - b);
    this.#middle = all[Math.floor((all.length - 1) / 2)] ?? own;
    this.#report();
  }

  #report(): void {
    const [ownMs, nowMs] = [this.#clock.wallMs(), this.#clock.monotonicMs()];
    const offsetMs = ownMs - this.#chooseTime(ownMs);
    this.#offSinceMs = offsetMs === 0 ? undefined : (this.#offSinceMs ?? nowMs);
    const isOff = this.#offSinceMs !== undefined && nowMs - this.#offSinceMs >= REPORT_AFTER_MS;
    if (isOff === this.#isReported) return;
    this.#isReported = isOff;
    this.#changed(offsetMs);
  }

  /** Compared at each call, because somebody may set this machine's clock at any time. */
  wallMs(): number {
    return this.#chooseTime(this.#clock.wallMs());
  }

  #chooseTime(own: number): number {
    if (this.#middle === undefined) return own;
    const agreed = Math.round(this.#middle + this.#clock.monotonicMs());
    return Math.abs(own - agreed) <= TOLERANCE_MS ? own : agreed;
  }
}
