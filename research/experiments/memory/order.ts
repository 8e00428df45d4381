/** What `experiment memory` tells its teams, by a task's input and by the environment. */

/** A task's input, as JSON. */
export interface MemoryOrder {
  /**
   * The number of the active agent that the first step hands over to. Each agent then hands over to
   * the next. With `instructions`, this agent takes the first step.
   */
  readonly first: number;
  readonly active: number;
  /** The steps after the first. Without `instructions`, the router chooses the first agent. */
  readonly hops: number;
}

export const COUNT: number = Number(process.env["TRIAD_MEMORY_AGENTS"] ?? 100);
export const WAIT_MS: number = Number(process.env["TRIAD_MEMORY_WAIT_MS"] ?? 1_000);

export const nameOf = (number: number): string => `agent-${number}`;
