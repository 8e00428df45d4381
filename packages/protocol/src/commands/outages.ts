/** What a step and its cluster tell each other about a service that is away. */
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
 * A request is at fault after so many failures in a row, each with an answered control. Whatever
 * share of all requests fails at random, such a run has a chance of at most 1 in 65,536.
 */
export const STRIKES_TO_BLAME = 8;

const suspicion = z.object({
  service: serviceSchema,
  strikes: whole,
  /** Of the last strike. */
  isOverload: z.boolean(),
  paidUsd: z.number().min(0),
});
/** The failures of a request since its last failed control, and their cost. */
export interface Suspicion extends Shape<typeof suspicion> {}

export const outageSchema = z.object({
  kind: z.enum(["model", "mcp", "files"]),
  /** The step can go on when any of them is back. */
  services: list(serviceSchema, SERVICES_MAX, 1),
  /** Those of them whose failure proves that their address is right. */
  reached: optional(list(serviceSchema, SERVICES_MAX)),
  reason: text(OUTAGE_REASON_LENGTH_MAX),
  /** How long the agent waits in all. */
  waitMs: whole.max(OUTAGE_WAIT_MS_MAX),
  /** The pause that the service has asked for. */
  retryAfterMs: optional(whole),
  /** The stream of this model broke after its first text. The next start begins with another. */
  brokenModel: optional(serviceSchema),
  suspicions: optional(list(suspicion, SERVICES_MAX)),
  /** The service refuses the key, the credit or the model. */
  needsOperator: optional(z.literal(true)),
  /** Only a customer's own key is at its limit. Levels before 8 ignore this. */
  isCustomersFault: optional(z.literal(true)),
});
/** Why a step gives its worker back. */
export interface Outage extends Shape<typeof outageSchema> {}

const endedWait = z.object({ service: serviceSchema, why: z.enum(["declined", "expired"]) });
/**
 * A service for which the step does not wait any more. `declined`: it has never been reached, or
 * another agent can take the step. `expired`: the agent's time for waiting is over.
 */
export interface EndedWait extends Shape<typeof endedWait> {}

/** What a dispatch says about the step's earlier waits. */
export const pastWaitsSchema = z.object({
  /** This start tries whether a service is back. */
  isProbe: z.boolean(),
  brokenModel: optional(serviceSchema),
  suspicions: optional(list(suspicion, SERVICES_MAX)),
  ended: list(endedWait, SERVICES_MAX),
});

/** Whether a coordinator has said that its file store is away, and may come back. */
export function isStoreOutage(error: unknown): error is TriadError {
  return error instanceof TriadError && Object(error.details).isOutage === true;
}
