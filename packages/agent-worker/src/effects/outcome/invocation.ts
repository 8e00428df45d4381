/**
 * Runs the code of one call while watching its HTTP requests, and classifies how it has ended
 * (call-outcome.ts). If the call got no response and has no retries, it is repeated once right
 * here, with the same idempotency key.
 */
import {
  addTry,
  classifyTry,
  type FailedTry,
  hasUnclearRequest,
  type KeyNote,
  type KeyUse,
} from "@triad/protocol/internal";
import { isNonRetryable } from "../../authoring/non-retryable-error.ts";
import { type EffectCall, getCallKind, type StepJournal } from "../effect-call.ts";
import { type CallMarks, callMarks, createMarks } from "../journal/call-marks.ts";
import { journalOfRunningCall } from "../journal/running-call.ts";
import { isChangedToolError } from "../replay/journal-messages.ts";
import { assessRetry } from "../retry/transient-errors.ts";
import { CallTimeout } from "../timeouts/call-timeouts.ts";
import { classifyAtMostOnce, type Evidence, isAtMostOnce } from "./at-most-once.ts";
import {
  type CallFailure,
  type CallOutcome,
  type FailureDetails,
  type FailureState,
  isUnknownByError,
  type KeyReport,
} from "./call-outcome.ts";
import { nextLogicalTime } from "./http-exchanges.ts";
import type { EndedTry } from "./rejections.ts";
import { RequestWatch, type SeenRequests } from "./request-watch.ts";
import { classifyError, neverArrived, OutcomeUnknown } from "./unknown-outcome.ts";

interface InvocationPorts {
  readonly journal: StepJournal;
  /** The number of the call's record, and its idempotency key. Absent if the call has no record. */
  readonly identity?: CallMarks["call"];
  /** The idempotency keys, if the call's requests are to be watched. */
  readonly watchedKeys: readonly string[] | undefined;
  /** The call's requests count as evidence of whether it has happened. */
  readonly judgesRequests: boolean;
  readonly hasRetries: boolean;
  /** The call has taken over the key of an earlier, equal call whose outcome is unknown. */
  readonly sharesKey: boolean;
  /** Collects what the model must know about the key, over all tries of the call. */
  readonly keyNotes: Set<KeyNote> | undefined;
  /** An earlier try with the same idempotency key may have happened. */
  readonly followsUnknownTry: boolean;
  /** The tool's `once` option has prevented the call, so it has not begun and needs no proof. */
  readonly isDuplicate: boolean;
  /**
   * Whether the immediate repeat is left out, because other retries replace it or their time is
   * over.
   */
  isRetriedLater(failure: CallFailure): boolean;
  /** Pauses the step's timeout until the returned function is called. */
  pauseStepTimeout(): () => void;
  nowMs(): number;
  /** Whether the step was ended from outside. The call then gets no recorded outcome. */
  isAborted(): boolean;
}

/** @throws what `invoke` threw, if the step was ended from outside meanwhile */
export async function invokeCall(
  call: EffectCall,
  invoke: () => unknown,
  ports: InvocationPorts,
): Promise<CallOutcome> {
  const first = await tryOnce(call, invoke, ports, ports.followsUnknownTry);
  if (
    first.state === "succeeded" ||
    !isRepeatedAtOnce(call, first) ||
    ports.isRetriedLater(first)
  ) {
    return first;
  }
  const second = await tryOnce(call, invoke, ports, ports.judgesRequests);
  const serviceMs = first.serviceMs + second.serviceMs;
  return { ...(second.state === "succeeded" ? second : joinFailures(first, second)), serviceMs };
}

async function tryOnce(
  call: EffectCall,
  invoke: () => unknown,
  ports: InvocationPorts,
  followsUnknownTry: boolean,
): Promise<CallOutcome> {
  const { journal, watchedKeys, judgesRequests, nowMs, isAborted } = ports;
  const startedAtMs = nowMs();
  const measureMs = (): number => Math.max(0, Math.round(nowMs() - startedAtMs));
  const watch = watchedKeys && new RequestWatch(...watchedKeys);
  const metadata: CallMarks = { ...createMarks(), call: ports.identity };
  const run = watch === undefined ? invoke : () => watch.run(invoke);

  try {
    const value = await journalOfRunningCall.run(journal, () => callMarks.run(metadata, run));
    const traffic = watch?.close();
    addKeyNotes(ports, traffic, metadata);
    const hasWritten = judgesRequests && traffic !== undefined && traffic.requests.length > 0;
    const keyReport = hasWritten ? createKeyReport("used", traffic.successes) : {};
    return { state: "succeeded", value, marks: metadata, serviceMs: measureMs(), keyReport };
  } catch (error) {
    const [threwAt, serviceMs] = [nextLogicalTime(), measureMs()];
    if (watch !== undefined && judgesRequests && !isAborted()) {
      if (waitsForErrorReports(call, error, watch)) {
        await watch.awaitErrorReports().finally(ports.pauseStepTimeout());
      }
      if (call.onDoubt === "ask") watch.adoptUnattributed();
    }
    const unattributed = watch?.listUnattributed() ?? [];
    const traffic = watch?.close();
    if (isAborted()) throw error;

    addKeyNotes(ports, traffic, metadata);
    const ended = { error, exchanges: traffic?.exchanges ?? [], unattributed, threwAt };
    const failure = classifyFailure(call, ended, judgesRequests ? traffic : undefined, {
      followsUnknownTry,
      isDuplicate: ports.isDuplicate,
    });
    if (!ports.hasRetries) return { ...failure, serviceMs };
    const isReadOnly = call.readOnly === true || call.kind === "poll";
    const keepsKey = call.onDoubt === "sameKey";
    const assessment = assessRetry({ ...ended, isReadOnly, keepsKey, followsUnknownTry });
    return { ...failure, serviceMs, assessment };
  }
}

/**
 * Whether to wait for open requests that may only report the error, for example to a monitoring
 * service. If the error already makes the outcome unknown, their responses can't change that.
 */
function waitsForErrorReports(call: EffectCall, error: unknown, watch: RequestWatch): boolean {
  if (error instanceof OutcomeUnknown || classifyError(error) === "unanswered") return false;
  return watch.hasOnlyOpenErrorReports(call.onDoubt === "ask" || call.approval !== undefined);
}

/**
 * Collects what the model must know about the idempotency key. `written`: a write with the key has
 * succeeded. `shared`: a request has carried the key of an earlier, equal call. `mayBeShared`: the
 * code has read such a key, but no HTTP request was seen with it.
 */
function addKeyNotes(
  { keyNotes, sharesKey, judgesRequests }: InvocationPorts,
  traffic: SeenRequests | undefined,
  { hasReadKey }: CallMarks,
): void {
  if (keyNotes === undefined || traffic === undefined || !judgesRequests) return;
  const withKey = traffic.requests.filter(({ hasKey }) => hasKey);
  if (withKey.some(({ answer }) => typeof answer === "number" && answer < 300)) {
    keyNotes.add("written");
  }
  if (sharesKey && withKey.length > 0) keyNotes.add("shared");
  else if (sharesKey && hasReadKey) keyNotes.add("mayBeShared");
}

/** @param traffic the try's requests, or undefined if they don't count for its outcome */
function classifyFailure(
  call: EffectCall,
  ended: EndedTry,
  traffic: SeenRequests | undefined,
  { followsUnknownTry, isDuplicate }: { followsUnknownTry: boolean; isDuplicate: boolean },
): FailureState & Omit<FailureDetails, "serviceMs"> {
  const { error } = ended;
  const failed: FailedTry = {
    requests: traffic?.requests ?? [],
    error: classifyError(error),
    certain:
      error instanceof OutcomeUnknown || error instanceof CallTimeout || isChangedToolError(error)
        ? false
        : call.certain?.(error),
  };
  const evidence = readEvidence(call, failed);
  const { unknownShownBy: shownBy } = evidence;
  // Triad itself makes the single request to an MCP server, so it knows whether that was sent.
  const isUnsent = call.isServerCall === true && neverArrived(error);
  const defaultState: FailureState =
    shownBy === undefined ? { state: "failed" } : { state: "unknown", shownBy, proof: "notNeeded" };
  const hasToBeProven = isAtMostOnce(call) && !isUnsent && !isDuplicate;
  // An ordinary error, such as a 409 for a key in use, would hide that an earlier try may have
  // worked.
  const needsPrefix = shownBy === "requests" || (followsUnknownTry && shownBy === undefined);
  return {
    ...(hasToBeProven ? classifyAtMostOnce(ended, evidence) : defaultState),
    followsUnknownTry,
    ownError: error instanceof OutcomeUnknown && error.cause instanceof Error ? error.cause : error,
    error:
      needsPrefix && call.prefixUnknownOutcome !== undefined
        ? call.prefixUnknownOutcome(error)
        : error,
    keyReport: traffic === undefined ? {} : createKeyReport(classifyTry(failed), traffic.successes),
  };
}

function readEvidence(call: EffectCall, failed: FailedTry): Evidence {
  const isDeclaredFailed = failed.certain === true;
  // The author's `certain` takes precedence over what the error looks like.
  const isErrorConclusive = failed.certain ?? failed.error !== "unanswered";
  if (!isErrorConclusive) return { unknownShownBy: "error", isDeclaredFailed };

  const hasUnclearWrite = call.wasOutcomeUnknown?.() ?? hasUnclearRequest(failed);
  return { unknownShownBy: hasUnclearWrite ? "requests" : undefined, isDeclaredFailed };
}

const createKeyReport = (keyUse: KeyUse, writes: readonly string[]): KeyReport =>
  writes.length === 0 ? { keyUse } : { keyUse, writes };

/** With `sameKey`, a call whose error says that no response came is made once more. */
function isRepeatedAtOnce(call: EffectCall, failure: CallFailure): boolean {
  const { error } = failure;
  if (isNonRetryable(error) || isAtMostOnce(call)) return false;
  if (call.endsAtTimeout && error instanceof OutcomeUnknown) return false;
  const mayRepeat = call.onDoubt === "sameKey" && call.isNeverRepeated !== true;
  return isUnknownByError(failure) && mayRepeat && getCallKind(call).work !== "model";
}

/**
 * The first try may have happened, so the outcome stays unknown whatever the second one has thrown.
 */
function joinFailures(first: CallFailure, second: CallFailure): CallFailure {
  const { keyUse } = second.keyReport;
  return {
    error: neverArrived(second.error) ? first.error : second.error,
    lastError: second.error,
    serviceMs: second.serviceMs,
    assessment: first.assessment,
    state: "unknown",
    shownBy: "error",
    proof: "notNeeded",
    followsUnknownTry: true,
    keyReport: {
      ...first.keyReport,
      ...second.keyReport,
      ...(keyUse && { keyUse: addTry(first.keyReport.keyUse, keyUse) }),
    },
  };
}
