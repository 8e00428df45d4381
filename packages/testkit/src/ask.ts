/**
 * An HTTP client for tests. A refusal that may be repeated is repeated at the next coordinator. Any
 * other answer is returned. It does not use @triad/client, so that a mistake in the client can't
 * hide one in the server, or the reverse.
 */
import { eventually, Hopeless } from "./eventually.ts";

export interface HttpResponse {
  readonly status: number;
  /** The parsed body. Undefined if it is not JSON. */
  readonly json: unknown;
  readonly text: string;
  readonly headers: Headers;
}

export interface AskOptions {
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  /** Time limit for one try. */
  readonly tryMs?: number;
  /** Time limit for all tries. */
  readonly withinMs?: number;
}

/** Sends one request and returns the answer, whatever it says. Throws if there is none. */
export async function askOnce(
  url: string,
  method: string,
  { body, headers = {}, tryMs = 10_000 }: AskOptions = {},
): Promise<HttpResponse> {
  const response = await fetch(url, {
    method,
    signal: AbortSignal.timeout(tryMs),
    headers: body === undefined ? headers : { "content-type": "application/json", ...headers },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  return { status: response.status, json: parse(text), text, headers: response.headers };
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** The error body of a refusal. */
export function errorOf(
  answer: HttpResponse,
): { readonly code: string; readonly message: string; readonly retryable: boolean } | undefined {
  const { error } = (answer.json ?? {}) as {
    error?: { code?: unknown; message?: unknown; retryable?: unknown };
  };
  if (
    typeof error?.code !== "string" ||
    typeof error.message !== "string" ||
    typeof error.retryable !== "boolean"
  )
    return undefined;
  return { code: error.code, message: error.message, retryable: error.retryable };
}

/**
 * Whether the answer is a refusal that may be repeated. If such a refusal lacks its error body or
 * Retry-After, the test fails.
 */
export function isRepeatable(answer: HttpResponse): boolean {
  if (answer.status !== 429 && (answer.status < 500 || answer.status === 501)) return false;
  const error = errorOf(answer);
  if (error?.retryable !== true)
    throw new Hopeless(
      `${answer.status} without a typed, retryable error: ${answer.text.slice(0, 200)}`,
    );
  if (answer.status === 429 && answer.headers.get("retry-after") === null)
    throw new Hopeless("429 without Retry-After");
  return true;
}

/** Asks the coordinators in turn until one gives a final answer. */
export function ask(
  urls: readonly string[],
  method: string,
  path: string,
  options: AskOptions = {},
): Promise<HttpResponse> {
  let turn = 0;
  return eventually(
    `${method} ${path} is answered`,
    async () => {
      const base = urls[turn++ % urls.length];
      const answer = await askOnce(`${base}${path}`, method, options);
      return isRepeatable(answer) ? undefined : answer;
    },
    { withinMs: options.withinMs ?? 60_000, everyMs: 100 },
  );
}
