/**
 * Reads the error objects of endpoints: in a response with status 200, or in the middle of a
 * stream.
 */

export interface Problem {
  readonly message: string;
  readonly retryable: boolean;
  readonly status: number | undefined;
}

/** Client errors that may be gone in the next attempt. */
const PASSING: ReadonlySet<number> = new Set([408, 409, 429]);

/** Errors without a number, by their code or type. */
const STATUS_OF: readonly (readonly [RegExp, number])[] = [
  [/rate_?limit|too_many|slow_down|throttl|resource_exhausted/i, 429],
  [/overload|unavailable/i, 503],
];

/**
 * Limits that end only when somebody pays, raises them, or a month is over. Many providers report
 * them with the status of a rate limit: `insufficient_quota`, `credit_balance_exhausted`,
 * `project_spend_limit_exceeded`, `enforced_spend_limit_reached`, …
 */
const OUT_OF_MONEY =
  /"(?:code|type|error_code)"\s*:\s*"(?:insufficient_quota|exceeded_current_quota\w*|billing_\w+|credit_\w+|\w*(?:balance|spend_limit|usage_limit)\w*)"/;

/** @param body the endpoint's error as JSON text */
export const isOutOfMoney = (body: string): boolean => OUT_OF_MONEY.test(body);

/** Undefined if the text is an answer or can't be read. */
export function findResponseError(text: string): Problem | undefined {
  const { error, choices, detail } = toFields(parseBody(text));
  if (choices !== undefined && choices !== null) return undefined;
  return findProblem(error) ?? findProblem(detail);
}

/** Undefined if the value says nothing. */
export function findProblem(error: unknown): Problem | undefined {
  const words = readErrorText(error);
  if (words === undefined) return undefined;
  const status = readStatus(toFields(error));
  const isPassing = status === undefined || status >= 500 || PASSING.has(status);
  return {
    message: `the endpoint returned an error: ${words}`,
    retryable: isPassing && !isOutOfMoney(JSON.stringify(error)),
    status,
  };
}

function readStatus({
  code,
  status,
  statusCode,
  type,
}: Readonly<Record<string, unknown>>): number | undefined {
  const said = [statusCode, code, status, type];
  const number = said.map(Number).find((one) => Number.isInteger(one) && one >= 400 && one < 600);
  if (number !== undefined) return number;
  const words = said.filter((one) => typeof one === "string").join(" ");
  return STATUS_OF.find(([pattern]) => pattern.test(words))?.[1];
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
