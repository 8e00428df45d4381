/**
 * Delays the record of a call with `onDoubt: "repeat"` whose outcome is unknown. If the step
 * handles the error and continues, the failure is recorded, so that a replay gets it too. If the
 * error ends the attempt, it stays unrecorded, and the next attempt repeats the call with a new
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

  /** Records all held failures, except for those that have ended the attempt. */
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
