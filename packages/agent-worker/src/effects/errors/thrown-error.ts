/**
 * Converts what a call threw to a record in the log, and back. The agent's code may branch on an
 * error's `name`, `code` or `status`. A replay must get an error with the same values, or it would
 * take another path.
 */
import {
  type EffectOutcome,
  errorFromBody,
  isErrorCode,
  isJson,
  type Json,
  messageOf,
  type TaskError,
} from "@triad/protocol";
import { isNonRetryable, NonRetryableError } from "../../authoring/non-retryable-error.ts";
import { toStepFailure } from "./step-failure.ts";

/** The limit for an error's own fields as JSON. Further fields are left out. */
export const FIELDS_LENGTH_MAX = 2048;
const PLAIN_CODE = "TRIAD_STEP_FAILED";
/** These classes are restored, so that `instanceof` also works in a replay. */
const RESTORED_CLASSES = {
  TypeError,
  RangeError,
  SyntaxError,
  ReferenceError,
  EvalError,
  URIError,
  NonRetryableError,
} as const;

interface StoredError {
  readonly message: string;
  /** For an Error: its name and its own fields. */
  readonly name?: string;
  readonly fields?: Readonly<Record<string, Json>>;
  /** For anything else that was thrown: the value itself. */
  readonly value?: Json;
}

export function errorToRecord(thrown: unknown): TaskError {
  const { error } = toStepFailure(thrown);
  if (error.code !== PLAIN_CODE) return error;
  try {
    return { ...error, details: { ...(error.details as object), ...readErrorFields(thrown) } };
  } catch {
    // A getter threw. The message is enough.
    return error;
  }
}

export function recordToError(error: TaskError): unknown {
  const stored =
    error.code === PLAIN_CODE ? (error.details as unknown as StoredError | undefined) : undefined;
  if (stored === undefined || typeof stored !== "object" || stored === null)
    return errorFromBody(error);
  if ("value" in stored) return stored.value;
  if (stored.name === undefined) return errorFromBody(error);
  const ErrorClass = Object.hasOwn(RESTORED_CLASSES, stored.name)
    ? RESTORED_CLASSES[stored.name as keyof typeof RESTORED_CLASSES]
    : Error;
  // The recorded message ends with the messages of the causes. They come back as a single cause, so
  // that the full message stays the same.
  const causes = error.message.startsWith(`${stored.message}: `)
    ? error.message.slice(stored.message.length + 2)
    : "";
  const thrown =
    causes === ""
      ? new ErrorClass(stored.message)
      : new ErrorClass(stored.message, { cause: causes });
  if (thrown.name !== stored.name)
    Object.defineProperty(thrown, "name", {
      value: stored.name,
      configurable: true,
      writable: true,
    });
  return Object.assign(thrown, stored.fields);
}

/**
 * Returns the error that a replay would get, but with the original's stack for the worker's log.
 */
export function rebuildError(record: TaskError, original: unknown): unknown {
  const error = recordToError(structuredClone(record));
  if (error instanceof Error && original instanceof Error && original.stack !== undefined)
    error.stack = original.stack;
  return error;
}

/** Returns a copy with a prefix before its message. The copy keeps the error's class and fields. */
export function prefixError(errorText: string, error: unknown): Error {
  return rewordError(errorText + messageOf(error), error);
}

/** Returns a copy with another message, and with the same class and fields. */
export function rewordError(message: string, error: unknown): Error {
  const copy = new Error(message, { cause: error });
  if (!(error instanceof Error)) return copy;
  const { message: _message, stack: _stack, ...fields } = Object.getOwnPropertyDescriptors(error);
  Object.defineProperties(copy, { ...fields, name: { value: error.name, configurable: true } });
  return Object.setPrototypeOf(copy, Object.getPrototypeOf(error));
}

function readErrorFields(
  thrown: unknown,
): Partial<StoredError> & { readonly [name: string]: Json } {
  if (!(thrown instanceof Error))
    return isJson(thrown) && JSON.stringify(thrown).length <= FIELDS_LENGTH_MAX
      ? { value: thrown }
      : {};
  // Only the messages of the causes are recorded, so a NonRetryableError among them needs this
  // field.
  const fields: Record<string, Json> = isNonRetryable(thrown) ? { isNonRetryable: true } : {};
  let length = 0;
  // The code of a DOMException is inherited, not an own field.
  const fieldSource = thrown instanceof DOMException ? { code: thrown.code } : thrown;
  for (const [name, value] of Object.entries(fieldSource)) {
    if (!isJson(value) || isErrorCode(value)) continue;
    length += name.length + JSON.stringify(value).length;
    if (length > FIELDS_LENGTH_MAX) break;
    fields[name] = value;
  }
  return { name: String(thrown.name), ...(Object.keys(fields).length === 0 ? {} : { fields }) };
}

/**
 * Whether the call has succeeded, and is recorded as an error only because of an unstorable result.
 */
export function wasMade(outcome: EffectOutcome): boolean {
  if (outcome.kind !== "threw") return false;
  const { details } = outcome.error;
  return (
    typeof details === "object" &&
    details !== null &&
    "isDone" in details &&
    details.isDone === true
  );
}
