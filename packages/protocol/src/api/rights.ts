/** The rights of keys and of people who have signed in. */

/**
 * What a key of the API allows. `operate` includes all others, so that nobody can lock an operator
 * out.
 */
export const RIGHTS = ["read", "submit", "answer", "operate"] as const;
export type Right = (typeof RIGHTS)[number];
/**
 * All permissions, including `chat`, whose holder acts for one person. Released programs expect
 * only the rights above in `can`, so records and answers have a field `chat`.
 */
export const ALL_RIGHTS = ["chat", ...RIGHTS] as const;
/**
 * What a new key can be given. In records and answers, `signal` has a field of its own, like
 * `chat`.
 */
export const KEY_RIGHTS = ["signal", ...ALL_RIGHTS] as const;
