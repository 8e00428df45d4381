/** Shows which service a task waits for. */
import type { OutageView } from "@triad/protocol";
import { iso } from "../../../iso-time.ts";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import { findOutage } from "../../../rules/state/tasks/failures/outages.ts";

export function showOwnOutage(task: TaskRecord): OutageView | undefined {
  const wait = findOutage(task);
  if (wait === undefined) return undefined;
  const { kind, services, reason, since, until } = wait;
  return {
    kind,
    services,
    reason,
    since: iso(since),
    until: iso(Math.min(until, task.deadlineAt ?? until)),
  };
}

/**
 * Removes the services' addresses and the provider's error message, which end users must not see.
 */
export function hideServices({
  kind,
  since,
  until,
}: OutageView): Pick<OutageView, "kind" | "since" | "until"> {
  return { kind, since, until };
}
