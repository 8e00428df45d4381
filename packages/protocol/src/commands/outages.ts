/**
 * What a worker and the coordinators tell each other about an outage of a service. A step whose
 * model, MCP server or file store is unavailable gives up its worker and waits, instead of using up
 * its attempts (coordinator/src/rules/state/tasks/failures/outages.ts).
 *
 * A failure may also be caused by the request itself. To find out, the worker sends the service a
 * probe. If the request fails but the probe succeeds, that is a *strike* against the request.
 */
import { z } from "zod";
import { TriadError } from "../errors.ts";
import {
  OUTAGE_REASON_LENGTH_MAX,
  OUTAGE_WAIT_MS_MAX,
  SERVICE_LENGTH_MAX,
  SERVICES_MAX,
} from "../limits.ts";
import { list, optional, type Shape, text, whole } from "../wire/schema-parts.ts";

/** A model's name, the origin of an MCP server, or "file store". */
export const serviceSchema = text(SERVICE_LENGTH_MAX);

/**
 * After this many strikes in a row, the request is blamed instead of the service. Whatever share of
 * all requests fails at random, such a run has a chance of at most 1 in 65,536.
 */
export const STRIKES_TO_BLAME = 8;

const suspicion = z.object({
  service: serviceSchema,
  strikes: whole,
  /** Whether the last strike was an overload error. */
  isOverload: z.boolean(),
  paidUsd: z.number().min(0),
});
/** The strikes against a request since the last probe that failed, and what its tries have cost. */
export interface Suspicion extends Shape<typeof suspicion> {}

export const outageSchema = z.object({
  kind: z.enum(["model", "mcp", "files"]),
  /** The step can continue as soon as any one of these services is available again. */
  services: list(serviceSchema, SERVICES_MAX, 1),
  /** Those of the `services` whose failure proves that their address is right. */
  reached: optional(list(serviceSchema, SERVICES_MAX)),
  reason: text(OUTAGE_REASON_LENGTH_MAX),
  /** The longest total time that the agent waits. */
  waitMs: whole.max(OUTAGE_WAIT_MS_MAX),
  /** The backoff that the service has asked for. */
  retryAfterMs: optional(whole),
  /**
   * This model's stream broke after its first text, so the next start begins with another model.
   */
  brokenModel: optional(serviceSchema),
  suspicions: optional(list(suspicion, SERVICES_MAX)),
  /** The service has rejected the API key, the credit or the model, so an operator must act. */
  needsOperator: optional(z.literal(true)),
  /** Only a customer's own API key is at its limit. Feature levels before 8 ignore this field. */
  isCustomersFault: optional(z.literal(true)),
  /** The step's code has chosen a model with a customer's API key. From feature level 11. */
  usesCustomersKey: optional(z.literal(true)),
});
/** The outage for which a step gives up its worker. */
export interface Outage extends Shape<typeof outageSchema> {}

const endedWait = z.object({ service: serviceSchema, why: z.enum(["declined", "expired"]) });
/**
 * A service for which the step no longer waits. `declined`: the service has never been reached, or
 * another agent can take the step. `expired`: the agent's `waitMs` is used up.
 */
export interface EndedWait extends Shape<typeof endedWait> {}

/** What a dispatch says about the step's earlier waits. */
export const pastWaitsSchema = z.object({
  /** This start is a probe that tests whether a service is available again. */
  isProbe: z.boolean(),
  brokenModel: optional(serviceSchema),
  suspicions: optional(list(suspicion, SERVICES_MAX)),
  ended: list(endedWait, SERVICES_MAX),
});

/** Whether a coordinator has reported that its file store is temporarily unavailable. */
export function isStoreOutage(error: unknown): error is TriadError {
  return error instanceof TriadError && Object(error.details).isOutage === true;
}
