/** What a thread remembers from one step of a task to the next. Losing it is always safe. */

import type { FailedReads } from "../effects/effect-call.ts";
import { createFailedReads } from "../effects/retry/short-retries.ts";
import { createSignalSteps, type SignalSteps } from "../effects/waits/wait-checks.ts";

export class TaskCaches {
  readonly failedReads: FailedReads = createFailedReads();
  readonly signalSteps: SignalSteps = createSignalSteps();
}
