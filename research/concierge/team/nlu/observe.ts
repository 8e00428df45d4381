/**
 * Records the places that the system's last answer named, as facts ("hotel.offered"). A later
 * domain may be asked for "a taxi from the hotel" when that answer is no longer in view. Pure.
 */
import { type Facts, knownFact } from "./frame.ts";
import { findMentions, type Ontology } from "./ontology.ts";
import { normaliseText } from "./text.ts";

const PLACES = ["hotel", "restaurant", "attraction"] as const;

/**
 * The place of each domain that an answer names. Of several, it is the first one, unless the domain
 * already had a place.
 */
export function observeUtterance(
  ontology: Ontology,
  text: string | undefined,
  known: Facts,
): Readonly<Record<string, string>> {
  if (text === undefined) return {};
  const mentions = findMentions(ontology, normaliseText(text), text);
  const facts: Record<string, string> = {};
  for (const domain of PLACES) {
    const named = new Set(
      mentions.filter((mention) => mention.kind === domain).map((mention) => mention.name),
    );
    const [first] = named;
    if (first === undefined) continue;
    const settled = knownFact(known, `${domain}.offered`) ?? knownFact(known, `${domain}.name`);
    if (named.size === 1 || settled === undefined) facts[`${domain}.offered`] = first;
  }
  return facts;
}
