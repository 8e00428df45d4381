/** Makes one call for a step. */
import { type CallMarks, callMarks, createMarks } from "./call-marks.ts";
import { type EffectCall, getCallKind, type StepJournal } from "./effect-call.ts";
import { isUncertain, neverArrived } from "./uncertain-outcome.ts";
import { within } from "./within.ts";

/** How a call ended. */
export type Ended = Returned | Threw;

export interface Returned {
  readonly value: unknown;
  readonly marks?: CallMarks;
  readonly serviceMs: number;
}

export interface Threw {
  readonly error: unknown;
  /** The error of the second try, if there was one. */
  readonly lastError?: unknown;
  readonly serviceMs: number;
  /** One of its tries may have happened. */
  readonly isInDoubt: boolean;
}

interface InvocationPorts {
  readonly journal: StepJournal;
  nowMs(): number;
  /** The step was ended from outside, so the call stays in doubt. */
  isAborted(): boolean;
}

/** @throws what `invoke` threw, if the step was ended from outside meanwhile */
export async function invokeCall(
  call: EffectCall,
  invoke: () => unknown,
  { journal, nowMs, isAborted }: InvocationPorts,
): Promise<Ended> {
  const startedAtMs = nowMs();
  const serviceMs = (): number => Math.max(0, Math.round(nowMs() - startedAtMs));
  const tryOnce = async (): Promise<Ended> => {
    const marks = createMarks();
    try {
      return {
        value: await within.run(journal, () => callMarks.run(marks, invoke)),
        marks,
        serviceMs: serviceMs(),
      };
    } catch (error) {
      if (isAborted()) throw error;
      return { error, serviceMs: serviceMs(), isInDoubt: isUncertain(call, error) };
    }
  };
  const first = await tryOnce();
  // With `sameKey`, a call that ended without an answer is made once more at once.
  if (
    !("error" in first) ||
    !first.isInDoubt ||
    call.onDoubt !== "sameKey" ||
    call.isSingleTry === true ||
    getCallKind(call).work === "model"
  )
    return first;
  const second = await tryOnce();
  return "error" in second
    ? {
        ...second,
        error: neverArrived(second.error) ? first.error : second.error,
        lastError: second.error,
        isInDoubt: true,
      }
    : second;
}
