/** Judges by a failed try's HTTP requests whether its error may pass, and whether a repeat is safe. */

import { CallTimeout } from "./call-clocks.ts";
import type { Exchange } from "./http-exchanges.ts";
import { readRetryAfter } from "./retry-after.ts";
import { toStepFailure } from "./step-failure.ts";
import { classifyError } from "./uncertain-outcome.ts";

export interface RetryOutlook {
  readonly mayPass: boolean;
  /** If a service has failed: the label of a write that a repeat could make twice. */
  readonly unsafeWrite: string | undefined;
  /** The pause that a service has asked for, or 0. */
  readonly retryAfterMs: number;
}

interface EndedTry {
  readonly error: unknown;
  readonly exchanges: readonly Exchange[];
  /** The moment of the error. Reports may have been answered since. */
  readonly threwAt: number;
  readonly isReadOnly: boolean;
  /** An earlier try with its key may have happened. */
  readonly followsDoubt: boolean;
}

/** A wrong address or certificate does not pass. */
const UNREACHABLE = /ECONNREFUSED|EAI_AGAIN|UNREACH|E(?:HOST|NET)DOWN|ETIMEDOUT|Connect Timeout/;

const isUnreachable = (error: unknown): boolean =>
  UNREACHABLE.test(`${Object(error).code} ${toStepFailure(error).error.message}`);

const isTurnedAway = (status: unknown): boolean => status === 429 || status === 503;

const isSafeToRepeat = ({ answer, isWrite, hasKey, status }: Exchange): boolean =>
  !isWrite || hasKey || answer === "unsent" || isTurnedAway(status);

export function judgeOutlook(ended: EndedTry): RetryOutlook {
  const { exchanges, isReadOnly, followsDoubt } = ended;
  const failures = exchanges.filter((exchange) => hasPassingFault(exchange, followsDoubt));
  const mayPass = isPassingError(ended, failures);
  const checksWrites = !isReadOnly && (mayPass || failures.length > 0);
  const unsafe = checksWrites ? exchanges.find((one) => !isSafeToRepeat(one)) : undefined;
  const { retryAfter = "0" } = failures.findLast((one) => one.retryAfter !== undefined) ?? {};
  const retryAfterMs = readRetryAfter({ "retry-after": retryAfter }, Date.now()) ?? 0;
  return { mayPass, unsafeWrite: unsafe?.label, retryAfterMs };
}

function hasPassingFault({ answer, status = 0, error }: Exchange, followsDoubt: boolean): boolean {
  if (answer === "unsent") return isUnreachable(error);
  if (status < 400) return answer === "unanswered";
  // With 409, a service says that the earlier try with this key still runs.
  return status === 408 || status === 429 || status >= 500 || (status === 409 && followsDoubt);
}

function isPassingError(ended: EndedTry, failures: readonly Exchange[]): boolean {
  const { error, exchanges, isReadOnly } = ended;
  const { status, code } = Object(error);
  // The time limit of the call itself, or of an undo.
  if (error instanceof CallTimeout || code === "TRIAD_STEP_TIMEOUT") return false;
  const errorKind = classifyError(error);
  if (errorKind === "unsent") return isUnreachable(error);
  // Without a failed request, it was another protocol, such as SMTP, whose key nobody sees.
  if (errorKind === "unanswered" && isReadOnly) return true;

  // A test's stand-in sends no request.
  if (exchanges.length === 0) return isTurnedAway(status);
  if (status !== undefined && failures.some((one) => one.status === status)) return true;
  const last = findLastRequest(ended, errorKind === "unanswered");
  return last !== undefined && failures.includes(last);
}

/**
 * The request that the code has heard of last, or has given up waiting for. An open one without the
 * key may be a report that nobody waits for, and one with a status has only an unread body.
 */
function findLastRequest(
  { exchanges, threwAt }: EndedTry,
  lacksAnswer: boolean,
): Exchange | undefined {
  const readMoment = ({ answeredAt = threwAt, begunAt, hasKey, isWrite }: Exchange): number => {
    if (answeredAt < threwAt) return answeredAt;
    return hasKey || !isWrite || lacksAnswer ? begunAt : 0;
  };
  const last = exchanges.toSorted((a, b) => readMoment(a) - readMoment(b)).at(-1);
  if (last === undefined || readMoment(last) === 0) return undefined;
  const isOnlyUnread = last.isOpen && last.status !== undefined && !lacksAnswer;
  return isOnlyUnread ? undefined : last;
}
