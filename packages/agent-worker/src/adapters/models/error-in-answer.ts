/**
 * Reads the error objects of endpoints: in a response with status 200, or in the middle of a
 * stream.
 */
import { isOutOfMoney } from "../../core/failures/classify.ts";

export interface Problem {
  readonly message: string;
  readonly retryable: boolean;
  readonly status: number | undefined;
}

/** The 4xx statuses that count as transient. */
const TRANSIENT_STATUSES: ReadonlySet<number> = new Set([408, 409, 429]);

/** The statuses of errors that have none, guessed from their code or type. */
const STATUS_OF: readonly (readonly [RegExp, number])[] = [
  [/rate_?limit|too_many|slow_down|throttl|resource_exhausted/i, 429],
  [/overload|unavailable/i, 503],
];

/**
 * In these fields, providers quote the request or the response. They are left out, because their
 * text says nothing about the error.
 */
const QUOTING_FIELD =
  /^(?:(?:flagged_)?input|failed_generation|prompt|messages|content|output|instructions|tools)$/;
const BODY_LENGTH_MAX = 8_192;

/** All that a provider says about an error. @param body as a text, or parsed */
export function readWholeError(body: unknown): string {
  const value = typeof body === "string" ? (parseBody(body) ?? body) : (body ?? "");
  const text = JSON.stringify(value, (name, part) => (QUOTING_FIELD.test(name) ? undefined : part));
  return text.slice(0, BODY_LENGTH_MAX);
}

/** Undefined if the text is an answer or can't be read. */
export function findResponseError(text: string): Problem | undefined {
  const { error, choices, detail } = toFields(parseBody(text));
  if (choices !== undefined && choices !== null) return undefined;
  return findProblem(error) ?? findProblem(detail);
}

/** Undefined if the value says nothing. */
export function findProblem(error: unknown): Problem | undefined {
  const errorText = readErrorText(error);
  if (errorText === undefined) return undefined;
  const status = readStatus(toFields(error));
  const isTransient = status === undefined || status >= 500 || TRANSIENT_STATUSES.has(status);
  return {
    message: `the endpoint returned an error: ${errorText}`,
    retryable: isTransient && !isOutOfMoney(JSON.stringify(error)),
    status,
  };
}

function readStatus({
  code,
  status,
  statusCode,
  type,
}: Readonly<Record<string, unknown>>): number | undefined {
  const codes = [statusCode, code, status, type];
  const number = codes.map(Number).find((one) => Number.isInteger(one) && one >= 400 && one < 600);
  if (number !== undefined) return number;
  const errorText = codes.filter((one) => typeof one === "string").join(" ");
  return STATUS_OF.find(([pattern]) => pattern.test(errorText))?.[1];
}

function readErrorText(error: unknown): string | undefined {
  if (typeof error === "string" && error !== "") return error;
  const { message } = toFields(error);
  if (typeof message === "string" && message !== "") return message;
  return typeof error === "object" && error !== null
    ? JSON.stringify(error).slice(0, 500)
    : undefined;
}

function parseBody(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    // The SDK reports what is wrong with it.
    return undefined;
  }
}

function toFields(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value)
    ? (value as Readonly<Record<string, unknown>>)
    : {};
}
