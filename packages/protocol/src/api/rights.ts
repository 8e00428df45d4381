/** The rights of keys and of people who have signed in. */

/**
 * What a key of the API allows. `operate` includes all others, so that nobody can lock an operator
 * out.
 */
export const RIGHTS = ["read", "submit", "answer", "operate"] as const;
export type Right = (typeof RIGHTS)[number];
/**
 * With `chat`, whose holder acts for one person. From feature level 4. Released programs expect
 * only the rights above in `can`, so records and answers have a field `chat`.
 */
export const ALL_RIGHTS = ["chat", ...RIGHTS] as const;
/**
 * What a new key can be given. `signal` exists from feature level 5, and has a field of its own
 * like `chat`.
 */
export const KEY_RIGHTS = ["signal", ...ALL_RIGHTS] as const;
