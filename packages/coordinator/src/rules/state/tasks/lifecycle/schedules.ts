/**
 * Adds and removes cron schedules, and opens their tasks. A slot is one time at which a schedule
 * fires, such as Monday at 08:00. The leader computes the slots and includes them in its commands.
 * Here they are only compared, so that all coordinators agree whatever their time zone data.
 *
 * - S1: A slot is started by the one command that names the schedule's next slot, and that command
 *   also advances the schedule. So each slot starts once, whoever leads and however often the
 *   command is proposed.
 * - S2: A slot that opened no task is counted as missed, with the reason.
 * - S3: A schedule that takes another's place also takes its slot, if that has come and is not
 *   started yet. What the leader had computed for the other no longer counts.
 */
import {
  type AddSchedule,
  type CommandResult,
  hasShare,
  limits,
  type RemoveSchedule,
  type StartSlot,
  spaceOf,
  type TaskError,
} from "@triad/protocol";
import { listInputBodies } from "../../records/input-records.ts";
import { keys } from "../../records/keys.ts";
import type { ScheduleRecord } from "../../records/schedule-records.ts";
import { type Application, ok, refuseCommand } from "../../store/application.ts";
import { validateTaskOrder } from "./admission.ts";
import { openTask } from "./open-task.ts";

const refuseUnknownSchedule = (id: string): CommandResult =>
  refuseCommand("TRIAD_SCHEDULE_NOT_FOUND", `no schedule ${id}`);

export function addSchedule(app: Application, command: AddSchedule): CommandResult {
  const { schedule: id, requestDigest, cron, zone, conversation, order, nextAt } = command;
  const before = app.tx.schedule(id);
  if (before?.requestDigest === requestDigest) return { outcome: "duplicate" };
  if (before !== undefined && command.replace !== true) {
    return {
      outcome: "conflict",
      code: "TRIAD_SCHEDULE_EXISTS",
      message: `a different schedule with the id ${id} exists; replace it, or choose another id`,
    };
  }
  if (nextAt === undefined || nextAt <= app.at)
    return refuseCommand("TRIAD_BAD_REQUEST", `no time fits "${cron}" in ${zone}`);
  const refusal = validateTaskOrder(app, order);
  if (refusal !== undefined) return refusal;
  // Replacing a schedule adds none, so nothing is counted against the limit.
  const existing = before === undefined ? [...app.tx.list(keys.schedules).values()] : [];
  const countOfTenant = existing.filter((one) => spaceOf(one.id) === spaceOf(id)).length;
  if (!hasShare(countOfTenant, existing.length, limits.SCHEDULES_MAX))
    return refuseCommand("TRIAD_SCHEDULES_MAX", `there are ${countOfTenant} schedules`);
  const isDue = before?.nextAt != null && before.nextAt <= app.at; // A due slot stays (S3).
  const record: ScheduleRecord = {
    last: null,
    missed: 0,
    lastMissed: null,
    ...(before === undefined
      ? {}
      : { last: before.last, missed: before.missed, lastMissed: before.lastMissed }),
    id,
    requestDigest,
    cron,
    zone,
    order,
    addedAt: app.at,
    nextAt: isDue ? before.nextAt : nextAt,
    ...(conversation === undefined ? {} : { conversation }),
  };
  app.tx.put(keys.schedule(id), record);
  app.retain(...listInputBodies(order));
  releaseOrder(app, before);
  return ok;
}

function releaseOrder(app: Application, schedule: ScheduleRecord | undefined): void {
  if (schedule !== undefined) app.release(...listInputBodies(schedule.order));
}

export function removeSchedule(app: Application, { schedule: id }: RemoveSchedule): CommandResult {
  if (app.tx.schedule(id) === undefined) return refuseUnknownSchedule(id);
  releaseOrder(app, app.tx.schedule(id));
  app.tx.remove(keys.schedule(id));
  return ok;
}

export function startSlot(app: Application, command: StartSlot): CommandResult {
  const schedule = app.tx.schedule(command.schedule);
  if (schedule === undefined) return refuseUnknownSchedule(command.schedule);
  // After a downtime, only the latest due `slot` starts, and `passed` counts those before it. `of`
  // is the digest of the schedule for which the leader has computed this.
  const { from: expectedSlot, slot, task, nextAt = null } = command;
  const isReplaced = command.of !== undefined && command.of !== schedule.requestDigest;
  // The slot has started already (S1), or was computed for a schedule that is replaced (S3).
  if (schedule.nextAt !== expectedSlot || isReplaced) return { outcome: "duplicate" };
  if (slot < expectedSlot || slot > app.at || (nextAt !== null && nextAt <= slot)) {
    return refuseCommand("TRIAD_BAD_REQUEST", `schedule ${schedule.id} is not due at that time`);
  }
  const error = openScheduledTask(app, schedule, command);
  const lastSkipped =
    command.passed === undefined
      ? undefined
      : { at: command.passed.last, error: MISSED_WHILE_DOWN };
  const newestMiss = error === undefined ? lastSkipped : { at: slot, error };
  app.tx.put(keys.schedule(schedule.id), {
    ...schedule,
    nextAt,
    last: error === undefined ? { at: slot, task } : schedule.last,
    missed: schedule.missed + (command.passed?.count ?? 0) + (error === undefined ? 0 : 1),
    lastMissed: newestMiss ?? schedule.lastMissed,
  });
  return { ...ok, ...(error === undefined ? { task } : {}) };
}

const MISSED_WHILE_DOWN: TaskError = {
  code: "TRIAD_NO_LEADER",
  message: "the cluster was down at that time, and the next run was already due when it came back",
};

/** Returns why no task was opened, or undefined if one was. */
function openScheduledTask(
  app: Application,
  { conversation, order }: ScheduleRecord,
  { task, embedding, assign }: StartSlot,
): TaskError | undefined {
  const { deadlineMs, ...rest } = order;
  const result = openTask(app, {
    type: "OpenTask",
    task,
    conversation: conversation ?? `c-${task}`,
    ...(conversation === undefined && { isStandalone: true }),
    requestDigest: "",
    ...rest,
    assign,
    ...(deadlineMs === undefined ? {} : { deadlineAt: app.at + deadlineMs }),
    ...(embedding === undefined ? {} : { embedding }),
  });
  if (result.outcome === "ok") return undefined;
  return {
    code: result.code ?? "TRIAD_TASK_CONFLICT",
    message: result.message ?? `there is a task ${task}`,
  };
}
