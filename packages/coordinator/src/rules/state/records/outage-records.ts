/**
 * Record types for outages. If a service, such as a model or an MCP server, is unavailable, a step
 * waits and retries instead of failing. It waits only for a service that has answered before, so
 * that a mistyped address still fails. From feature level 5 on.
 */
import type { Outage } from "@triad/protocol";

/** The services that have ever answered, oldest first. */
export interface ServicesRecord {
  readonly reached: readonly string[];
}

/**
 * A step's wait for a service. It lasts over many retries, until a call of the step has a result.
 */
export interface OutageWait
  extends Pick<
    Outage,
    "kind" | "services" | "reason" | "brokenModel" | "suspicions" | "needsOperator"
  > {
  readonly since: number;
  /** When the step makes its last try before it gives up. */
  readonly until: number;
  /** How often the step has found the service unavailable. */
  readonly tries: number;
}
