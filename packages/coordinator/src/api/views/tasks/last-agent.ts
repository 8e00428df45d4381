/** Returns the agent of a task's open step, or else of its last step. */
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { StateReader } from "../../../rules/state/store/state-reader.ts";

/** The event of the last step is among this many latest events of the task. */
const EVENTS_LOOKED_AT = 4;

export function lastAgent(state: StateReader, task: TaskRecord): string | null {
  const open = task.step?.members.find((member) => member.agent !== null)?.agent;
  if (open !== undefined && open !== null) return open;
  for (let n = task.events; n > Math.max(0, task.events - EVENTS_LOOKED_AT); n--) {
    const event = state.taskEvent(task.id, n);
    if (event !== undefined && event.agent !== "") return event.agent;
  }
  return task.firstAgent;
}
