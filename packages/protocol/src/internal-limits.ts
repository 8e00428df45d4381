/**
 * Limits that only Triad's own packages use, with their reasons. Unlike those of limits.ts, they are
 * no public names, and may change in any release. Times are in milliseconds.
 */

/** The attempts of a call during an outage, and its first backoff. The backoffs add up to 62 s. */
export const OUTAGE_ATTEMPTS = 9;
export const OUTAGE_BACKOFF_MS = 250;
/**
 * How long a coordinator waits for a leader that is busy but still commits entries, before it answers
 * 503. Clients wait 10 s for an answer.
 */
export const BUSY_LEADER_MS = 8_000;
/**
 * If a new task has waited this long for the leader to accept it, further tasks are rejected. The
 * time is long enough for a burst and for an election.
 */
export const NEW_TASK_WAIT_MS_MAX = 5_000;
/** A temporary chat is deleted this long after its last answer, unless it waits for the user. */
export const TEMPORARY_CHAT_MS: number = 10 * 60_000;

/** How many of the open questions that its sender has seen a chat message names. */
export const SEEN_QUESTIONS_MAX = 16;
