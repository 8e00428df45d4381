/** Shows which service a task waits for. */
import type { OutageView } from "@triad/protocol";
import { iso } from "../../iso-time.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { findOutage } from "../../rules/state/tasks/outages.ts";
import { awaitedTasks } from "./called-tasks.ts";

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

/** The outage of the task itself, or of the first task that it has called and that has one. */
export function showOutage(state: StateReader, task: TaskRecord): OutageView | undefined {
  const own = showOwnOutage(task);
  if (own !== undefined) return own;
  for (const call of awaitedTasks(state, task)) {
    const called = state.task(call.task);
    const outage = called && showOutage(state, called);
    if (outage !== undefined) return outage;
  }
  return undefined;
}

/** Addresses and the words of a provider are not for the users of a chat. */
export function hideServices({
  kind,
  since,
  until,
}: OutageView): Pick<OutageView, "kind" | "since" | "until"> {
  return { kind, since, until };
}
