/**
 * Delivers a signal: a named event from outside, such as "paid:order-7". It is stored, and the
 * steps that wait for its name are resumed.
 *
 * Thousands may wait, and a long command would block the cluster. So one command resumes only a
 * batch. The signal is then pending, and each tick (an empty command of the leader) resumes the
 * next batch.
 */
import type { CommandResult, SendSignal } from "@triad/protocol";
import { keys } from "../../records/keys.ts";
import type { SignalRecord, SignalWaiterRecord } from "../../records/signal-records.ts";
import { type Application, ok } from "../../store/application.ts";
import {
  checkSignalLimits,
  getSignalId,
  keepSignal,
  listUnexpiredSignals,
  readWaiters,
} from "../../store/signal-store.ts";
import { resumeStep } from "./park-step.ts";
import { receiveSignal } from "./signal-waits.ts";

const WAITERS_AT_ONCE = 32;

export function sendSignal(app: Application, command: SendSignal): CommandResult {
  const { tx } = app;
  const id = getSignalId(app.sha256, command.space, command.name);
  if (listUnexpiredSignals(app, id).some(({ digest }) => digest === command.digest))
    return { outcome: "duplicate" };
  const refusal = checkSignalLimits(app, id, command);
  if (refusal !== undefined || app.isDryRun) return refusal ?? ok;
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

/** Resumes the next batch of a pending signal's waiters. Called for each tick. */
export function continuePendingSignal(app: Application): void {
  const { tx } = app;
  if (tx.meta().hasPendingSignals !== true || app.isDryRun) return;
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

function resumeWaiter(app: Application, waiter: SignalWaiterRecord, signal: SignalRecord): void {
  const { tx } = app;
  const task = tx.task(waiter.task);
  const isOpen = task?.step?.n === waiter.step && task.undoing === undefined;
  const effect = isOpen ? tx.effect(waiter.task, waiter.step, waiter.member, waiter.n) : undefined;
  tx.remove(keys.signalWaiter(signal.id, waiter));
  if (effect?.state !== "asked") return;
  receiveSignal(app, waiter, effect, signal);
  resumeStep(app, waiter, []);
}
