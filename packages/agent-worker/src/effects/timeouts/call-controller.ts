/** Lets one call of a step be aborted alone, or with its step. */
import { setMaxListeners } from "node:events";

/**
 * Node holds a signal of `AbortSignal.any` as long as it has a listener and a source. A listener
 * that a tool or a provider leaves behind would then keep its whole step in memory for ever. This
 * controller is collected with the step.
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
