/**
 * How one try of a call has ended. The outcome decides whether the call may be repeated, whether a
 * person must be asked first, and what the log records. A wrong state here can make a payment
 * twice.
 */
import type { ErrorKind, KeyUse } from "@triad/protocol/internal";
import type { CallMarks } from "./call-marks.ts";
import type { CallPolicy } from "./policy.ts";

/**
 * Every try ends in one of five states, and machine.ts decides what follows. An at-most-once call is
 * one with `onDoubt: "ask"`, or one that a person has approved for a single try.
 *
 * - `succeeded`: the code has returned.
 * - `failed`: the code has thrown, and nothing suggests that the call has happened anyway.
 * - `rejected`: an at-most-once call has thrown, and there is proof that it has failed.
 * - `unproven`: an at-most-once call has thrown. No request was left unanswered, but there is no
 *   proof either. For example, the code may have written to a database before it threw.
 * - `unknown`: the code has thrown, and the call may have happened, as after a timeout.
 *
 * A try that a crash has cut off has no outcome at all.
 */
export type CallOutcome = CallSuccess | CallFailure;

export interface CallSuccess {
  readonly state: "succeeded";
  readonly value: unknown;
  readonly marks?: CallMarks;
  /** How long the call's code ran. */
  readonly serviceMs: number;
  readonly keyReport?: KeyReport;
  /** It has written without its idempotency key. */
  readonly isKeyless?: boolean;
  /** It has returned although its last request with the key got a 5xx or no response. */
  readonly hasCaughtError?: boolean;
}

export type CallFailure = FailureState & FailureDetails;

export type FailureState =
  | { readonly state: "failed" }
  | {
      readonly state: "rejected" | "unproven";
      /**
       * No write of this try has taken effect as far as Triad can see, so the call's own `retry`
       * may repeat it. With that option, the author states that the call does nothing else.
       */
      readonly isRepeatable: boolean;
    }
  | {
      readonly state: "unknown";
      /**
       * `error`: the error itself says that no response came, or the author's `certain` says so.
       * `requests`: the error looks ordinary, but an HTTP write got no response or a 5xx.
       */
      readonly shownBy: "error" | "requests";
      /**
       * `notNeeded`: the at-most-once rules don't apply to this try. If they do, the proof is
       * `missing`, unless the code has thrown a `terminalError` such as a NonRetryableError.
       */
      readonly proof: "notNeeded" | "missing" | "terminalError";
    };

export interface FailureDetails {
  /** The error that the step gets. Its message may have a prefix about an unknown outcome. */
  readonly error: unknown;
  /** What the call's own code has thrown, without that prefix. */
  readonly ownError?: unknown;
  /** The error of the immediate repeat, if there was one. */
  readonly lastError?: unknown;
  /** How long the call's code ran. */
  readonly serviceMs: number;
  /** An earlier try with the same idempotency key may have happened, whatever this one did. */
  readonly followsUnknownTry: boolean;
  readonly keyReport: KeyReport;
  /** A repeat might write twice, because the call lacks its key (observe/keyless-writes.ts). */
  readonly isKeyless?: boolean | undefined;
  /** Whether the error is transient and a retry is safe. Set only for a call that has retries. */
  readonly assessment?: RetryAssessment | undefined;
  /** Set after the last try, unless the ordinary rules for attempts apply. */
  readonly ifUncaught?: UncaughtRule | undefined;
  /** The time at which the call's `retryForMs` ends. */
  readonly retryUntil?: number | undefined;
}

/**
 * What follows if the step does not catch the error of a call's last try. Without such a rule, the
 * step uses one of its attempts, and the next attempt repeats the call.
 *
 * - `askFirst`: an at-most-once call has no proof of its failure. The next attempt asks a person
 *   before it repeats the call.
 * - `final`: an at-most-once call is never repeated. Later attempts get its recorded error.
 * - `exhausted`: the call has used up its retries, or its error forbids any. The step fails without
 *   another attempt.
 * - `unrecognized`: the error may be transient, so the step gets about a minute of attempts.
 */
export type UncaughtRule = "askFirst" | "final" | "exhausted" | "unrecognized";

export interface RetryAssessment {
  /** The error is known to be transient, such as a 503. */
  readonly isTransient: boolean;
  /** The same for a call that only reads, for which the errors of a database count too. */
  readonly isTransientForRead: boolean;
  /** If a service has failed: the label of a write that a retry could make twice. */
  readonly unsafeWrite: string | undefined;
  /** The backoff that a service has asked for with `Retry-After`, or 0. */
  readonly retryAfterMs: number;
  /** Nothing shows that the error is permanent, or that a repeat would write twice. */
  readonly mayBeTransient: boolean;
}

/** What a try's HTTP requests have done with the idempotency key. It is recorded with a failure. */
export interface KeyReport {
  readonly keyUse?: KeyUse;
  /** The successful writes, such as `POST api.bank.example/refunds`. */
  readonly writes?: readonly string[];
}

export const isUnknownByError = (failure: FailureState): boolean =>
  failure.state === "unknown" && failure.shownBy === "error";

/** Whether the at-most-once rules apply to this failure. */
export const needsProof = (failure: FailureState): boolean =>
  failure.state === "unknown" ? failure.proof !== "notNeeded" : failure.state !== "failed";

/** Whether an at-most-once call has thrown without proof that it has failed. */
export const lacksProof = (failure: FailureState): boolean =>
  failure.state === "unknown" ? failure.proof === "missing" : failure.state === "unproven";

/** Whether the own `retry` of an at-most-once call may repeat it after this failure. */
export const isProvenRepeatable = (failure: FailureState): boolean =>
  (failure.state === "rejected" || failure.state === "unproven") && failure.isRepeatable;

/** Whether another attempt of the step must not repeat the call. */
export const allowsNoAttempt = ({ ifUncaught }: CallFailure): boolean =>
  ifUncaught === "final" || ifUncaught === "exhausted";

/** The `errorKind` that the log stores for this failure. */
export const getErrorKind = ({ ifUncaught }: CallFailure): ErrorKind | undefined =>
  ifUncaught === "final" || ifUncaught === "unrecognized" ? ifUncaught : undefined;

/** Whether the step gets a minute of attempts for this error, because it may be transient. */
export const isUnrecognized = ({ retry }: CallPolicy, { assessment }: CallFailure): boolean =>
  retry !== undefined && retry.unrecognized !== "nothing" && assessment?.mayBeTransient === true;
