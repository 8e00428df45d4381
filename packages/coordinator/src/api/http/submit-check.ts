/**
 * Checks the body of POST /v1/tasks without looking at the cluster. Exported separately, so that a
 * client that submits a whole file can find every bad line before submitting anything, with the
 * same schema as the route.
 */
import { TriadError } from "@triad/protocol";
import type { SubmitRequest } from "../requests/api.ts";
import { checkOrderSize } from "../requests/value-limits.ts";
import { badRequest, type Issue } from "./problems.ts";
import { submitFields } from "./shapes/requests.ts";

export { parseStartAt, START_FORMS } from "../requests/start-time.ts";

/** Returns the error that the body would cause, or undefined if it is valid. */
export function submitRefusal(body: unknown): TriadError | undefined {
  // The schema silently drops `__proto__`, but the route's JSON parser rejects it, so this does
  // too.
  if (Object.hasOwn((body as Partial<SubmitRequest> | null)?.facts ?? {}, "__proto__")) {
    return badRequest("body", [
      { path: ["facts"], code: "custom", message: '"__proto__" is not a valid fact name' },
    ]);
  }
  const parsed = submitFields.safeParse(body);
  if (!parsed.success)
    return badRequest("body", parsed.error.issues as readonly Issue[], submitFields);
  try {
    checkOrderSize(parsed.data);
    return undefined;
  } catch (error) {
    if (error instanceof TriadError) return error;
    throw error;
  }
}

/** The names of the fields that a body may have. */
export const SUBMIT_FIELDS: readonly string[] = Object.keys(submitFields.shape);

/** Omits `requires` if it is empty. */
export function toSubmitRequest({ requires, ...rest }: SubmitRequest): SubmitRequest {
  return requires && Object.keys(requires).length > 0 ? { ...rest, requires } : rest;
}
