/**
 * A step keeps the rules of the release under which it made its first effect. Otherwise a replay
 * would not find its records.
 */
import type { Dispatch } from "@triad/protocol";

/**
 * Whether the step began at feature level 3 or later. Its facts and events are those of its first
 * start.
 */
export function isPinned({ unpinned }: Dispatch): boolean {
  return unpinned !== true;
}

/** After which results `turn.now()` moves on. */
export function getTimeRule(dispatch: Dispatch): "waits" | "all" | "none" {
  if (isPinned(dispatch)) return "waits";
  const { effects = [], openEffects = [] } = dispatch;
  // Calls of levels 0 and 1 have no `after`. Notes never have one.
  return [...effects, ...openEffects].some(
    ({ after, name }) => after === undefined && !name.startsWith("turn."),
  )
    ? "none"
    : "all";
}
