/**
 * Counts what each tenant (`space`) uses, and enforces its limits. Only tasks that were opened from
 * outside count. The tasks that they call belong to them.
 *
 * Each call of a model counts when it ends, and no step begins once the month's budget is spent.
 * Running steps reserve the cost of each call (reserved-cost.ts).
 */
import { type CommandResult, type LimitSpace, spaceOf } from "@triad/protocol";
import type { SpaceRecord } from "../records/access-records.ts";
import { keys } from "../records/keys.ts";
import type { TaskRecord } from "../records/records.ts";
import { type Application, ok, refuseCommand } from "../store/application.ts";
import type { StateReader } from "../store/state-reader.ts";
import { readShare } from "./shares.ts";

const MINUTE_MS = 60_000;

const NEW: SpaceRecord = {
  limits: {},
  tasks: 0,
  minute: { from: 0, tasks: 0 },
  month: { from: 0, usd: 0 },
};

/** The tenant's record at this log time. The counters are reset in each new minute and month. */
export function readSpace(tx: Pick<StateReader, "space">, space: string, at: number): SpaceRecord {
  const { minute, month, ...rest } = tx.space(space) ?? NEW;
  const minuteFrom = at - (at % MINUTE_MS);
  const monthFrom = getMonthStart(at);
  return {
    ...rest,
    minute: minute.from === minuteFrom ? minute : { from: minuteFrom, tasks: 0 },
    month: month.from === monthFrom ? month : { from: monthFrom, usd: 0 },
  };
}

/** Returns which limit forbids another task in this tenant, or undefined. */
export function checkSpaceLimits(
  tx: StateReader,
  id: string,
  at: number,
): CommandResult | undefined {
  const space = spaceOf(id);
  // The default tenant has the empty name, and no limits.
  if (space === "") return undefined;
  const { limits, tasks, minute, month } = readSpace(tx, space, at);
  const refuse = (message: string, details: object): CommandResult =>
    refuseCommand("TRIAD_SPACE_LIMIT", `space ${space} ${message}`, details);
  if (limits.tasks !== undefined && tasks >= limits.tasks)
    return refuse(`may have ${limits.tasks} unfinished tasks`, { tasks: limits.tasks });
  if (
    limits.activeTasks !== undefined &&
    tasks - readShare(tx, space).forPeople >= limits.activeTasks
  )
    return refuse(`may have ${limits.activeTasks} unfinished tasks that don't wait for a person`, {
      activeTasks: limits.activeTasks,
    });
  if (limits.tasksPerMinute !== undefined && minute.tasks >= limits.tasksPerMinute) {
    const retryAt = minute.from + MINUTE_MS;
    return refuse(`may open ${limits.tasksPerMinute} tasks a minute`, {
      tasksPerMinute: limits.tasksPerMinute,
      retryAt,
    });
  }
  if (limits.usdPerMonth !== undefined && hasReached(month.usd, limits.usdPerMonth)) {
    return refuse(`has spent its ${limits.usdPerMonth} dollars of this month`, {
      usdPerMonth: limits.usdPerMonth,
      retryAt: getMonthStart(month.from + 31 * DAY_MS),
    });
  }
  return undefined;
}

/** Counts a task that is opened (1), opened again (1) or ended (−1). */
export function countInSpace(app: Application, task: TaskRecord, change: 1 | -1): void {
  const space = spaceOf(task.id);
  if (space === "" || task.parent !== undefined) return;
  const before = readSpace(app.tx, space, app.at);
  const { tasks, minute } = before;
  app.tx.put(keys.space(space), {
    ...before,
    tasks: tasks + change,
    minute: change === 1 ? { ...minute, tasks: minute.tasks + 1 } : minute,
  });
}

export function chargeSpace(
  { tx, at }: Pick<Application, "tx" | "at">,
  space: string,
  usd: number,
): void {
  if (space === "" || usd === 0) return;
  const before = readSpace(tx, space, at);
  tx.put(keys.space(space), { ...before, month: { ...before.month, usd: before.month.usd + usd } });
}

/** The monthly budget that covers the task's steps. Undoing and scores must not wait for money. */
export function findTenantBudget(
  tx: StateReader,
  { id, undoing, scores }: TaskRecord,
): number | undefined {
  const space = spaceOf(id);
  if (space === "" || (undoing ?? scores) !== undefined) return undefined;
  return tx.space(space)?.limits.usdPerMonth;
}

/** Whether the task's next step waits, because its tenant has spent the money of this month. */
export function waitsForBudget(tx: StateReader, task: TaskRecord, at: number): boolean {
  const limitUsd = findTenantBudget(tx, task);
  if (limitUsd === undefined) return false;
  return hasReached(readSpace(tx, spaceOf(task.id), at).month.usd, limitUsd);
}

/**
 * Allows for rounding: in floating point, ten calls of 0.10 dollars add up to slightly less than 1.
 */
export const hasReached = (usd: number, limitUsd: number): boolean => usd >= limitUsd * (1 - 1e-12);

export function limitSpace(app: Application, { space, limits }: LimitSpace): CommandResult {
  app.tx.put(keys.space(space), { ...readSpace(app.tx, space, app.at), limits });
  app.emit({ kind: "limits" });
  return ok;
}

const DAY_MS = 86_400_000;
/**
 * The cycle of the Gregorian calendar, and the days from 1 January 1970 to the beginning of one.
 */
const ERA_DAYS = 146_097;
const MARCH_2000 = 11_017;

/** The beginning of the calendar month (UTC) that contains this time. */
export function getMonthStart(at: number): number {
  const days = Math.floor(at / DAY_MS);
  return (days + 1 - getDayOfMonth(days - MARCH_2000)) * DAY_MS;
}

/** Years begin in March here, so that a leap day is the last day of its year. */
function getDayOfMonth(days: number): number {
  const dayOfEra = days - Math.floor(days / ERA_DAYS) * ERA_DAYS;
  // Takes out the leap days: one in 4 years, but none in 100, but one in 400.
  const yearOfEra = Math.floor(
    (dayOfEra -
      Math.floor(dayOfEra / 1_460) +
      Math.floor(dayOfEra / 36_524) -
      Math.floor(dayOfEra / (ERA_DAYS - 1))) /
      365,
  );
  const dayOfYear =
    dayOfEra - (365 * yearOfEra + Math.floor(yearOfEra / 4) - Math.floor(yearOfEra / 100));
  // From March on, every five months have 153 days.
  const month = Math.floor((5 * dayOfYear + 2) / 153);
  return dayOfYear - Math.floor((153 * month + 2) / 5) + 1;
}
