/** Runs the code of one call for a step, and judges what its error means. */
import {
  addTry,
  type ErrorKind,
  type FailedTry,
  hasUnclearRequest,
  judgeTry,
  type KeyNote,
  type KeyUse,
} from "@triad/protocol/internal";
import { isNonRetryable } from "../../authoring/non-retryable-error.ts";
import { type EffectCall, getCallKind, type StepJournal } from "../effect-call.ts";
import { type CallMarks, callMarks, createMarks } from "../journal/call-marks.ts";
import { within } from "../journal/within.ts";
import { judgeOutlook, type RetryOutlook } from "../retry/transient-errors.ts";
import { CallTimeout } from "../timeouts/call-timeouts.ts";
import { findProof, isAtMostOnce, type Proof } from "./at-most-once.ts";
import { nextMoment } from "./http-exchanges.ts";
import type { EndedTry } from "./rejections.ts";
import { RequestWatch, type SeenRequests } from "./request-watch.ts";
import { classifyError, neverArrived, OutcomeUnknown } from "./uncertain-outcome.ts";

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
  readonly keyNotes?: readonly KeyNote[];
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
  readonly keyNotes?: readonly KeyNote[];
  /** Set if the call may be tried again in place. */
  readonly outlook?: RetryOutlook | undefined;
  /** It has had all those tries. */
  readonly isSpent?: boolean;
  /** Set for a call that is made at most once. */
  readonly proof?: Proof | undefined;
  /** It has no proof of its failure, so a person must agree before it is made again. */
  readonly needsPerson?: boolean;
  /** What the call's own code has thrown, without Triad's words about an unknown outcome. */
  readonly ownError?: unknown;
  /** See EffectDone, like the next field. */
  readonly errorKind?: ErrorKind | undefined;
  readonly retryUntil?: number | undefined;
}

interface InvocationPorts {
  readonly journal: StepJournal;
  /** The idempotency keys, if the call's requests are to be watched. */
  readonly watchedKeys: readonly string[] | undefined;
  /** Its requests decide whether it may have happened. */
  readonly judgesRequests: boolean;
  readonly hasRetries: boolean;
  /** Its key is that of an earlier call, which may have happened. */
  readonly sharesKey: boolean;
  /** Collects the notes of all its tries. */
  readonly keyNotes: Set<KeyNote> | undefined;
  readonly hasEarlierDoubt: boolean;
  isRetriedLater(failure: Threw): boolean;
  /** Stops the step's clock until the returned function is called. */
  pauseClock(): () => void;
  nowMs(): number;
  /** The step was ended from outside, so the call stays in doubt. */
  isAborted(): boolean;
}

/** @throws what `invoke` threw, if the step was ended from outside meanwhile */
export async function invokeCall(
  call: EffectCall,
  invoke: () => unknown,
  ports: InvocationPorts,
): Promise<Ended> {
  const first = await tryOnce(call, invoke, ports, ports.hasEarlierDoubt);
  if (!("error" in first) || !isRepeatedAtOnce(call, first) || ports.isRetriedLater(first)) {
    return first;
  }
  const second = await tryOnce(call, invoke, ports, ports.judgesRequests);
  const serviceMs = first.serviceMs + second.serviceMs;
  return { ...("error" in second ? joinFailures(first, second) : second), serviceMs };
}

async function tryOnce(
  call: EffectCall,
  invoke: () => unknown,
  ports: InvocationPorts,
  followsDoubt: boolean,
): Promise<Ended> {
  const { journal, watchedKeys, judgesRequests, nowMs, isAborted } = ports;
  const startedAtMs = nowMs();
  const measureMs = (): number => Math.max(0, Math.round(nowMs() - startedAtMs));
  const watch = watchedKeys && new RequestWatch(...watchedKeys);
  const marks = createMarks();
  const run = watch === undefined ? invoke : () => watch.run(invoke);

  try {
    const value = await within.run(journal, () => callMarks.run(marks, run));
    const seen = watch?.close();
    addKeyNotes(ports, seen, marks);
    const hasWritten = judgesRequests && seen !== undefined && seen.requests.length > 0;
    const keyReport = hasWritten ? createKeyReport("used", seen.successes) : {};
    return { value, marks, serviceMs: measureMs(), keyReport };
  } catch (error) {
    const [threwAt, serviceMs] = [nextMoment(), measureMs()];
    if (watch !== undefined && judgesRequests && !isAborted()) {
      if (waitsForReports(call, error, watch)) {
        await watch.awaitReports().finally(ports.pauseClock());
      }
      if (call.onDoubt === "ask") watch.adoptStrays();
    }
    const strays = watch?.listStrays() ?? [];
    const seen = watch?.close();
    if (isAborted()) throw error;

    addKeyNotes(ports, seen, marks);
    const ended = { error, exchanges: seen?.exchanges ?? [], strays, threwAt };
    const failure = judgeFailure(call, ended, judgesRequests ? seen : undefined, followsDoubt);
    if (!ports.hasRetries) return { ...failure, serviceMs };
    const isReadOnly = call.readOnly === true || call.kind === "poll";
    const keepsKey = call.onDoubt === "sameKey";
    const outlook = judgeOutlook({ ...ended, isReadOnly, keepsKey, followsDoubt });
    return { ...failure, serviceMs, outlook };
  }
}

/** No answer could help if the error itself leaves a doubt. */
function waitsForReports(call: EffectCall, error: unknown, watch: RequestWatch): boolean {
  if (error instanceof OutcomeUnknown || classifyError(error) === "unanswered") return false;
  return watch.hasOnlyOpenReports(call.onDoubt === "ask" || call.approval !== undefined);
}

function addKeyNotes(
  { keyNotes, sharesKey, judgesRequests }: InvocationPorts,
  seen: SeenRequests | undefined,
  { hasReadKey }: CallMarks,
): void {
  if (keyNotes === undefined || seen === undefined || !judgesRequests) return;
  const withKey = seen.requests.filter(({ hasKey }) => hasKey);
  if (withKey.some(({ answer }) => typeof answer === "number" && answer < 300)) {
    keyNotes.add("written");
  }
  if (sharesKey && withKey.length > 0) keyNotes.add("shared");
  else if (sharesKey && hasReadKey) keyNotes.add("mayBeShared");
}

function judgeFailure(
  call: EffectCall,
  ended: EndedTry,
  seen: SeenRequests | undefined,
  followsDoubt: boolean,
): Omit<Threw, "serviceMs"> {
  const { error } = ended;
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
  const isInDoubt = isErrorInDoubt || isWatchDoubt;
  // Triad itself makes the single request to an MCP server, so it knows whether that has left.
  const isUnsent = call.isServerCall === true && neverArrived(error);
  const isDeclared = failed.certain === true;
  const needsProof = isAtMostOnce(call) && !isUnsent;
  return {
    followsDoubt,
    proof: needsProof ? findProof(ended, { isInDoubt, isDeclared }) : undefined,
    ownError: error instanceof OutcomeUnknown && error.cause instanceof Error ? error.cause : error,
    error: hidesDoubt && call.addDoubt !== undefined ? call.addDoubt(error) : error,
    isInDoubt,
    isWatchDoubt,
    keyReport: seen === undefined ? {} : createKeyReport(judgeTry(failed), seen.successes),
  };
}

const createKeyReport = (keyUse: KeyUse, writes: readonly string[]): KeyReport =>
  writes.length === 0 ? { keyUse } : { keyUse, writes };

/** With `sameKey`, a call that has ended without an answer is made once more. */
function isRepeatedAtOnce(call: EffectCall, { error, isInDoubt, isWatchDoubt }: Threw): boolean {
  if (isNonRetryable(error) || isAtMostOnce(call)) return false;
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
    outlook: first.outlook,
    isInDoubt: true,
    isWatchDoubt: false,
    keyReport: {
      ...first.keyReport,
      ...second.keyReport,
      ...(keyUse && { keyUse: addTry(first.keyReport.keyUse, keyUse) }),
    },
  };
}
