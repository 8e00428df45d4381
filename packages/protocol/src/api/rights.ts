/** The permissions (`rights`) of API keys and of people who have signed in. */

/**
 * What a key of the API allows. `operate` includes all others, so that nobody can lock an operator
 * out.
 */
export const RIGHTS = ["read", "submit", "answer", "operate"] as const;
export type Right = (typeof RIGHTS)[number];
/**
 * All permissions, including `chat`, whose holder acts for one person. In records and responses, the
 * field `can` has only `RIGHTS`, and `chat` is a separate field.
 */
export const ALL_RIGHTS = ["chat", ...RIGHTS] as const;
/**
 * The permissions that a new key can be given. In records and responses, `signal` has a separate
 * field, like `chat`.
 */
export const KEY_RIGHTS = ["signal", ...ALL_RIGHTS] as const;
