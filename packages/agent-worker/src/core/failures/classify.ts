/** Says what kind of failure a model's error is. policy.ts decides by that, and reads no error. */
import { TriadError } from "@triad/protocol";

export type FailureKind =
  /** The service can't be reached, or is overloaded. Asking again costs nothing. */
  | "away"
  /** It took the request, and then broke off or fell silent. The provider may bill that. */
  | "interrupted"
  /** It has not answered within the `withinMs` of its list. */
  | "late"
  | "tooLong"
  /** It does not take this request. That may be chance, or a part of the request. */
  | "refused"
  /** No request will work, for example without a valid key. */
  | "lasting"
  /** Anything else, such as an empty answer. It costs an attempt. */
  | "unknown";

export interface Failure {
  readonly kind: FailureKind;
  /** The pause that the service asks for. */
  readonly retryAfterMs?: number | undefined;
  /** The account has reached a limit, so other calls would fail too. */
  readonly isOfAccount?: boolean;
  /** A wrong address would not answer like this. */
  readonly provesAddress?: boolean;
  /** The size that the provider takes, if it says so. */
  readonly tokensMax?: number | undefined;
  /** The cause is known, so the failure is no chance. */
  readonly isCertain?: boolean;
}

export const WEB_PAGE = "the endpoint answered with a web page";

const REFUSED: ReadonlySet<unknown> = new Set([400, 413, 415, 422]);
const OVERLOADED: ReadonlySet<unknown> = new Set([429, 503, 529]);

// Providers have no common codes for these, so their words decide.
const TOO_LONG =
  /context.(?:length|window|size|limit)|(?:prompt|input) is too long|maximum prompt length|request too large.*tokens/i;
/** With the status 429, these words mean the tokens of all recent requests. */
const TOO_MANY_TOKENS = /too many (?:\w+ )?tokens|token count/i;
const LIMIT = /(?:(?:length|window|size|limit|allowed)(?: is| of|:)? \(?|> ?)(\d{3,})/i;
const REQUESTED = /requested:? ~?(\d+)/i;
const NO_ACCESS =
  /credit balance|insufficient (?:credit|balance|funds)|api key (?:not valid|expired)/i;
const BROKEN_STREAM = /without a finish reason|server.*error/i;

/**
 * Undefined if the error is not the model's, such as a spent budget or the end of the step.
 * @param mayWait the task waits for this service, if the cluster has ever reached it
 */
export function classifyFailure(error: unknown, mayWait = false): Failure | undefined {
  if (!(error instanceof TriadError) || !error.code.startsWith("TRIAD_MODEL_")) return undefined;
  if (error.code !== "TRIAD_MODEL_FAILED") return { kind: "lasting", isCertain: true };
  const details = (error.details ?? {}) as Readonly<Record<string, unknown>>;
  const { status, retryable, cutShort, isUnsupported, isBadSummary, isPartial } = details;
  const words = error.message.replaceAll(/(?<=\d),(?=\d{3})/g, "");

  const tokensMax = Number(LIMIT.exec(words)?.[1]) || undefined;
  const isAboveLimit = Number(REQUESTED.exec(words)?.[1]) > (tokensMax ?? Number.POSITIVE_INFINITY);
  if (TOO_LONG.test(words) || (status === 429 ? isAboveLimit : TOO_MANY_TOKENS.test(words)))
    return { kind: "tooLong", tokensMax, isCertain: true };
  if (NO_ACCESS.test(words)) return { kind: "lasting", isCertain: true };
  if (REFUSED.has(status) || isBadSummary === true) return { kind: "refused" };
  if (cutShort === "filter" || isUnsupported === true) return { kind: "refused", isCertain: true };
  // From an address that has worked, a web page is a notice of maintenance.
  if (mayWait && words.includes(WEB_PAGE)) return { kind: "away" };
  if (retryable === false) return { kind: "lasting" };

  const retryAfterMs =
    typeof details["retryAfterMs"] === "number" ? details["retryAfterMs"] : undefined;
  const isOfAccount = status === 429 || retryAfterMs !== undefined;
  // The status null stands for a connection that failed.
  const isAway = isOfAccount || status === null || Number(status) >= 500;
  if (isAway && isPartial !== true)
    return { kind: "away", retryAfterMs, isOfAccount, provesAddress: OVERLOADED.has(status) };
  return { kind: status !== undefined || BROKEN_STREAM.test(words) ? "interrupted" : "unknown" };
}
