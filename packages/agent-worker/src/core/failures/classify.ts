/**
 * Classifies the error of a model request: unavailable, too long, rejected, and so on. Providers
 * report the same problem in many ways, so this file reads their statuses and messages, and
 * policy.ts decides what to do from the resulting kind alone.
 *
 * The lists of statuses and messages are only heuristics. Unless a failure is certain, probes show
 * whether the service or the request is at fault (fault.ts).
 */
import { limits, TriadError } from "@triad/protocol";

export type FailureKind =
  /** The service can't be reached, or is overloaded. A retry costs nothing. */
  | "away"
  /** The service took the request, and then broke off or fell silent. It may bill the request. */
  | "interrupted"
  /** The model has not responded within the `withinMs` that is set in its list of models. */
  | "late"
  | "tooLong"
  /** The service rejects this request, either by chance or because of a part of the request. */
  | "refused"
  /** The service says that it rejects the API key, the credit or the name of the model. */
  | "denied"
  /** A permanent error: no request will work, for example because of a wrong setting. */
  | "lasting"
  /** Anything else, such as an empty response. It uses one of the step's attempts. */
  | "unknown";

export interface Failure {
  readonly kind: FailureKind;
  /** The backoff that the service asks for. */
  readonly retryAfterMs?: number | undefined;
  /** The account has reached a limit, so other calls would fail too. */
  readonly isOfAccount?: boolean;
  /** The service lacks capacity. A wrong address would not respond like this. */
  readonly isOverload?: boolean;
  /** The most tokens that the provider accepts, if its error says so. */
  readonly tokensMax?: number | undefined;
  /** The cause is known, so the failure did not happen by chance. */
  readonly isCertain?: boolean;
  /** The model has responded, but the response can't be used. */
  readonly isBadAnswer?: boolean;
  /** Some providers also use this status to reject a single request because of its content. */
  readonly mayBeContent?: boolean;
  /** The failure counts as `refused`, but the error mentions only the API key or the credit. */
  readonly isOfAccess?: boolean;
}

export const NO_KEY = "there is no key";
export const WEB_PAGE = "the endpoint answered with a web page";

const REJECTION_STATUSES: ReadonlySet<unknown> = new Set([400, 413, 415, 422]);
const ACCESS_STATUSES: ReadonlySet<unknown> = new Set([401, 402, 403, 404]);
const OVERLOADED: ReadonlySet<unknown> = new Set([429, 503, 529]);

export const isOverloadStatus = (status: unknown): boolean => OVERLOADED.has(status);

// Providers have no common error code for a request that is too long, so their messages decide.
const TOO_LONG =
  /context.(?:length|window|size|limit)|(?:prompt|input) is too long|maximum prompt length|request too large.*tokens/i;
/** With the status 429, such a message is about the tokens of all recent requests together. */
const TOO_MANY_TOKENS = /too many (?:\w+ )?tokens|token count/i;
/** Captures the number in messages such as "maximum context length is 8192" or "9000 > 8192". */
const TOKEN_LIMIT = /(?:(?:length|window|size|limit|allowed)(?: is| of|:)? \(?|> ?)(\d{3,})/i;
const REQUESTED_TOKENS = /requested:? ~?(\d+)/i;
const NO_CREDIT = /credit balance|insufficient (?:credit|balance|funds)/i;
const NO_ACCESS = new RegExp(`${NO_CREDIT.source}|api key (?:not valid|expired)`, "i");
const BROKEN_STREAM = /without a finish reason|server.*error/i;

/**
 * Limits that end only when somebody pays, raises them, or a month is over. Many providers report
 * them with the status of a rate limit: `insufficient_quota`, `credit_balance_exhausted`,
 * `project_spend_limit_exceeded`, `enforced_spend_limit_reached`, …
 */
const OUT_OF_MONEY =
  /"(?:code|type|error_code)"\s*:\s*"(?:insufficient_quota|exceeded_current_quota\w*|billing_\w+|credit_\w+|\w*(?:balance|spend_limit|usage_limit)\w*)"/;

/** @param body the endpoint's error as JSON text */
export const isOutOfMoney = (body: string): boolean => OUT_OF_MONEY.test(body);

/** The bodies are kept apart from an error's `details`, because those are stored and shown. */
const providerBodies = new WeakMap<TriadError, string>();

/** Marks an error as coming from a provider, and keeps the response body for `classifyFailure`. */
export function attachProviderBody(error: TriadError, body: string): TriadError {
  providerBodies.set(error, body);
  return error;
}

/**
 * Returns undefined if the error is not the model's, such as a spent budget or the end of the step.
 * @param mayWait whether the task may wait for this service, provided that the cluster has ever
 * reached it
 * @param hasProbes whether probes can be sent. They would end that wait if the request is at fault
 */
export function classifyFailure(
  error: unknown,
  mayWait = false,
  hasProbes = false,
): Failure | undefined {
  if (!(error instanceof TriadError) || !error.code.startsWith("TRIAD_MODEL_")) return undefined;
  if (error.code !== "TRIAD_MODEL_FAILED") return { kind: "lasting", isCertain: true };
  const details = (error.details ?? {}) as Readonly<Record<string, unknown>>;
  const { status, retryable, cutShort, isUnsupported, isBadSummary, isPartial } = details;
  const body = providerBodies.get(error);
  // Removes thousands separators, so that the patterns can read the numbers.
  const errorText = `${error.message}\n${body ?? ""}`.replaceAll(/(?<=\d),(?=\d{3})/g, "");

  const tokensMax = Number(TOKEN_LIMIT.exec(errorText)?.[1]) || undefined;
  const isAboveLimit =
    Number(REQUESTED_TOKENS.exec(errorText)?.[1]) > (tokensMax ?? Number.POSITIVE_INFINITY);
  if (TOO_LONG.test(errorText) || (status === 429 ? isAboveLimit : TOO_MANY_TOKENS.test(errorText)))
    return { kind: "tooLong", tokensMax, isCertain: true };
  if (body === undefined && errorText.includes(NO_KEY)) return { kind: "denied", isCertain: true };
  if (NO_ACCESS.test(errorText) || (retryable === false && isOutOfMoney(errorText)))
    return { kind: "denied" };
  if (isBadSummary === true) return { kind: "refused", isBadAnswer: true };
  if (cutShort === "filter" || isUnsupported === true) return { kind: "refused", isCertain: true };
  if (REJECTION_STATUSES.has(status)) return { kind: "refused" };
  // If an address that has worked before returns a web page, that is a maintenance page.
  if (mayWait && errorText.includes(WEB_PAGE)) return { kind: "away" };

  const waitsIfCauseUnknown = mayWait && hasProbes && body !== undefined;
  const retryAfterMs =
    typeof details["retryAfterMs"] === "number" ? details["retryAfterMs"] : undefined;
  if (retryable === false) {
    if (ACCESS_STATUSES.has(status)) return { kind: "denied", mayBeContent: Number(status) >= 403 };
    if (Number(retryAfterMs) > limits.RETRY_AFTER_MS_MAX) return { kind: "denied" };
    if (!waitsIfCauseUnknown || Number(status) < 400) return { kind: "lasting" };
  }

  const isOfAccount = status === 429 || retryAfterMs !== undefined;
  const isOverload = isOverloadStatus(status);
  // The status null stands for a connection that failed.
  const isUnavailable = isOfAccount || status === null || Number(status) >= 500;
  if (isUnavailable && isPartial !== true)
    return { kind: "away", retryAfterMs, isOfAccount, isOverload };
  const isInterrupted =
    waitsIfCauseUnknown || status !== undefined || BROKEN_STREAM.test(errorText);
  return { kind: isInterrupted ? "interrupted" : "unknown", isOverload };
}

/**
 * Whether the service has said that it is busy, down or out of credit. Such a failure says nothing
 * about the request, and goes away without a change to the code.
 */
export function isTransientRejection(error: TriadError): boolean {
  const { status } = Object(error.details);
  if (status === 402 || status === 408 || status === 429 || status >= 500) return true;

  const errorText = `${error.message}\n${providerBodies.get(error) ?? ""}`;
  return NO_CREDIT.test(errorText) || isOutOfMoney(errorText);
}
