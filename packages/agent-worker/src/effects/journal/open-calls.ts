/**
 * The calls of an ended start never return, so a limiter or a lock around them would stay taken for
 * all steps of the thread. If the start will never go on, they are rejected instead.
 */
import { TriadError } from "@triad/protocol";

/** A loop that catches each error must come to rest. */
const REJECTIONS_MAX = 20_000;

export class StartEnded extends TriadError {
  constructor() {
    super("TRIAD_CANCELLED", "this start of the step has ended");
  }
}

export class OpenCalls {
  isReleased = false;
  private readonly rejects = new Set<(error: unknown) => void>();
  private rejections = 0;

  track(call: Promise<unknown>): Promise<unknown> {
    const { promise, resolve, reject } = Promise.withResolvers<unknown>();
    this.rejects.add(reject);
    void call.then(resolve, reject).then(() => this.rejects.delete(reject));
    if (this.isReleased) setImmediate(() => this.release());
    return promise;
  }

  /** Rejects the open calls, and all later ones. */
  release(): void {
    this.isReleased = true;
    for (const reject of this.rejects) {
      if (this.rejections++ < REJECTIONS_MAX) reject(new StartEnded());
    }
    this.rejects.clear();
  }
}
