/**
 * Begins and ends a step's wait for a signal: a named event from outside, such as "paid:order-7".
 * The wait is a record (an effect) in the step's journal, and the signal's data becomes its result.
 * Signals are numbered, and `after` is the last number that the wait ignores.
 *
 * - W1: A wait gets the first signal of its name after `after`, whether that came before or after
 *   the wait began. It does not use the signal up. An expired signal counts only if the task, or
 *   the task that has called it, was open at its arrival.
 * - W2: Only the step's code has the schema. If the data does not fit, it begins another wait, with
 *   a later `after` and the same deadline.
 * - W3: The wait is indexed as a waiter each time its step is suspended. So a step that was retried
 *   misses nothing. The entry of a finished step is removed by the next signal, or with its
 *   journal.
 */
import { type EffectOutcome, spaceOf } from "@triad/protocol";
import type { EffectRecord } from "../../records/effect-records.ts";
import type { SignalRecord } from "../../records/signal-records.ts";
import type { Application } from "../../store/application.ts";
import { findRootTask } from "../../store/callers.ts";
import type { JournalAddress } from "../../store/journal.ts";
import { findNextSignal, getSignalId, readSignal, setWaiter } from "../../store/signal-store.ts";
import {
  createResult,
  createStoredResult,
  type EffectResult,
  writeResult,
} from "../effects/results.ts";

/**
 * Ends the wait at once if its signal is stored already (W1), and otherwise lists it as a waiter
 * (W3). The caller resumes the step.
 */
export function awaitSignal(app: Application, address: JournalAddress, effect: EffectRecord): void {
  if (takeKeptSignal(app, address, effect)) return;
  setWaiter(app, address, effect, true);
  announceChange(app, address.task);
}

function takeKeptSignal(app: Application, address: JournalAddress, effect: EffectRecord): boolean {
  if (effect.signal === undefined) throw new Error(`effect ${effect.n} waits for no signal`);
  const { name, after } = effect.signal;
  const id = getSignalId(app.sha256, spaceOf(address.task), name);
  const { openedAt } = findRootTask(app.tx, app.tx.task(address.task)!);
  const next = findNextSignal(app, id, after, openedAt);
  if (next !== undefined) receiveSignal(app, address, effect, readSignal(app.tx, next));
  return next !== undefined;
}

/** Stores the signal as the wait's result, a ReceivedSignal. The caller resumes the step. */
export function receiveSignal(
  app: Application,
  address: JournalAddress,
  effect: EffectRecord,
  { seq, data, body, who }: SignalRecord,
): void {
  const until = effect.until === undefined ? "" : `"until":${effect.until},`;
  const result =
    body === undefined
      ? createResult(`{"seq":${seq},${until}"data":${data}}`)
      : {
          ...createStoredResult(body, JSON.stringify({ seq, until: effect.until })),
          isSignal: true as const,
        };
  endSignalWait(app, address, { ...effect, ...(who !== undefined && { who }) }, result);
}

/**
 * Call this when the wait's deadline has passed. A stored signal that has not reached this waiter
 * yet still counts.
 */
export function timeOutSignalWait(
  app: Application,
  address: JournalAddress,
  effect: EffectRecord,
): void {
  if (takeKeptSignal(app, address, effect)) return;
  const otherwise = effect.answer?.otherwise;
  const error = { code: "TRIAD_SIGNAL_LATE", message: `the deadline ended the ${effect.question}` };
  endSignalWait(
    app,
    address,
    effect,
    otherwise === undefined ? { kind: "threw", error } : createResult(otherwise),
  );
}

export function endSignalWait(
  app: Application,
  address: JournalAddress,
  effect: EffectRecord,
  result: EffectResult | EffectOutcome,
): void {
  setWaiter(app, address, effect, false);
  writeResult(app, address, effect, result);
  announceChange(app, address.task);
}

/**
 * Tells listeners that the wait has changed, for the task and its callers. No `waiting` event is
 * recorded, because clients would take it for a question to a person.
 */
function announceChange(app: Application, task: string): void {
  app.emit({ kind: "signalWait", task });
  const caller = app.tx.task(task)?.parent;
  if (caller !== undefined) announceChange(app, caller.task);
}
