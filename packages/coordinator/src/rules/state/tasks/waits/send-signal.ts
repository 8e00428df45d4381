/**
 * Delivers a signal: a named event from outside, such as "paid:order-7". It is stored, and the
 * steps that wait for its name are resumed.
 *
 * Thousands may wait, and a long command would block the cluster. So one command resumes only a
 * batch. The signal is then pending, and each tick (an empty command of the leader) resumes the
 * next batch.
 */
import { type CommandResult, type SendSignal, spaceOf } from "@triad/protocol";
import { readShare } from "../../accounts/shares.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import { keys } from "../../records/keys.ts";
import type { SignalRecord, SignalWaiterRecord } from "../../records/signal-records.ts";
import { type Application, ok, refuseCommand } from "../../store/application.ts";
import {
  checkSignalLimits,
  getSignalId,
  keepSignal,
  listUnexpiredSignals,
  readTenantWaiters,
  readWaiters,
} from "../../store/signal-store.ts";
import type { StateReader } from "../../store/state-reader.ts";
import { resumeStep } from "./park-step.ts";
import { receiveSignal } from "./signal-waits.ts";

const WAITERS_AT_ONCE = 32;

export function sendSignal(app: Application, command: SendSignal): CommandResult {
  const { tx } = app;
  const id = getSignalId(app.sha256, command.space, command.name);
  if (listUnexpiredSignals(app, id).some(({ digest }) => digest === command.digest))
    return { outcome: "duplicate" };
  const refusal = checkTenant(tx, id, command) ?? checkSignalLimits(app, id, command);
  if (refusal !== undefined) return refusal;
  const signal = keepSignal(app, id, command);
  // A signal must not overtake an earlier one with the same name that is still pending.
  const isBehind =
    tx.meta().hasPendingSignals === true && tx.first(keys.pendingSignals(id), 1).size > 0;
  if (isBehind || !resumeSomeWaiters(app, signal)) {
    tx.put(keys.pendingSignal(id, signal.seq), signal);
    app.retain(signal.body);
    tx.put(keys.meta, { ...tx.meta(), hasPendingSignals: true });
  }
  return ok;
}

/**
 * Refuses a signal without a tenant if only a tenant's task waits for its name, and no task without
 * a tenant is open that could wait for it later. Its sender has forgotten to name the tenant.
 */
function checkTenant(
  tx: StateReader,
  id: string,
  { space }: SendSignal,
): CommandResult | undefined {
  if (space !== "" || readShare(tx, space).open > 0) return undefined;
  const waiter = readTenantWaiters(tx, id, WAITERS_AT_ONCE).find((one) => readWait(tx, one));
  if (waiter === undefined) return undefined;
  const tenant = spaceOf(waiter.task);
  const message = `the signal names no tenant, so it would not reach the task of the tenant ${tenant} that waits for it; name the tenant with \`space\``;
  return refuseCommand("TRIAD_BAD_REQUEST", message, { space: tenant });
}

/** Resumes the next batch of a pending signal's waiters. Called for each tick. */
export function continuePendingSignal(app: Application): void {
  const { tx } = app;
  if (tx.meta().hasPendingSignals !== true) return;
  const [signal] = [...tx.first(keys.allPendingSignals, 1).values()];
  if (signal === undefined) {
    const { hasPendingSignals: _, ...meta } = tx.meta();
    tx.put(keys.meta, meta);
  } else if (resumeSomeWaiters(app, signal)) {
    tx.remove(keys.pendingSignal(signal.id, signal.seq));
    app.release(signal.body);
  }
}

/** Resumes one batch of waiters, and returns whether all waiters have the signal now. */
function resumeSomeWaiters(app: Application, signal: SignalRecord): boolean {
  const due = readWaiters(app.tx, signal.id, WAITERS_AT_ONCE).filter(
    ({ after }) => after < signal.seq,
  );
  for (const waiter of due) resumeWaiter(app, waiter, signal);
  return due.length < WAITERS_AT_ONCE;
}

/** The waiter's record in its step's journal, unless the wait is over. */
function readWait(tx: StateReader, waiter: SignalWaiterRecord): EffectRecord | undefined {
  const task = tx.task(waiter.task);
  const isOpen = task?.step?.n === waiter.step && task.undoing === undefined;
  const effect = isOpen ? tx.effect(waiter.task, waiter.step, waiter.member, waiter.n) : undefined;
  return effect?.state === "asked" ? effect : undefined;
}

function resumeWaiter(app: Application, waiter: SignalWaiterRecord, signal: SignalRecord): void {
  const effect = readWait(app.tx, waiter);
  app.tx.remove(keys.signalWaiter(signal.id, waiter));
  if (effect === undefined) return;
  receiveSignal(app, waiter, effect, signal);
  resumeStep(app, waiter);
}
