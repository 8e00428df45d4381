/**
 * Says why a request on the bus has failed. It goes by the names of the NATS client's errors and
 * not by their classes, so that a process without a nats-server does not load that client.
 */

export type RequestFailure = "noResponder" | "silent" | "disconnected";

const FAILURES: ReadonlyMap<string, RequestFailure> = new Map([
  ["NoResponders", "noResponder"],
  ["RequestError", "silent"],
  ["TimeoutError", "silent"],
  ["ClosedConnectionError", "disconnected"],
  ["DrainingConnectionError", "disconnected"],
]);

const findByName = (error: unknown): RequestFailure | undefined =>
  error instanceof Error ? FAILURES.get(error.name) : undefined;

/** Undefined for any other error. */
export function getRequestFailure(error: unknown): RequestFailure | undefined {
  const cause = error instanceof Error ? findByName(error.cause) : undefined;
  return cause === "noResponder" ? cause : findByName(error);
}

/** Whether nobody has replied to the request, whether or not somebody was listening. */
export function isUnanswered(error: unknown): boolean {
  const failure = getRequestFailure(error);
  return failure === "noResponder" || failure === "silent";
}
