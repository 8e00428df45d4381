/** The router's input for one step: the required skills, and the context of the conversation. */
import type { Requirements } from "@triad/protocol";

export interface RoutingRequest {
  readonly requires: Requirements | undefined;
  /** Whether the request has a text with an embedding. Otherwise affinities have no meaning. */
  readonly hasText: boolean;
  /** The agent of the conversation's last step. */
  readonly incumbent: string | undefined;
  /** Replaces the bonus in the settings. In units of cosine. */
  readonly incumbentBonus?: number | undefined;
  /** Agents that must not be chosen, such as the one that hands off. */
  readonly exclude?: readonly string[];
  /**
   * A random number in [0, 1). If it is below `exploreShare`, another agent is tried. Absent: never.
   */
  readonly explore?: number;
  /** The hash of the task's user or tenant. */
  readonly customer?: number;
}
