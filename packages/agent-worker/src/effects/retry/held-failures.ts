/**
 * Failures with `onDoubt: "repeat"` whose calls may have happened. They are recorded once the step
 * has gone on. If one ends the attempt, it stays unrecorded, and the next attempt calls with a new
 * key.
 */

import type { EffectLog } from "../journal/effect-log.ts";
import { errorToRecord } from "../outcome/thrown-error.ts";
import type { Delivery } from "../replay/delivered-results.ts";
import { readFrames } from "../step-failure.ts";

interface Failure {
  readonly n: number;
  readonly error: unknown;
  readonly serviceMs: number;
  readonly delivery: Delivery;
}

export class HeldFailures {
  private held: Failure[] = [];
  private readonly log: EffectLog;

  constructor(log: EffectLog) {
    this.log = log;
  }

  hold(failure: Failure): void {
    this.held.push(failure);
  }

  /** Records all but those that ended the attempt. */
  record(ended: readonly number[] = []): void {
    const caught = this.held.filter(({ n }) => !ended.includes(n));
    this.held = this.held.filter(({ n }) => ended.includes(n));
    for (const { n, error, serviceMs, delivery } of caught)
      this.log.record(n, { kind: "threw", error: errorToRecord(error) }, serviceMs, {
        ...delivery,
        ...readFrames(error),
        doubt: true,
      });
  }
}
