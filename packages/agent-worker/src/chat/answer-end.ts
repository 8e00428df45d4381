/**
 * Aborts a chat agent's answer before it is complete, and remembers why. After the user has pressed
 * Stop, some work may still finish, such as writing the chat's title or saving the answer.
 */
import { CLOCK } from "../clock.ts";
import { createAbortReason } from "../step-aborted.ts";

/**
 * With "stop", the user has cancelled the task, so it will not run again. With "restart", the step
 * will run again, after an outage or on another worker. With "failure", it has failed or timed out.
 */
export type EndCause = "stop" | "restart" | "failure";

/** How long a model call such as that for a title may still take after Stop. */
export const STOP_GRACE_MS = 10_000;

export class AnswerEnd {
  /** The time of the abort, or 0 before it. */
  abortedAtMs = 0;
  private readonly controller = new AbortController();
  private readonly graceController = new AbortController();
  private readonly graceBegan = Promise.withResolvers<void>();
  private cause: EndCause | undefined;

  /** `turn.signal` */
  get signal(): AbortSignal {
    return this.controller.signal;
  }

  /** Fires with `signal`, except that it waits for the grace period after Stop. */
  get graceSignal(): AbortSignal {
    return this.graceController.signal;
  }

  /** Only the first cause counts. */
  abort(cause: EndCause): void {
    if (this.cause !== undefined) {
      return;
    }
    this.cause = cause;
    this.abortedAtMs = CLOCK.wallMs();
    const reason = createAbortReason(cause === "restart");
    if (this.allowsUnrecordedCalls()) {
      this.graceBegan.resolve();
      CLOCK.scheduleUnref(STOP_GRACE_MS, () => this.graceController.abort(reason));
    } else {
      this.graceController.abort(reason);
    }
    this.controller.abort(reason);
  }

  /**
   * Makes a call that may finish in the grace period after Stop. A cancelled task can't write to
   * its journal, so Stop switches from the first callback to the second.
   * @param recorded makes the call through the journal
   * @param unrecorded makes it directly. If `recorded` has already begun the call, it must await
   * that one instead
   */
  async finishDespiteStop<T>(recorded: () => Promise<T>, unrecorded: () => Promise<T>): Promise<T> {
    if (this.allowsUnrecordedCalls()) {
      return unrecorded();
    }
    try {
      // The wrapper tells a result of undefined from the start of the grace period.
      const call = recorded().then((value) => ({ value }));
      const result = await Promise.race([call, this.graceBegan.promise]);
      if (result !== undefined) {
        return result.value;
      }
    } catch (error) {
      if (!this.allowsUnrecordedCalls()) {
        throw error;
      }
    }
    return unrecorded();
  }

  /**
   * Rejects at Stop. `ai` 6 ends its stream only after its running tools, so one that ignores its
   * signal would hold up `onFinish`, and with it the chat's next message.
   */
  untilStop<T>(call: Promise<T>): Promise<T> {
    const stopped = this.graceBegan.promise.then(() => Promise.reject(this.signal.reason));
    return Promise.race([call, stopped]);
  }

  private allowsUnrecordedCalls(): boolean {
    return this.cause === "stop";
  }
}
