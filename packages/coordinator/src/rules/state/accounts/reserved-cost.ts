/**
 * Lets a model call begin only while the spent and the reserved cost are below each budget that
 * covers it: those of its task and its callers, and its tenant's. So however many calls run in
 * parallel, only the last one can exceed a budget.
 *
 * No command ends a reservation. It counts while its effect is open in the run that has made it, so
 * it ends with the entry that charges the real cost, or that takes the step from its worker.
 */
import { type CommandResult, type ReserveCost, spaceOf } from "@triad/protocol";
import { keys } from "../records/keys.ts";
import type { Reservation, TaskRecord } from "../records/records.ts";
import { type Application, ok, refuseCommand } from "../store/application.ts";
import { listOrigins } from "../store/callers.ts";
import type { StateReader } from "../store/state-reader.ts";
import { findJournalWriter, isOwned } from "../tasks/execution/step-owner.ts";
import { isOutOfBudget, readSpentUsd } from "./budget.ts";
import { findTenantBudget, hasReached, readSpace, waitsForBudget } from "./spaces.ts";

/** One budget, with the calls that have reserved a part of it. */
interface Account {
  readonly limitUsd: number;
  readonly spentUsd: number;
  readonly reserved: readonly Reservation[];
  put(reserved: readonly Reservation[]): void;
}

export function applyReserveCost(app: Application, command: ReserveCost): CommandResult {
  const { tx, at } = app;
  const owner = findJournalWriter(app, command);
  if (!isOwned(owner)) return owner;
  const { task } = owner;
  if (isOutOfBudget(tx, task))
    return refuseCommand("TRIAD_BUDGET_EXCEEDED", "the task's budget is spent");
  if (waitsForBudget(tx, task, at))
    return refuseCommand("TRIAD_SPACE_LIMIT", "the tenant's budget is spent");

  const { type: _, ...reservation } = command;
  // A retry of the call replaces its earlier reservation.
  const isOther = (one: Reservation): boolean => !isSameCall(one, reservation) && isOpen(tx, one);
  const accounts = listAccounts(app, task).map((account) => ({
    ...account,
    reserved: account.reserved.filter(isOther),
  }));
  if (accounts.some(isFullyReserved))
    return refuseCommand("TRIAD_OVERLOADED", "other calls have reserved the rest of the budget");
  for (const { reserved, put } of accounts) put([...reserved, reservation]);
  return { ...ok, task: task.id };
}

function listAccounts({ tx, at }: Application, task: TaskRecord): readonly Account[] {
  const accounts = listOrigins(tx, task).flatMap((one): readonly Account[] => {
    if (one.budget === undefined) return [];
    const key = keys.spent(one.id);
    const usd = readSpentUsd(tx, one);
    const put = (reserved: readonly Reservation[]): void => tx.put(key, { usd, reserved });
    const { reserved = [] } = tx.get(key) ?? {};
    return [{ limitUsd: one.budget.limitUsd, spentUsd: usd, reserved, put }];
  });
  const limitUsd = findTenantBudget(tx, task);
  if (limitUsd === undefined) return accounts;
  const space = spaceOf(task.id);
  const tenant = readSpace(tx, space, at);
  const put = (reserved: readonly Reservation[]): void =>
    tx.put(keys.space(space), { ...tenant, reserved });
  const { month, reserved = [] } = tenant;
  return [...accounts, { limitUsd, spentUsd: month.usd, reserved, put }];
}

const isFullyReserved = ({ limitUsd, spentUsd, reserved }: Account): boolean =>
  reserved.length > 0 &&
  hasReached(
    reserved.reduce((sum, { usd }) => sum + usd, spentUsd),
    limitUsd,
  );

/** A fence belongs to one run of one step. */
const isSameCall = (a: Reservation, b: Reservation): boolean => a.fence === b.fence && a.n === b.n;

function isOpen(tx: StateReader, { task, step, member, fence, n }: Reservation): boolean {
  const run = tx.task(task)?.step?.members[member];
  if (run?.fence !== fence || run.state !== "assigned") return false;
  return tx.effect(task, step, member, n)?.state === "intended";
}
