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
import { type CallMarks, callMarks } from "../call-marks.ts";
import {
  type CallFailure,
  type CallOutcome,
  type FailureDetails,
  type FailureState,
  isUnknownByError,
  type KeyReport,
} from "../call-outcome.ts";
import {
  classifyError,
  isChangedToolError,
  neverArrived,
  OutcomeUnknown,
} from "../errors/unknown-outcome.ts";
import type { CallPolicy, CallWithPolicy } from "../policy.ts";
import { journalOfRunningCall } from "../running-call.ts";
import { CallTimeout } from "../timeouts/call-timeouts.ts";
import { classifyAtMostOnce, type Evidence } from "./at-most-once.ts";
import { type Exchange, nextLogicalTime } from "./http-exchanges.ts";
import { isKeylessWrite, lacksResponse, mayWriteTwice } from "./keyless-writes.ts";
import type { EndedTry } from "./rejections.ts";
import { RequestWatch, type SeenRequests } from "./request-watch.ts";
import { assessRetry } from "./transient-errors.ts";

interface InvocationPorts {
  readonly journal: object;
  /** The number of the call's record, and its idempotency key. Absent if the call has no record. */
  readonly identity?: CallMarks["call"];
  /** The idempotency keys that the call's requests may carry. */
  readonly keys: readonly string[];
  /** The call's requests count as evidence of whether it has happened. */
  readonly judgesRequests: boolean;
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
  /** The running call has begun a write without its idempotency key. */
  onKeylessWrite?(): void;
  /** Pauses the step's timeout until the returned function is called. */
  pauseStepTimeout(): () => void;
  nowMs(): number;
  /** Whether the step was ended from outside. The call then gets no recorded outcome. */
  isAborted(): boolean;
}

/** @throws what `invoke` threw, if the step was ended from outside meanwhile */
export async function invokeCall(
  pending: CallWithPolicy,
  invoke: () => unknown,
  ports: InvocationPorts,
): Promise<CallOutcome> {
  const first = await tryOnce(pending, invoke, ports, ports.followsUnknownTry);
  if (
    first.state === "succeeded" ||
    !isRepeatedAtOnce(pending.policy, first) ||
    ports.isRetriedLater(first)
  ) {
    return first;
  }
  const second = await tryOnce(pending, invoke, ports, ports.judgesRequests);
  const serviceMs = first.serviceMs + second.serviceMs;
  return { ...(second.state === "succeeded" ? second : joinFailures(first, second)), serviceMs };
}

async function tryOnce(
  pending: CallWithPolicy,
  invoke: () => unknown,
  ports: InvocationPorts,
  followsUnknownTry: boolean,
): Promise<CallOutcome> {
  const { call, policy } = pending;
  const { journal, keys, judgesRequests, nowMs, isAborted } = ports;
  const startedAtMs = nowMs();
  const measureMs = (): number => Math.max(0, Math.round(nowMs() - startedAtMs));
  const watch = policy.requests === "ignored" ? undefined : new RequestWatch(...keys);
  const metadata: CallMarks = { files: [], isPrivate: false, call: ports.identity };
  const run = watch === undefined ? invoke : () => watch.run(invoke);
  // The writes of a tool inside this one, or of a client's queue, are not the call's own.
  const ownWrites = new Set<Exchange>();
  if (watch !== undefined && policy.onUnknown.needsKey)
    watch.onWrite = (write) => {
      write.refresh?.();
      if (callMarks.getStore() !== metadata || !isKeylessWrite(write, metadata)) return;
      if (ownWrites.add(write).size === 1) ports.onKeylessWrite?.();
    };

  try {
    const value = await journalOfRunningCall.run(journal, () => callMarks.run(metadata, run));
    const traffic = watch?.close();
    addKeyNotes(ports, traffic, metadata);
    const hasWritten = judgesRequests && traffic !== undefined && traffic.requests.length > 0;
    const keyReport = hasWritten ? createKeyReport("used", traffic.successes) : {};
    const passesKey = hasWritten && "rules" in call && call.rules?.equality?.rule !== undefined;
    return {
      state: "succeeded",
      value,
      marks: metadata,
      serviceMs: measureMs(),
      keyReport,
      isKeyless: ownWrites.size > 0 && !metadata.hasReadKey,
      hasCaughtError: passesKey && lacksResponse(traffic.exchanges, metadata, followsUnknownTry),
    };
  } catch (error) {
    const [threwAt, serviceMs] = [nextLogicalTime(), measureMs()];
    if (watch !== undefined && judgesRequests && !isAborted()) {
      if (waitsForErrorReports(policy, error, watch)) {
        await watch.awaitErrorReports().finally(ports.pauseStepTimeout());
      }
      if (policy.onUnknown.onDoubt === "ask") watch.adoptUnattributed();
    }
    const unattributed = watch?.listUnattributed() ?? [];
    const traffic = watch?.close();
    if (isAborted()) throw error;

    addKeyNotes(ports, traffic, metadata);
    const ended = { error, exchanges: traffic?.exchanges ?? [], unattributed, threwAt };
    const failure = classifyFailure(pending, ended, judgesRequests ? traffic : undefined, {
      followsUnknownTry,
      isDuplicate: ports.isDuplicate,
    });
    // The author's `certain` may have proven that nothing has happened.
    const isKeyless =
      !metadata.hasReadKey &&
      failure.keyReport.keyUse !== "refused" &&
      mayWriteTwice(ended.exchanges, ownWrites, threwAt);
    if (policy.retry === undefined) return { ...failure, serviceMs, isKeyless };
    const isReadOnly = policy.access === "read" || call.kind === "poll";
    const keepsKey = policy.onUnknown.onDoubt === "sameKey";
    const assessment = assessRetry({ ...ended, isReadOnly, keepsKey, followsUnknownTry });
    return { ...failure, serviceMs, isKeyless, assessment };
  }
}

/**
 * Whether to wait for open requests that may only report the error, for example to a monitoring
 * service. If the error already makes the outcome unknown, their responses can't change that.
 */
function waitsForErrorReports(
  { onUnknown }: CallPolicy,
  error: unknown,
  watch: RequestWatch,
): boolean {
  if (error instanceof OutcomeUnknown || classifyError(error) === "unanswered") return false;
  return watch.hasOnlyOpenErrorReports(
    onUnknown.onDoubt === "ask" || onUnknown.approval !== "none",
  );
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
  { call, policy }: CallWithPolicy,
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
        : policy.certain?.(error),
  };
  const recording = "recording" in call ? call.recording : undefined;
  const evidence = readEvidence(failed, recording?.wasOutcomeUnknown());
  const { unknownShownBy: shownBy } = evidence;
  // Triad itself makes the single request to an MCP server, so it knows whether that was sent.
  const isUnsent = call.kind === "tool" && call.rules.isServerCall && neverArrived(error);
  const defaultState: FailureState =
    shownBy === undefined ? { state: "failed" } : { state: "unknown", shownBy, proof: "notNeeded" };
  const hasToBeProven = policy.access === "atMostOnce" && !isUnsent && !isDuplicate;
  // An ordinary error, such as a 409 for a key in use, would hide that an earlier try may have
  // worked.
  const needsPrefix = shownBy === "requests" || (followsUnknownTry && shownBy === undefined);
  // A recorded error already has its prefix.
  const addPrefix = call.kind === "tool" && !recording && call.hooks?.prefixUnknownOutcome;
  return {
    ...(hasToBeProven ? classifyAtMostOnce(ended, evidence) : defaultState),
    followsUnknownTry,
    ownError: error instanceof OutcomeUnknown && error.cause instanceof Error ? error.cause : error,
    error: needsPrefix && addPrefix ? addPrefix(error) : error,
    keyReport: traffic === undefined ? {} : createKeyReport(classifyTry(failed), traffic.successes),
  };
}

function readEvidence(failed: FailedTry, wasUnknown: boolean | undefined): Evidence {
  const isDeclaredFailed = failed.certain === true;
  // The author's `certain` takes precedence over what the error looks like.
  const isErrorConclusive = failed.certain ?? failed.error !== "unanswered";
  if (!isErrorConclusive) return { unknownShownBy: "error", isDeclaredFailed };

  const hasUnclearWrite = wasUnknown ?? hasUnclearRequest(failed);
  return { unknownShownBy: hasUnclearWrite ? "requests" : undefined, isDeclaredFailed };
}

const createKeyReport = (keyUse: KeyUse, writes: readonly string[]): KeyReport =>
  writes.length === 0 ? { keyUse } : { keyUse, writes };

/** With `sameKey`, a call whose error says that no response came is made once more. */
function isRepeatedAtOnce({ onUnknown }: CallPolicy, failure: CallFailure): boolean {
  const { error } = failure;
  if (
    failure.isKeyless ||
    isNonRetryable(error) ||
    (onUnknown.endsAtTimeout && error instanceof OutcomeUnknown)
  )
    return false;
  return onUnknown.repeatsAtOnce && isUnknownByError(failure);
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
    isKeyless: second.isKeyless,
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
