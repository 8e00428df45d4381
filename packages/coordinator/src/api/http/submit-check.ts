/**
 * Checks the body of POST /v1/tasks without looking at the cluster. Exported separately, so that a
 * client that submits a whole file can find every bad line before submitting anything, with the
 * same schema as the route.
 */
import { DEFAULTS_VERSIONS, getDefaults, TriadError } from "@triad/protocol";
import { CURRENT_SIZE_LIMITS, getSizeLimits } from "@triad/protocol/internal";
import type { SubmitRequest } from "../requests/api.ts";
import { checkOrderSize } from "../requests/value-limits.ts";
import { badRequest, type Issue } from "./problems.ts";
import { submitFields } from "./shapes/requests.ts";

/** The limits of the newest defaults. The cluster knows whether the team has lower ones. */
export const checkSubmitSize = (body: SubmitRequest): void =>
  checkOrderSize(body, CURRENT_SIZE_LIMITS);

/** Returns the error that the body would cause, or undefined if it is valid. */
export function submitRefusal(body: unknown, allowsLargeValues = true): TriadError | undefined {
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
    checkOrderSize(parsed.data, getSizeLimits({ allowsLargeValues }));
    return undefined;
  } catch (error) {
    if (error instanceof TriadError) return error;
    throw error;
  }
}

/**
 * Whether a team with these `defaults` has the lower size limits. An unknown value comes from a
 * newer release, which has the higher ones.
 */
export function hasLowerLimits(defaults: string | undefined): boolean {
  const known = DEFAULTS_VERSIONS.find((version) => version === defaults);
  return known === defaults && !getDefaults({ defaults: known }).allowsLargeValues;
}

/** The names of the fields that a body may have. */
export const SUBMIT_FIELDS: readonly string[] = Object.keys(submitFields.shape);

/** Omits `requires` if it is empty. */
export function toSubmitRequest({ requires, ...rest }: SubmitRequest): SubmitRequest {
  return requires && Object.keys(requires).length > 0 ? { ...rest, requires } : rest;
}
