/**
 * Decides whether the retry of a failed call keeps its idempotency key. With a new key, a payment
 * that went through would be made twice. With the old key, a provider replays its stored rejection,
 * so a declined card could never be tried again.
 *
 * So the retry gets a new key only if every try with the old key could not connect or was rejected,
 * and the last try was rejected.
 */
import { z } from "zod";

/**
 * How many successful requests of a failed call are kept, to warn an operator who frees its key.
 */
export const WRITES_KEPT = 16;
export const WRITE_LENGTH_MAX = 160;

export const keyUseSchema = z.enum(["unsent", "refused", "used"]);
/**
 * What the tries have done with a key. `unsent`: no request was sent. `refused`: the service has
 * rejected the requests. `used`: something may have happened under the key.
 */
export type KeyUse = z.infer<typeof keyUseSchema>;

export const keyNotesSchema = z
  .array(z.enum(["shared", "mayBeShared", "written"]))
  .max(3)
  .readonly();
/**
 * What a model must know of a call's key. `shared`: a request had the key of an earlier call that
 * may have happened. `mayBeShared`: the code has taken that key, but no header had it. `written`: a
 * request with the key has succeeded.
 */
export type KeyNote = z.infer<typeof keyNotesSchema>[number];

/** An HTTP request that can change something, such as a POST. */
export interface WritingRequest {
  /** A status only if the whole answer has come. */
  readonly answer: number | "unsent" | "unanswered";
  /** One of its headers contains the key. */
  readonly hasKey: boolean;
}

export interface FailedTry {
  /** In the order in which they were made. */
  readonly requests: readonly WritingRequest[];
  /** What the error itself says: no connection, no answer, or nothing about the network. */
  readonly error: "unsent" | "unanswered" | undefined;
  /**
   * The verdict of the call's option `certain` on the error. True: the call had no effect. False:
   * it may have had one. Undefined: there is no verdict, so the requests and the error decide.
   */
  readonly certain: boolean | undefined;
}

/**
 * Whether the service has rejected a request. Two 4xx statuses don't prove that: 408 is a timeout,
 * and 409 may mean that an earlier request with this key is still running.
 */
export const isRefusal = ({ answer }: WritingRequest): boolean =>
  typeof answer === "number" && answer >= 400 && answer < 500 && answer !== 408 && answer !== 409;

export const isUnclear = ({ answer }: WritingRequest): boolean =>
  answer === "unanswered" || (answer !== "unsent" && answer >= 500);

const wasSent = ({ answer }: WritingRequest): boolean => answer !== "unsent";

/**
 * Whether the requests leave the outcome unknown. The error and `certain` describe only the last
 * request. The HTTP client may have made earlier ones, by its own retries.
 */
export function hasUnclearRequest({ requests, certain }: FailedTry): boolean {
  return (certain === true ? requests.slice(0, -1) : requests).some(isUnclear);
}

/** What one try has done with its key. */
export function classifyTry(failed: FailedTry): KeyUse {
  const { requests, error, certain } = failed;
  if (certain === false || (certain === undefined && error === "unanswered")) return "used";

  // A tool may also sign in or send a mail. If some requests have the key, only those count.
  const withKey = requests.filter(({ hasKey }) => hasKey);
  const counted = withKey.length > 0 ? withKey : requests;
  const sent = counted.filter(wasSent);
  if (sent.length > 0 && sent.every(isRefusal)) return "refused";
  if (sent.length === 0 && (counted.length > 0 || error === "unsent")) return "unsent";
  if (certain !== true) return "used";

  // The author's verdict covers only the last request, and only if that request was not left
  // unanswered.
  const lacksAnswer = hasUnclearRequest(failed) || requests.at(-1)?.answer === "unanswered";
  const earlierWithKey = requests.slice(0, -1).filter((one) => one.hasKey && wasSent(one));
  return !lacksAnswer && earlierWithKey.every(isRefusal) ? "refused" : "used";
}

/** What all tries together have done with a key. A retry gets a new key only after `refused`. */
export function addTry(earlier: KeyUse | undefined, latest: KeyUse): KeyUse {
  return earlier === "used" ? "used" : latest;
}
