/** A tool's own time limit, and the error of a call that got no answer. */

import type { Tool } from "../authoring/turn.ts";
import { createCallController } from "../effects/call-controller.ts";
import { isUncertain, OutcomeUnknown } from "../effects/uncertain-outcome.ts";
import { hasEndedWithQuestion } from "./tool-question.ts";

class ToolTimeout extends Error {
  override readonly name = "TimeoutError";
}

/** The tool may ignore its signal and go on. Its late result or error then counts for nothing. */
export async function runWithin(
  timeoutMs: number | undefined,
  stepSignal: AbortSignal,
  run: (signal: AbortSignal) => Promise<unknown>,
): Promise<unknown> {
  if (timeoutMs === undefined) return run(stepSignal);
  const limit = createCallController(stepSignal);
  const late = Promise.withResolvers<never>();
  const timer = setTimeout(() => {
    if (hasEndedWithQuestion()) return;
    const error = new ToolTimeout(`the tool did not end within ${timeoutMs} ms`);
    late.reject(error);
    limit.abort(error);
  }, timeoutMs);
  try {
    return await Promise.race([late.promise, run(limit.signal)]);
  } finally {
    clearTimeout(timer);
  }
}

/** As the tool's `certain`, which knows nothing of our time limit. */
export function judgeError(tool: Tool, error: unknown): boolean | undefined {
  return error instanceof ToolTimeout ? false : tool.certain?.(error);
}

export function explainUnknownOutcome(tool: Tool, error: unknown): unknown {
  if (!isUncertain({ certain: (thrown) => judgeError(tool, thrown) }, error)) return error;
  return new OutcomeUnknown(error);
}
