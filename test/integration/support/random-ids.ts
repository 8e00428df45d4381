/**
 * Removes the random part of the ids of tasks and conversations, which may spell any word by
 * chance.
 */
export const withoutRandomIds = (text: string): string =>
  text.replaceAll(/([tc]-)[0-9a-z]{26}/g, "$1");
