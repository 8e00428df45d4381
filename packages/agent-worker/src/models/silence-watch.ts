/**
 * Aborts a request whose model sends nothing: after the `withinMs` from its list of models, or when
 * the step reaches its timeout. There is no other timeout, because a model may think for minutes
 * without any output.
 */

import { TriadError } from "@triad/protocol";
import { CLOCK } from "../clock.ts";
import type { Failure } from "../core/failures/classify.ts";
import { createCallController } from "../effects/timeouts/call-controller.ts";
import type { ModelClock, WatchedRequest } from "./model-clock.ts";

export interface SilenceLimits {
  /** Limits the wait for the response, and the silence after each piece of text. */
  readonly withinMs: number | undefined;
  /**
   * Whether the step may wait out an outage of this model. If not, a model that has written no text
   * counts as slow, and its step ends with a timeout.
   */
  readonly mayWait: boolean;
}

export class SilenceWatch implements WatchedRequest {
  /** When the request began or last received data, by `clock.ownMs`, which excludes pauses. */
  heardAtMs: number;
  /** Set once the request is cut off. */
  failure: Failure | undefined;
  private readonly label: string;
  private readonly limits: SilenceLimits;
  private readonly clock: ModelClock;
  private readonly controller: AbortController;
  private readonly cutOff = Promise.withResolvers<never>();
  private cancelTimer: (() => void) | undefined;
  private hasText = false;

  constructor(label: string, limits: SilenceLimits, clock: ModelClock, stepSignal: AbortSignal) {
    this.controller = createCallController(stepSignal);
    this.label = label;
    this.limits = limits;
    this.clock = clock;
    this.heardAtMs = clock.ownMs;
  }

  /** Fires when the request is cut off, or its step is aborted. */
  get signal(): AbortSignal {
    return this.controller.signal;
  }

  /** Does not rely on the model to heed the signal. @throws TriadError TRIAD_MODEL_FAILED */
  async run<T>(send: () => Promise<T>): Promise<T> {
    this.clock.requests.add(this);
    this.setTimer("did not answer");
    try {
      return await Promise.race([send(), this.cutOff.promise]);
    } finally {
      this.cancelTimer?.();
      this.clock.requests.delete(this);
    }
  }

  /**
   * Call this for each piece of the response. Only text restarts the timer, because a model may
   * well be silent after its reasoning or a tool call.
   */
  hear(isText: boolean): void {
    this.heardAtMs = this.clock.ownMs;
    this.hasText ||= isText;
    this.cancelTimer?.();
    if (isText) this.setTimer("did not go on");
  }

  /**
   * Called at the step's timeout. Aborts the request with a retryable model error, or returns false
   * if the step should time out instead.
   */
  cutAtTimeout(): boolean {
    if (!this.hasText && !this.limits.mayWait) return false;
    this.cut(
      { kind: "interrupted" },
      "was silent until the step's time was over; if it only thinks for long, raise the agent's `timeoutMs`",
    );
    return true;
  }

  private setTimer(what: string): void {
    const { withinMs } = this.limits;
    if (withinMs === undefined || this.failure !== undefined) return;
    this.cancelTimer = CLOCK.schedule(withinMs, () =>
      this.cut({ kind: "late" }, `${what} within ${withinMs} ms`),
    );
  }

  private cut(failure: Failure, what: string): void {
    const error = new TriadError("TRIAD_MODEL_FAILED", `${this.label} ${what}`, {
      retryable: true,
    });
    this.failure = failure;
    this.cutOff.reject(error);
    this.controller.abort(error);
  }
}
