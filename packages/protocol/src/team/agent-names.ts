/** Names of agents, for the compiler and for editors. */

/**
 * The names of your agents. Declare them once, and the compiler checks every place that names an
 * agent:
 *
 * ```ts
 * declare module "triad" {
 *   interface AgentNames {
 *     reader: true;
 *     writer: true;
 *   }
 * }
 * ```
 */
// biome-ignore lint/suspicious/noEmptyInterface: programs add their names
export interface AgentNames {}

/** Any text, unless the program has declared {@link AgentNames}. */
export type AgentName = [keyof AgentNames] extends [never]
  ? string
  : Extract<keyof AgentNames, string>;

/**
 * The skills that `handoffs` and `calls` may name. You need it only beside {@link AgentNames}:
 *
 * ```ts
 * declare module "triad" {
 *   interface SkillNames {
 *     billing: true;
 *   }
 * }
 * ```
 */
// biome-ignore lint/suspicious/noEmptyInterface: programs add their names
export interface SkillNames {}

/** A skill that the program has declared in {@link SkillNames}. */
export type SkillName = Extract<keyof SkillNames, string>;
