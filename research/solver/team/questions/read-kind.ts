/**
 * Derives the kind of a question from its text: the kind with the nearest examples, by shared words
 * and word pairs. A word counts more if fewer kinds use it. Pure, so the runner and the agents get
 * the same result.
 */
import { KIND_EXAMPLES } from "./examples.ts";
import { KINDS, type Kind } from "./kinds.ts";

/**
 * All numbers count as the same word. Punctuation counts too, because brackets and sums occur in
 * few kinds.
 */
function featuresOf(text: string): Map<string, number> {
  const words = text.toLowerCase().match(/\d+(?:[.,]\d+)*|[a-z']+|[^\sa-z\d]/g) ?? [];
  const plain = words.map((word) => (/^\d/.test(word) ? "#" : word));
  const counts = new Map<string, number>();
  for (const [i, word] of plain.entries()) {
    for (const feature of i === 0 ? [word] : [word, `${plain[i - 1]} ${word}`])
      counts.set(feature, (counts.get(feature) ?? 0) + 1);
  }
  // A word that occurs ten times says little more than one that occurs twice.
  for (const [feature, count] of counts) counts.set(feature, Math.log1p(count));
  return counts;
}

interface Share {
  readonly kind: Kind;
  /** The feature's weight in the kind's prototype, which has unit length. */
  readonly weight: number;
}

/**
 * For each feature, the kinds that use it with their weights. Each kind has one prototype, made of
 * all its examples.
 */
function makeReader(): ReadonlyMap<
  string,
  { readonly rarity: number; readonly shares: readonly Share[] }
> {
  const counted = KINDS.map((kind) => ({
    kind,
    features: featuresOf(KIND_EXAMPLES[kind].join("\n")),
  }));
  const kindsWith = Map.groupBy(
    counted.flatMap(({ kind, features }) =>
      [...features.keys()].map((feature) => ({ kind, feature })),
    ),
    ({ feature }) => feature,
  );
  const rarityOf = (feature: string): number =>
    Math.log((KINDS.length + 1) / (kindsWith.get(feature)?.length ?? 1));
  const prototypes = new Map(
    counted.map(({ kind, features }) => {
      const weights = new Map(
        [...features].map(([feature, count]) => [feature, count * rarityOf(feature)]),
      );
      return [kind, { weights, norm: Math.hypot(...weights.values()) }];
    }),
  );
  const entries = [...kindsWith].map(([feature, uses]) => {
    const shares = uses.map(({ kind }): Share => {
      const { weights, norm } = prototypes.get(kind) ?? {
        weights: new Map<string, number>(),
        norm: 1,
      };
      return { kind, weight: (weights.get(feature) ?? 0) / norm };
    });
    return [feature, { rarity: rarityOf(feature), shares }] as const;
  });
  return new Map(entries);
}

const reader: ReturnType<typeof makeReader> = makeReader();

/** The nearest kind; undefined if the text shares nothing with any example. */
export function readKind(text: string): Kind | undefined {
  const nearness = new Map<Kind, number>();
  for (const [feature, count] of featuresOf(text)) {
    const known = reader.get(feature);
    for (const { kind, weight } of known?.shares ?? []) {
      nearness.set(kind, (nearness.get(kind) ?? 0) + count * (known?.rarity ?? 0) * weight);
    }
  }
  let best: Kind | undefined;
  for (const kind of KINDS)
    if ((nearness.get(kind) ?? 0) > (best === undefined ? 0 : (nearness.get(best) ?? 0)))
      best = kind;
  return best;
}
