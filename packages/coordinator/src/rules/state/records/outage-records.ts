/** What the state knows about the services that steps call. From level 5 on. */
import type { Outage } from "@triad/protocol";

/** The services that have ever answered, oldest first. */
export interface ServicesRecord {
  readonly reached: readonly string[];
}

/**
 * A step's wait for a service. It lasts over many starts, until a call of the step has a result.
 */
export interface OutageWait
  extends Pick<
    Outage,
    "kind" | "services" | "reason" | "brokenModel" | "suspicions" | "needsOperator"
  > {
  readonly since: number;
  /** The log time of the last try. */
  readonly until: number;
  /** The starts that have found the service away. */
  readonly tries: number;
}
