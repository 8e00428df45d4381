/** Neither a test nor `triad replay` may run the real `undo` of a call that was not really made. */
import type { Undo, WorkerCall } from "../effects/call.ts";

/** Returns the call with another `undo`, if it has one. */
export function replaceUndo(call: WorkerCall, wrap: (undo: Undo) => Undo): WorkerCall {
  // The number of parameters says whether an undo takes its key.
  const replace = (undo: Undo): Undo =>
    Object.defineProperty(wrap(undo), "length", { value: undo.length });
  if ("options" in call && call.options.undo)
    return { ...call, options: { ...call.options, undo: replace(call.options.undo) } };
  if ("reuses" in call && call.reuses)
    return { ...call, reuses: { ...call.reuses, undo: replace(call.reuses.undo) } };
  return "undo" in call && call.undo ? { ...call, undo: replace(call.undo) } : call;
}
