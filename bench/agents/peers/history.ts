/**
 * Keeps a peer's conversation within the model's window. The cuts are rare and large, which is the
 * best case for a prompt cache.
 */

/** Triad's prompts have about this length before a summary, and an eighth of it afterwards. */
const CHARACTERS_MAX = 180_000;

const lengths = new WeakMap<object, number>();

function lengthOf(message: { readonly content: unknown }): number {
  const length = lengths.get(message) ?? JSON.stringify(message.content).length;
  lengths.set(message, length);
  return length;
}

/**
 * Returns undefined if the messages fit. Otherwise it returns the first message, and the newest
 * rounds that fill at most an eighth of the limit.
 * @param beginsRound whether this is a message of the model
 */
export function shortened<M extends { readonly content: unknown }>(
  messages: readonly M[],
  beginsRound: (message: M) => boolean,
): M[] | undefined {
  let length = 0;
  let from = messages.findLastIndex(beginsRound);
  for (const [at, message] of [...messages.entries()].reverse()) {
    length += lengthOf(message);
    if (length <= CHARACTERS_MAX / 8 && beginsRound(message)) from = at;
  }
  return length <= CHARACTERS_MAX ? undefined : messages.filter((_, at) => at === 0 || at >= from);
}
