/**
 * Finds the calls that nobody awaits when a step returns. An open call is no mistake by itself: it
 * may have lost a race, or belong to a `Promise.all` that has rejected. So a call counts only if:
 *
 * - nothing has ever waited for its promise, and it has not succeeded, or
 * - the code that began it has made the step's result without any `await` in between, as after
 *   `items.forEach(async …)`. No race can have ended in that time.
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { TriadError } from "@triad/protocol";
import { CLOCK } from "../../clock.ts";
import { WatchedPromise } from "./watched-promise.ts";

/** The code between two `await`s. Only those that begin a call get an object. */
interface Segment {
  isOver: boolean;
  hasMadeResult: boolean;
}

interface TrackedCall {
  readonly label: string;
  readonly segment: Segment;
  isAwaited: boolean;
  hasFailed: boolean;
}

const segments = new AsyncLocalStorage<Segment>();

function enterSegment(): Segment {
  const current = segments.getStore();
  if (current?.isOver === false) return current;
  const segment = { isOver: false, hasMadeResult: false };
  segments.enterWith(segment);
  // This runs before whatever follows the code's next `await`.
  void Promise.resolve().then(() => Object.assign(segment, { isOver: true }));
  return segment;
}

export class UnawaitedCalls {
  private readonly calls = new Set<TrackedCall>();

  /** Returns the promise for the step's code. @param label names the call in the error */
  track<T>(label: string, result: Promise<T>): Promise<T> {
    const call = { label, segment: enterSegment(), isAwaited: false, hasFailed: false };
    const watched = new WatchedPromise<T>((resolve, reject) => {
      const succeed = (value: T): void => {
        this.calls.delete(call);
        resolve(value);
      };
      result.then(succeed, (error: unknown) => {
        call.hasFailed = true;
        reject(error);
      });
    });
    // `findError` reports a failure that nobody has seen.
    watched.catch(() => undefined);
    watched.onAwait = (): void => {
      call.isAwaited = true;
    };
    this.calls.add(call);
    return watched;
  }

  /** The code has called `turn.finish` or `turn.handoff`. */
  noteResult(): void {
    const segment = segments.getStore();
    if (segment?.isOver !== false) return;
    segment.hasMadeResult = true;
    // If the step is still running by then, it has only prepared the result, as for a timeout.
    CLOCK.immediate(() => Object.assign(segment, { hasMadeResult: false }));
  }

  /** Call this when the step's code has returned. */
  findError(): TriadError | undefined {
    for (const { label, segment, isAwaited, hasFailed } of this.calls) {
      if (isAwaited && (hasFailed || !segment.hasMadeResult)) continue;
      const message = `the step has returned without awaiting ${label}; await every call, in a loop with \`for … of\` or \`Promise.all\`. For work in the background, use \`turn.start\`, or an actor's \`send\``;
      return new TriadError("TRIAD_STEP_INVALID", message, { isNonRetryable: true });
    }
    return undefined;
  }
}
