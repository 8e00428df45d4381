/** Says who answered a question. Pure. */
import { answererOf, type EffectView } from "@triad/protocol/words";

/** In a cluster without a token, anybody can send any name with an answer. */
export function answererWords(
  effect: Pick<EffectView, "answeredBy" | "sentBy">,
): string | undefined {
  const { answeredBy, sentBy } = effect;
  return answeredBy !== undefined && sentBy === "unchecked"
    ? `${answeredBy} (not signed in)`
    : answererOf(effect);
}
