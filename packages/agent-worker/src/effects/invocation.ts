/** Runs the code of one call for a step, and judges what its error means. */
import {
  addTry,
  type FailedTry,
  hasUnclearRequest,
  judgeTry,
  type KeyUse,
} from "@triad/protocol/internal";
import { CallTimeout } from "./call-clocks.ts";
import { type CallMarks, callMarks, createMarks } from "./call-marks.ts";
import { type EffectCall, getCallKind, type StepJournal } from "./effect-call.ts";
import { RequestWatch } from "./request-watch.ts";
import { classifyError, neverArrived, OutcomeUnknown } from "./uncertain-outcome.ts";
import { within } from "./within.ts";

/** How a call ended. */
export type Ended = Returned | Threw;

/** What the watch of its requests has seen. It is recorded with a failure. */
interface KeyReport {
  readonly keyUse?: KeyUse;
  readonly writes?: readonly string[];
}

export interface Returned {
  readonly value: unknown;
  readonly marks?: CallMarks;
  readonly serviceMs: number;
  readonly keyReport?: KeyReport;
}

export interface Threw {
  readonly error: unknown;
  /** The error of the second try, if there was one. */
  readonly lastError?: unknown;
  readonly serviceMs: number;
  /** One of its tries may have happened. */
  readonly isInDoubt: boolean;
  /** Only its requests show that. Triad never repeats a call for such a doubt. */
  readonly isWatchDoubt: boolean;
  /** An earlier try with its key may have happened. */
  readonly followsDoubt?: boolean;
  readonly keyReport: KeyReport;
}

interface InvocationPorts {
  readonly journal: StepJournal;
  /** The idempotency key, if the call's requests are to be watched. */
  readonly watchedKey: string | undefined;
  readonly hasEarlierDoubt: boolean;
  nowMs(): number;
  /** The step was ended from outside, so the call stays in doubt. */
  isAborted(): boolean;
}

/** @throws what `invoke` threw, if the step was ended from outside meanwhile */
export async function invokeCall(
  call: EffectCall,
  invoke: () => unknown,
  { journal, watchedKey, hasEarlierDoubt, nowMs, isAborted }: InvocationPorts,
): Promise<Ended> {
  const startedAtMs = nowMs();
  const serviceMs = (): number => Math.max(0, Math.round(nowMs() - startedAtMs));
  const tryOnce = async (followsDoubt: boolean): Promise<Ended> => {
    const requestWatch = watchedKey === undefined ? undefined : new RequestWatch(watchedKey);
    const marks = createMarks();
    const run = requestWatch === undefined ? invoke : () => requestWatch.run(invoke);
    try {
      const value = await within.run(journal, () => callMarks.run(marks, run));
      const { requests = [], successes = [] } = requestWatch?.close() ?? {};
      const keyReport = requests.length === 0 ? {} : createKeyReport("used", successes);
      return { value, marks, serviceMs: serviceMs(), keyReport };
    } catch (error) {
      const seen = requestWatch?.close();
      if (isAborted()) throw error;
      return { ...judgeFailure(call, error, seen, followsDoubt), serviceMs: serviceMs() };
    }
  };
  const first = await tryOnce(hasEarlierDoubt);
  if (!("error" in first) || !isRepeatedAtOnce(call, first)) return first;
  const second = await tryOnce(watchedKey !== undefined);
  return "error" in second ? joinFailures(first, second) : second;
}

function judgeFailure(
  call: EffectCall,
  error: unknown,
  seen: ReturnType<RequestWatch["close"]> | undefined,
  followsDoubt: boolean,
): Omit<Threw, "serviceMs"> {
  const failed: FailedTry = {
    requests: seen?.requests ?? [],
    error: classifyError(error),
    certain:
      error instanceof OutcomeUnknown || error instanceof CallTimeout
        ? false
        : call.certain?.(error),
  };
  const isErrorInDoubt = !(failed.certain ?? failed.error !== "unanswered");
  const isWatchDoubt = !isErrorInDoubt && (call.wasInDoubt?.() ?? hasUnclearRequest(failed));
  // A 409 for a key that is in use says nothing about the try before it.
  const hidesDoubt = isWatchDoubt || (followsDoubt && !isErrorInDoubt);
  return {
    followsDoubt,
    error: hidesDoubt && call.addDoubt !== undefined ? call.addDoubt(error) : error,
    isInDoubt: isErrorInDoubt || isWatchDoubt,
    isWatchDoubt,
    keyReport: seen === undefined ? {} : createKeyReport(judgeTry(failed), seen.successes),
  };
}

const createKeyReport = (keyUse: KeyUse, writes: readonly string[]): KeyReport =>
  writes.length === 0 ? { keyUse } : { keyUse, writes };

/** With `sameKey`, a call that has ended without an answer is made once more. */
function isRepeatedAtOnce(call: EffectCall, { error, isInDoubt, isWatchDoubt }: Threw): boolean {
  if (call.endsAtTimeout && error instanceof OutcomeUnknown) return false;
  const mayRepeat = call.onDoubt === "sameKey" && call.isSingleTry !== true;
  return isInDoubt && !isWatchDoubt && mayRepeat && getCallKind(call).work !== "model";
}

function joinFailures(first: Threw, second: Threw): Threw {
  const { keyUse } = second.keyReport;
  return {
    error: neverArrived(second.error) ? first.error : second.error,
    lastError: second.error,
    serviceMs: second.serviceMs,
    isInDoubt: true,
    isWatchDoubt: false,
    keyReport: {
      ...first.keyReport,
      ...second.keyReport,
      ...(keyUse && { keyUse: addTry(first.keyReport.keyUse, keyUse) }),
    },
  };
}
