/**
 * The state has no clock, so nothing happens to a task unless a command says so. The leader sets
 * timers for the times listed here. When one fires, it proposes the commands that are due: they
 * start a delayed task, expire one at its deadline, or end a sleep, a backoff or an unanswered
 * question.
 */
import type { Command } from "@triad/protocol";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import { listOpenWaits } from "../../rules/state/store/journal.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";
import { isBackoffOver } from "../../rules/state/tasks/waits/park-step.ts";

/** The log times at which something of the task is due, except for its deadline. */
export function listDueTimes(tx: StateReader, task: TaskRecord): readonly number[] {
  const times = task.startAt === undefined ? [] : [task.startAt];
  if (task.step === null) return times;
  for (const { state, retryAt, outage, wakeAt } of task.step.members) {
    if (state === "parked" && wakeAt !== undefined) times.push(wakeAt);
    if (state === "waiting" && retryAt > 0) times.push(retryAt);
    if (state === "waiting" && outage !== undefined) times.push(outage.until);
  }
  for (const { effect } of listOpenWaits(tx, task.id, task.step))
    if (effect.until !== undefined) times.push(effect.until);
  return times;
}

/**
 * The commands that are due at this log time. A step whose next attempt is due needs none: it only
 * has to be assigned.
 */
export function listDueCommands(
  tx: StateReader,
  { id: task, deadlineAt, startAt, step }: TaskRecord,
  at: number,
): readonly Command[] {
  if (deadlineAt !== null && deadlineAt <= at) {
    const error = { code: "TRIAD_DEADLINE", message: "the deadline passed before the task ended" };
    return [{ type: "EndTask", task, status: "expired", error, assign: [] }];
  }
  if (startAt !== undefined && startAt <= at) return [{ type: "StartTask", task, assign: [] }];
  if (step === null) return [];
  // The verdict "late" ends a wait whose time is up. `request` is the command's idempotency key.
  const waitTimeouts = listOpenWaits(tx, task, step).flatMap(
    ({ member: { member }, effect: { n, until } }): readonly Command[] =>
      until === undefined || until > at
        ? []
        : [
            {
              type: "EffectResolved",
              task,
              n,
              member,
              verdict: { kind: "late" },
              request: `late ${step.n} ${member} ${n} ${until}`,
              assign: [],
            },
          ],
  );
  const hasFinishedBackoff = step.members.some((member) => isBackoffOver(member, at));
  return hasFinishedBackoff
    ? [...waitTimeouts, { type: "StartTask", task, assign: [] }]
    : waitTimeouts;
}
