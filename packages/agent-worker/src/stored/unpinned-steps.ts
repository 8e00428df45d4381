/**
 * The rules for steps that began before feature level 3. A step keeps the rules of the release
 * under which it made its first call, because a replay would otherwise not find its records.
 */
import type { Dispatch } from "@triad/protocol";

/**
 * Whether the step began at feature level 3 or later. Such a step is pinned: every run sees the
 * facts and events of the first one.
 */
export function isPinned({ unpinned }: Dispatch): boolean {
  return unpinned !== true;
}

/** Which results advance `turn.now()`: those of waits (pinned steps), all (level 2), or none. */
export function getTimeRule(dispatch: Dispatch): "waits" | "all" | "none" {
  if (isPinned(dispatch)) return "waits";
  const { effects = [], openEffects = [] } = dispatch;
  // Calls of levels 0 and 1 have no `after`. Notes, whose names begin with "turn.", never have one.
  return [...effects, ...openEffects].some(
    ({ after, name }) => after === undefined && !name.startsWith("turn."),
  )
    ? "none"
    : "all";
}
