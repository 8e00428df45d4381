/**
 * The rules for calls that Triad makes at most once: those with `onDoubt: "ask"`, and approved ones
 * without `onDoubt`. Triad can't see SQL, SMTP or a file, so an error says nothing about the lines
 * before it. The outcome is unknown unless there is proof that the call has failed.
 */
import type { EffectCall } from "../effect-call.ts";
import { toStepFailure } from "../step-failure.ts";
import type { Exchange } from "./http-exchanges.ts";
import { type EndedTry, isRejection } from "./rejections.ts";

/** What is known about a failed try of such a call. */
export interface Proof {
  /** The call has failed, so the code gets its error, and nobody is asked. */
  readonly isCertain: boolean;
  /** The call's own `retry` may repeat it. With that option, the author says that it does nothing else. */
  readonly isRepeatable: boolean;
}

export function isAtMostOnce({ kind, onDoubt, approval, readOnly }: EffectCall): boolean {
  const isAuthorsCall = kind === "tool" || kind === "effect";
  return isAuthorsCall && readOnly !== true && (onDoubt === "ask" || approval === "oneTry");
}

interface Judged {
  /** A request of the try got no clear response, or the error says so. */
  readonly isInDoubt: boolean;
  /** The author's `certain` says that nothing has happened. */
  readonly isDeclared: boolean;
}

export function findProof(ended: EndedTry, { isInDoubt, isDeclared }: Judged): Proof {
  if (toStepFailure(ended.error).terminal) return { isCertain: true, isRepeatable: false };
  if (isInDoubt) return { isCertain: false, isRepeatable: false };
  if (isDeclared) return { isCertain: true, isRepeatable: true };

  const writes = ended.exchanges.filter(({ isWrite }) => isWrite);
  // After a 408 or a 409, the service may still be working on the request.
  const mayStillRun = writes.some(({ status }) => status === 408 || status === 409);
  const isCertain = !mayStillRun && isRejection(ended);
  const isRepeatable = isCertain
    ? writes.every(hasFailed)
    : writes.length > 0 && writes.every(wasNotTaken);
  return { isCertain, isRepeatable };
}

const wasNotTaken = ({ answer }: Exchange): boolean => answer === "unsent" || answer === 429;

const hasFailed = ({ answer }: Exchange): boolean =>
  answer === "unsent" || (answer !== "unanswered" && answer >= 400);
