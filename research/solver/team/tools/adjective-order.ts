/**
 * Chooses the sentence with the usual order of adjectives: opinion, size, age, shape, colour,
 * origin, material, purpose. Unknown words are skipped. If no choice or several fit, there is no
 * answer.
 */
import { splitOptions } from "../questions/options.ts";

const words = (list: string): ReadonlySet<string> => new Set(list.split(" "));

const RANKS: readonly ReadonlySet<string>[] = [
  words(
    "awful beautiful lovely nice good great terrible horrible wonderful silly ridiculous repulsive obnoxious mysterious lovable ugly pretty strange odd funny cheap expensive delicious boring interesting nasty pleasant delightful charming dreadful fantastic fine bad annoying elegant adorable amazing useful useless",
  ),
  words(
    "big small large little tiny huge enormous massive giant gigantic midsize medium medium-size normal-size tall short long wide thin great-big colossal minuscule",
  ),
  words(
    "old new ancient young brand-new old-fashioned archaic modern antique elderly recent aged vintage contemporary",
  ),
  words(
    "round square circular rectangular triangular spherical oval flat pyramidal prismlike cubical conical cylindrical pentagonal hexagonal octagonal spiral curved straight",
  ),
  words(
    "red orange yellow green blue purple pink brown black white grey gray tan crimson violet indigo cyan magenta aqua teal turquoise maroon beige ivory scarlet navy silver gold golden",
  ),
  // Origins are recognised by their capital letter, in ranksOf.
  new Set(),
  words(
    "wood wooden plastic metal steel iron glass fiberglass leather rubber cardboard paper silk cotton wool woollen velvet concrete stone copper brass gold silver ivory tin aluminum marble clay cloth denim nylon",
  ),
  new Set(),
];
const ORIGIN = 5;
const PURPOSE = 7;

/** The ranks of a word, ascending. "gold" is both a colour and a material. */
function ranksOf(word: string): readonly number[] {
  const known = RANKS.flatMap((rank, i) => (rank.has(word.toLowerCase()) ? [i] : []));
  if (known.length > 0) return known;
  if (/^[A-Z]/.test(word)) return [ORIGIN];
  return word.endsWith("ing") ? [PURPOSE] : [];
}

/**
 * Whether the words can have ranks that never decrease. Each word takes the smallest possible rank,
 * which leaves the most room for the next ones.
 */
function isOrdered(phrase: readonly string[]): boolean {
  let reached = 0;
  for (const word of phrase) {
    const ranks = ranksOf(word);
    const next = ranks.find((rank) => rank >= reached);
    if (next === undefined && ranks.length > 0) return false;
    reached = next ?? reached;
  }
  return true;
}

export function orderedAdjectives(text: string): string | undefined {
  // The last word is the noun.
  const ordered = splitOptions(text).options.filter((option) =>
    isOrdered(option.text.split(/\s+/).slice(0, -1)),
  );
  return ordered.length === 1 ? ordered[0]?.answer : undefined;
}
