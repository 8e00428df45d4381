/**
 * Checks that a successful response really comes from a coordinator. A proxy may respond with 200
 * itself, or redirect. After a redirect, `fetch` may turn a POST into a GET, and the response to
 * that GET would be mistaken for the response to the POST.
 */
import { TriadError } from "@triad/protocol/words";

/** Parses the answer. It must be an object with at least these fields of the route. */
export function answerOf<T>(
  text: string,
  fields: readonly (keyof T & string)[],
  url: string,
  response: Response,
): T {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (cause) {
    throw notCoordinator(`${url} did not answer in JSON`, response, cause);
  }
  const answer = typeof value === "object" && value !== null ? value : undefined;
  const missing = fields.filter((field) => answer === undefined || !(field in answer));
  if (answer === undefined || missing.length > 0) {
    const lack = missing.length === 0 ? "" : `: it lacks ${missing.join(", ")}`;
    throw notCoordinator(`the answer of ${url} is not from a coordinator${lack}`, response);
  }
  return answer as T;
}

export function notCoordinator(what: string, response: Response, cause?: unknown): TriadError {
  // Without its query, which may hold a secret.
  const where = response.redirected
    ? ` The request was redirected to ${response.url.replace(/[?#].*/s, "")}.`
    : "";
  return new TriadError(
    "TRIAD_CLUSTER_UNREACHABLE",
    `${what}; is a coordinator at that address?${where}`,
    undefined,
    { cause },
  );
}
