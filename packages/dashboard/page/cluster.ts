/**
 * Sends the dashboard's requests to the cluster, with the user's token. If a coordinator does not
 * respond, the next one is asked. Responses are shown as text and never executed.
 */
import type { ErrorBody } from "@triad/protocol/words";
import { Coordinators } from "./coordinators.ts";
import { hasSignedIn, renewed, token } from "./session.ts";
import { Store } from "./store.ts";

/** The timeout for a coordinator's response to begin. After it, the next coordinator is asked. */
const HEADERS_TIMEOUT_MS = 10_000;
/** Enough for a body of some megabytes over a slow connection. */
const BODY_TIMEOUT_MS = 30_000;
/** An upload may be as slow as 100 KB a second. */
const UPLOAD_BYTES_PER_MS = 100;
/** How often all coordinators are tried before a request fails. */
const ROUNDS = 3;
const BACKOFF_MS = 400;

/** A failed request, described for people. */
export class RequestError extends Error {
  readonly status: number;
  readonly code: string;

  constructor(status: number, code: string, message: string) {
    super(message);
    this.name = "RequestError";
    this.status = status;
    this.code = code;
  }
}

/** The page's own address, including the path that a proxy may add. */
const baseUrl = new URL(".", location.href).href.replace(/\/$/, "");
export const coordinators: Coordinators = new Coordinators(baseUrl);
/**
 * Set if the user must sign in or enter a token: what was wrong with the last token, or an empty
 * text if there was none yet. Otherwise undefined.
 */
export const tokenWanted: Store<string | undefined> = new Store<string | undefined>(undefined);

/** Shows the sign-in form. The first reason is kept, because more rejected requests follow it. */
export function requireSignIn(why: string): void {
  if (tokenWanted.value === undefined) tokenWanted.set(why);
}

async function parseErrorResponse(response: Response): Promise<RequestError> {
  const body = (await response.json().catch(() => undefined)) as { error?: ErrorBody } | undefined;
  const { code = "TRIAD_INTERNAL", message = `answered ${response.status}` } = body?.error ?? {};
  return new RequestError(response.status, code, message);
}

/** Another coordinator may answer better, because this one is stopping or lags behind. */
const shouldTryNextCoordinator = (status: number): boolean => status >= 500 && status !== 501;

export interface Ask {
  readonly method?: "GET" | "POST" | "DELETE";
  /** A Blob is sent as it is, everything else as JSON. */
  readonly body?: unknown;
  readonly signal?: AbortSignal;
  readonly headers?: Readonly<Record<string, string>>;
}

/**
 * Returns the first answer of any coordinator with its body unread, for streams.
 * @throws RequestError; an AbortError if `signal` fires
 */
export function request(path: string, options: Ask = {}): Promise<Response> {
  return fetchWithFailover(path, options, async (answer) => answer);
}

/**
 * Returns the first complete answer of any coordinator.
 * @throws like `request`, and a SyntaxError if the answer is not JSON
 */
export function ask<T>(path: string, options: Ask = {}): Promise<T> {
  return fetchWithFailover(path, options, async (answer) => (await answer.json()) as T);
}

async function fetchWithFailover<T>(
  path: string,
  options: Ask,
  readBody: (answer: Response) => Promise<T>,
): Promise<T> {
  const { method = "GET", body, signal, headers = {} } = options;
  let lastError = new RequestError(0, "TRIAD_CLUSTER_UNREACHABLE", "No coordinator answers.");
  for (let attempt = 0; attempt < ROUNDS * coordinators.all.length; attempt++) {
    if (attempt > 0 && attempt % coordinators.all.length === 0)
      await new Promise((resolve) => setTimeout(resolve, BACKOFF_MS));
    const url = coordinators.current;
    const sentToken = token();
    const init = {
      method,
      headers: {
        ...(sentToken === undefined ? {} : { authorization: `Bearer ${sentToken}` }),
        ...(body === undefined || body instanceof Blob
          ? {}
          : { "content-type": "application/json" }),
        ...headers,
      },
      ...(body === undefined ? {} : { body: body instanceof Blob ? body : JSON.stringify(body) }),
    };
    const result = await fetchOnce(`${url}${path}`, init, signal, readBody);
    if (result !== undefined && "taken" in result) return result.taken;
    if (result !== undefined) {
      lastError = result.refused;
      if (lastError.status === 401) {
        if (await renewed(sentToken)) continue;
        requireSignIn(
          sentToken === undefined
            ? ""
            : hasSignedIn()
              ? lastError.message
              : "The cluster rejected this token.",
        );
      }
      if (!shouldTryNextCoordinator(lastError.status)) throw lastError;
    }
    coordinators.moveOn(url);
  }
  throw lastError;
}

type Attempt<T> = { readonly taken: T } | { readonly refused: RequestError };

/**
 * Sends the request to one coordinator. The response's headers and `readBody` each have their own
 * timeout. Returns undefined if the coordinator does not respond or the response breaks off. A
 * stream that `readBody` returns unread has no timeout.
 */
async function fetchOnce<T>(
  url: string,
  init: RequestInit,
  callerSignal: AbortSignal | undefined,
  readBody: (answer: Response) => Promise<T>,
): Promise<Attempt<T> | undefined> {
  const timeout = new AbortController();
  const giveUp = (): void => timeout.abort();
  let timer = setTimeout(
    giveUp,
    HEADERS_TIMEOUT_MS + (init.body instanceof Blob ? init.body.size / UPLOAD_BYTES_PER_MS : 0),
  );
  const signal =
    callerSignal === undefined ? timeout.signal : AbortSignal.any([callerSignal, timeout.signal]);
  try {
    const response = await fetch(url, { ...init, signal, cache: "no-store" });
    clearTimeout(timer);
    timer = setTimeout(giveUp, BODY_TIMEOUT_MS);
    return response.ok
      ? { taken: await readBody(response) }
      : { refused: await parseErrorResponse(response) };
  } catch (error) {
    // The caller aborted, or the answer is not JSON. Another coordinator would not help.
    if (callerSignal?.aborted || error instanceof SyntaxError) throw error;
    return undefined;
  } finally {
    clearTimeout(timer);
  }
}
