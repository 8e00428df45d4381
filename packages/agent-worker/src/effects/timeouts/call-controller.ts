/** Creates an AbortController for one call, which is also aborted when its step is. */
import { setMaxListeners } from "node:events";

/**
 * This avoids `AbortSignal.any`, because Node keeps such a signal alive as long as it has a
 * listener and a source. A listener that a tool or a provider leaves behind would keep the whole
 * step in memory for ever. This controller is collected with the step.
 */
export function createCallController(stepSignal: AbortSignal): AbortController {
  const controller = new AbortController();
  const abort = (): void => controller.abort(stepSignal.reason);
  // A step may make many calls. Older versions of Node would warn after ten.
  setMaxListeners(0, stepSignal);
  if (stepSignal.aborted) abort();
  else stepSignal.addEventListener("abort", abort, { once: true });
  return controller;
}
