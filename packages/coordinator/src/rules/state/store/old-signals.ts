/**
 * Keeps an expired signal for the tasks of its tenant that were open when it arrived. Such a task
 * may reach its wait days later. No other task gets the signal, it counts towards no limit, and an
 * equal signal is no longer a repetition of it.
 *
 * A tenant's old signals are checked once an hour, so that the end of a task need not look at them.
 */
import { spaceOf } from "@triad/protocol";
import { keys } from "../records/keys.ts";
import type { KeptSignal } from "../records/signal-records.ts";
import type { Application } from "./application.ts";
import { scheduleExpiry } from "./expiries.ts";
import type { StateReader } from "./state-reader.ts";

const CHECK_MS = 3_600_000;
const BATCH_SIZE = 32;

/** The prefix is the default cursor, so that the store neither prefetches nor caches the list. */
function readOld(
  tx: StateReader,
  prefix: ReturnType<typeof keys.oldSignals | typeof keys.spaceOldSignals>,
  limit: number,
  after: string = prefix,
): readonly KeptSignal[] {
  return [...tx.first(prefix, limit, after).values()];
}

/** The oldest old signals of a name. */
export const listOldSignals = (tx: StateReader, id: string, limit: number): readonly KeptSignal[] =>
  readOld(tx, keys.oldSignals(id), limit);

/** The first old signal of a name that has arrived since this time, and has a later number. */
export function findOldSignal(
  tx: StateReader,
  id: string,
  since: number,
  after: number,
): KeptSignal | undefined {
  for (let cursor = keys.oldSignal(id, since, 0); ; ) {
    const [next] = readOld(tx, keys.oldSignals(id), 1, cursor);
    if (next === undefined || next.seq > after) return next;
    cursor = keys.oldSignal(id, next.at, next.seq);
  }
}

/** When the tenant's oldest unfinished task was opened. Signals before that time are not needed. */
function readOldestOpening(tx: StateReader, space: string): number {
  const prefix = keys.spaceOpens(space);
  const [oldest] = tx.first(prefix, 1, prefix).values();
  return oldest?.openedAt ?? Number.POSITIVE_INFINITY;
}

/** Equal times give one entry, so a tenant never has two checks. */
function scheduleCheck(app: Application, space: string): void {
  scheduleExpiry(app, "oldSignals", space, app.at - (app.at % CHECK_MS) + CHECK_MS);
}

/** Keeps a signal that has expired if an open task may need it, and otherwise removes it. */
export function retireSignal(app: Application, id: string, signal: KeptSignal): void {
  const { tx } = app;
  const space = spaceOf(id);
  if (signal.at < readOldestOpening(tx, space)) {
    removeSignalData(app, signal);
    return;
  }
  tx.put(keys.oldSignal(id, signal.at, signal.seq), signal);
  tx.put(keys.spaceOldSignal(space, signal.seq), signal);
  scheduleCheck(app, space);
}

/** Removes a batch of the tenant's old signals whose tasks have all ended. */
export function sweepOldSignals(app: Application, space: string): void {
  const { tx } = app;
  const oldestOpening = readOldestOpening(tx, space);
  const batch = readOld(tx, keys.spaceOldSignals(space), BATCH_SIZE);
  const unneeded = batch.filter(({ at }) => at < oldestOpening);
  for (const signal of unneeded) removeOldSignal(app, signal);
  if (unneeded.length === BATCH_SIZE) scheduleExpiry(app, "oldSignals", space, app.at);
  else if (unneeded.length < batch.length) scheduleCheck(app, space);
}

/** Removes all old signals of a name, and returns their number. */
export function removeOldSignals(app: Application, id: string): number {
  const signals = [...app.tx.list(keys.oldSignals(id)).values()];
  for (const signal of signals) removeOldSignal(app, signal);
  return signals.length;
}

function removeOldSignal(app: Application, signal: KeptSignal): void {
  const { id } = app.tx.get(keys.signal(signal.seq))!;
  app.tx.remove(keys.oldSignal(id, signal.at, signal.seq));
  app.tx.remove(keys.spaceOldSignal(spaceOf(id), signal.seq));
  removeSignalData(app, signal);
}

export function removeSignalData(app: Application, { seq }: KeptSignal): void {
  app.release(app.tx.get(keys.signal(seq))!.body);
  app.tx.remove(keys.signal(seq));
}
