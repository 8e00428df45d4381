/**
 * Enumerations. Types, checks, command-line options and the API's description are derived from
 * these lists.
 */

/**
 * The aggregations of the first release, for programs that use this list. aggregations.ts has all.
 */
export const AGGREGATES = ["first", "majority", "weighted", "merge", "judge"] as const;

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
] as const;
/**
 * All reasons, including those of teams that have `routing`. They are a separate list, because
 * earlier releases export `ROUTE_REASONS`, whose length is part of its type.
 */
export const ALL_ROUTE_REASONS = [...ROUTE_REASONS, "deferred", "fallback"] as const;
export type RouteReason = (typeof ALL_ROUTE_REASONS)[number];

/** The list that earlier releases export. Its length is part of its type, so it can't grow. */
export const WHEN_BUSY = ["queue", "interrupt", "reject"] as const;
/**
 * What to do with unfinished tasks of a conversation when a new one is submitted. `queue`: wait for
 * them. `interrupt`: cancel them. `reject`: refuse the new one. `steer`: take over after the
 * model's current round.
 */
export const ALL_WHEN_BUSY = [...WHEN_BUSY, "steer"] as const;
/** What a new task does in a busy conversation: `queue`, `interrupt`, `steer` or `reject`. */
export type WhenBusy = (typeof ALL_WHEN_BUSY)[number];

export const TRANSCRIPT_EVENT_TYPES = ["observed", "opened", "step", "ended"] as const;
/**
 * All types, including `round` for a round of a model's tool loop. They are a separate list,
 * because earlier releases export the list above, whose length is part of its type.
 */
export const ALL_EVENT_TYPES = [...TRANSCRIPT_EVENT_TYPES, "round"] as const;
export type TranscriptEventType = (typeof ALL_EVENT_TYPES)[number];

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
