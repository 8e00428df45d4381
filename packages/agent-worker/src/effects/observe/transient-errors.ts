/**
 * Decides from the error and the HTTP requests of a failed try whether the error is transient, and
 * whether a retry is safe. call-retries.ts acts on this assessment.
 */

import { isNonRetryable } from "../../authoring/non-retryable-error.ts";
import { CLOCK } from "../../clock.ts";
import type { RetryAssessment } from "../call-outcome.ts";
import { toStepFailure } from "../errors/step-failure.ts";
import { classifyError } from "../errors/unknown-outcome.ts";
import { CallTimeout } from "../timeouts/call-timeouts.ts";
import { isDatabaseOutage } from "./database-errors.ts";
import type { Exchange } from "./http-exchanges.ts";
import { type EndedTry, findLastRequest, followsRejectedRead, isRejection } from "./rejections.ts";
import { readRetryAfter } from "./retry-after.ts";

interface RetriedTry extends EndedTry {
  readonly isReadOnly: boolean;
  /** A retry would have the same idempotency key. */
  readonly keepsKey: boolean;
  /** An earlier try with the same key may have happened. */
  readonly followsUnknownTry: boolean;
}

/** The transient errors of connecting. A wrong host name or certificate is permanent. */
const UNREACHABLE = /ECONNREFUSED|EAI_AGAIN|UNREACH|E(?:HOST|NET)DOWN|ETIMEDOUT|Connect Timeout/;

const isUnreachable = (error: unknown): boolean =>
  UNREACHABLE.test(`${Object(error).code} ${toStepFailure(error).error.message}`);

/** The service has not begun the work. 529 is the status of an overloaded model provider. */
export const isOverloaded = (status: unknown): boolean =>
  status === 429 || status === 503 || status === 529;

/** `fetch` throws a TypeError too, but with a cause. */
const isBug = (error: unknown): boolean =>
  [TypeError, ReferenceError, RangeError, SyntaxError].some(
    (bug) => error instanceof bug && error.cause === undefined,
  );

const CAUSES_MAX = 8;

/** Also finds a bug that the team's code or Triad has wrapped in another error. */
export function isCausedByBug(error: unknown, depth: number = 0): boolean {
  if (!(error instanceof Error) || isNonRetryable(error) || depth > CAUSES_MAX) return false;
  return isBug(error) || isCausedByBug(error.cause, depth + 1);
}

const isSafeToRepeat = ({ answer, isWrite, hasKey, status }: Exchange, keepsKey = true): boolean =>
  !isWrite || (hasKey && keepsKey) || answer === "unsent" || isOverloaded(status);

export function assessRetry(ended: RetriedTry): RetryAssessment {
  const { exchanges, isReadOnly, followsUnknownTry } = ended;
  const failures = exchanges.filter((exchange) => hasTransientFault(exchange, followsUnknownTry));
  const isTransient = isTransientError(ended, failures);
  const checksWrites = !isReadOnly && (isTransient || failures.length > 0);
  const unsafe = checksWrites ? exchanges.find((one) => !isSafeToRepeat(one)) : undefined;
  const { retryAfter = "0" } = failures.findLast((one) => one.retryAfter !== undefined) ?? {};
  const retryAfterMs = readRetryAfter({ "retry-after": retryAfter }, CLOCK.wallMs()) ?? 0;
  const mayBeTransient =
    !isPermanent(ended) &&
    (isReadOnly || exchanges.every((one) => isSafeToRepeat(one, ended.keepsKey)));
  const isTransientForRead =
    isTransientError({ ...ended, isReadOnly: true }, failures) ||
    (!isPermanent(ended) && isDatabaseOutage(ended.error));
  return {
    isTransient,
    isTransientForRead,
    unsafeWrite: unsafe?.label,
    retryAfterMs,
    mayBeTransient,
  };
}

/** The effect's own timeout counts as permanent, because each further try would take as long. */
function isPermanent(ended: EndedTry): boolean {
  const { error } = ended;
  const isOwnFault = error instanceof CallTimeout || isBug(error);
  return isOwnFault || isRejection(ended) || followsRejectedRead(ended);
}

function hasTransientFault(
  { answer, status = 0, error }: Exchange,
  followsUnknownTry: boolean,
): boolean {
  if (answer === "unsent") return isUnreachable(error);
  if (status < 400) return answer === "unanswered";
  // With 409, a service says that the earlier try with this key still runs.
  return status === 408 || status === 429 || status >= 500 || (status === 409 && followsUnknownTry);
}

function isTransientError(ended: RetriedTry, failures: readonly Exchange[]): boolean {
  const { error, exchanges, isReadOnly } = ended;
  const { status, code } = Object(error);
  // The timeout of the call itself, or that of an undo, is not transient.
  if (error instanceof CallTimeout || code === "TRIAD_STEP_TIMEOUT") return false;
  const errorKind = classifyError(error);
  if (errorKind === "unsent") return isUnreachable(error);
  // A read is always safe to retry. A write needs a failed HTTP request, because Triad can't see
  // whether another protocol, such as SMTP, has carried the key.
  if (errorKind === "unanswered" && isReadOnly) return true;

  // A mock in a test sends no request, so only the error's status counts.
  if (exchanges.length === 0) return isOverloaded(status);
  if (status !== undefined && failures.some((one) => one.status === status)) return true;
  const last = findLastRequest(ended, errorKind === "unanswered");
  return last !== undefined && failures.includes(last);
}
