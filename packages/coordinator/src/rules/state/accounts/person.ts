/** A user's name as a part of a key. */
export const nameKey = (user: string): string => encodeURIComponent(user.toWellFormed());

/**
 * A person is a name within a space. This is both as a part of a key. The name comes first, so that
 * all spaces with it can be listed.
 */
export const personOf = (space: string, user: string): string => `${nameKey(user)} ${space}`;
