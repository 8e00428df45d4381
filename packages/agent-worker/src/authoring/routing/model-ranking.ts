/** Ranks the agents for a text again, by the vectors of the team's embedding model. */
import type { DispatchBody } from "@triad/protocol";
import {
  confidenceOf,
  type Described,
  Matcher,
  type Purposes,
  purposesOf,
} from "@triad/protocol/meaning";
import type { ByVectors } from "./vector-types.ts";

export type Choice = NonNullable<DispatchBody["choice"]>;

/**
 * The built-in affinity keeps this share, because the two make different mistakes. Its share grows
 * with the lessons, which only it knows.
 */
const BUILT_IN_SHARE = 0.3;
const NEAREST = 16;
const KEPT = 8;

export class ModelRanking {
  readonly texts: readonly string[];
  private readonly purposes: Purposes;
  private readonly names: readonly string[];
  private matcher: Matcher | undefined;

  constructor(agents: readonly Described[]) {
    this.purposes = purposesOf(agents);
    this.names = [...this.purposes.keys()];
    this.texts = Matcher.textsFor(this.purposes);
  }

  /** @param builtIn the coordinator's ranking, which stands if the model fails or is late */
  async of(text: string, builtIn: Choice, byVectors: ByVectors): Promise<Choice> {
    const ranked = await byVectors(text, this.texts, (vector, vectorOf) => {
      this.matcher ??= new Matcher(this.purposes, vector.length, vectorOf);
      return this.ranked(vector, this.matcher, builtIn);
    });
    return ranked ?? builtIn;
  }

  private ranked(vector: Float32Array, matcher: Matcher, { candidates, lessons }: Choice): Choice {
    const known = new Map(candidates.map((candidate) => [candidate.agent, candidate]));
    const names = [...new Set([...known.keys(), ...matcher.nearest(vector, this.names, NEAREST)])];
    const { declared } = matcher.counts;
    const share =
      BUILT_IN_SHARE + (1 - BUILT_IN_SHARE) * (lessons / Math.max(1, declared + lessons)) ** 2;
    // The coordinator names only its best. The others are no better than the last of those.
    const last = candidates.findLast(({ isIncumbent }) => !isIncumbent) ?? {
      affinity: 0,
      bonus: 0,
      isIncumbent: false,
    };
    const all = matcher.affinities(vector, names).map((affinity, i) => {
      const before = known.get(names[i]!) ?? last;
      return {
        ...before,
        agent: names[i]!,
        affinity: share * before.affinity + (1 - share) * affinity,
      };
    });
    return {
      lessons,
      confidence: confidenceOf(
        all.map(({ affinity }) => affinity),
        declared + lessons * share ** 2,
      ),
      candidates: all
        .sort((a, b) => b.affinity + b.bonus - a.affinity - a.bonus)
        .filter(({ isIncumbent }, i) => i < KEPT || isIncumbent),
    };
  }
}
