/**
 * Enumerations. Types, checks, command-line options and the API's description are derived from
 * these lists.
 */

/** Why the router chose an agent. */
export const ROUTE_REASONS = [
  "best",
  "nearTie",
  "incumbent",
  "only",
  "named",
  "explore",
  "ensemble",
  "retry",
  "lost",
  "deferred",
  "fallback",
] as const;
export type RouteReason = (typeof ROUTE_REASONS)[number];

/**
 * What to do with unfinished tasks of a conversation when a new one is submitted. `queue`: wait for
 * them. `interrupt`: cancel them. `reject`: refuse the new one. `steer`: take over after the
 * model's current round.
 */
export const WHEN_BUSY = ["queue", "interrupt", "reject", "steer"] as const;
/** What a new task does in a busy conversation: `queue`, `interrupt`, `steer` or `reject`. */
export type WhenBusy = (typeof WHEN_BUSY)[number];

/** `round` is a round of a model's tool loop. */
export const TRANSCRIPT_EVENT_TYPES = ["observed", "opened", "step", "ended", "round"] as const;

/** What a guardrail has refused: the user's message, or the agent's answer. */
export const REFUSALS = ["input", "output"] as const;
/** What a guardrail has refused: the user's message (`input`), or the answer (`output`). */
export type Refusal = (typeof REFUSALS)[number];

/** How agents are weighted in the negotiation of a team. */
export const NEGOTIATION_WEIGHTS = ["uniform", "trust"] as const;

/**
 * What to do with a step size above the proven bound. `unsafe` uses it as it is. This is for
 * experiments, and other clusters refuse it.
 */
export const STEP_POLICIES = ["reject", "clamp", "unsafe"] as const;
