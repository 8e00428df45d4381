/**
 * Builds the parts of keys under which a user's records are stored. Names come from outside, so
 * they are escaped: the user "a/b" of the tenant (`space`) "acme" becomes "a%2Fb acme".
 */

/** A user's name as a part of a key. */
export const toNameKey = (user: string): string => encodeURIComponent(user.toWellFormed());

/**
 * A person is a user's name within a tenant. Returns both as a part of a key. The name comes first,
 * so that the same name can be listed across all tenants.
 */
export const toPersonKey = (space: string, user: string): string => `${toNameKey(user)} ${space}`;
