/** Ranks the agents for a text again, by the vectors of the team's embedding model. */
import { type Defaults, type DispatchBody, limits, quantiseScaled } from "@triad/protocol";
import {
  confidenceOf,
  type Described,
  findSharedJobs,
  Matcher,
  type Purposes,
  purposesOf,
  type SharedJobs,
  scaleToUnit,
} from "@triad/protocol/meaning";
import type { VectorPorts } from "./vector-types.ts";

export type Choice = NonNullable<DispatchBody["choice"]>;

/** The built-in affinity keeps this share, because the two make different mistakes. */
const BUILT_IN_SHARE = 0.3;
/** The best built-in affinity, from a text that these vectors can't read to one that they know. */
const RECOGNISED = [0.3, 0.8] as const;
const KEPT = 8;
const NEAREST = limits.COMPARED_AGENTS_MAX - KEPT;

export class ModelRanking {
  readonly texts: readonly string[];
  private readonly jobs: SharedJobs;
  private readonly purposes: Purposes;
  private readonly names: readonly string[];
  private readonly defaults: Defaults;
  private matcher: Matcher | undefined;

  constructor(agents: readonly Described[], defaults: Defaults) {
    this.jobs = findSharedJobs(defaults.drawsAmongAgents ? agents : []);
    this.purposes = purposesOf(agents, this.jobs);
    this.names = [...this.purposes.keys()];
    this.texts = Matcher.textsFor(this.purposes);
    this.defaults = defaults;
  }

  /** @param builtIn the coordinator's ranking, which stands if the model fails or is late */
  async rank(text: string, builtIn: Choice, ports: VectorPorts): Promise<Choice> {
    const ranked = await ports.byVectors(text, this.texts, async (vector, vectorOf, model) => {
      this.matcher ??= new Matcher(this.purposes, vector.length, vectorOf);
      const { matcher } = this;
      const named = builtIn.candidates.map(({ agent }) => agent);
      const nearest = matcher.nearest(vector, this.names, NEAREST);
      const agents = [...new Set([...named, ...nearest])];
      const near = await ports.findLessons({
        model,
        vector: quantiseScaled(matcher.own(vector)).vector,
        agents: agents.slice(0, limits.COMPARED_AGENTS_MAX),
      });
      const lessons = new Map(near?.map((own) => [own.agent, own]));
      const unembedded = near?.reduce((sum, own) => sum + own.unembedded, 0) ?? builtIn.lessons;
      const share = computeBuiltInShare(builtIn, unembedded, matcher.counts.declared);
      const all = mixRankings(builtIn, share, agents, matcher.affinities(vector, agents, lessons));
      return {
        lessons: builtIn.lessons,
        confidence: this.assessBest(matcher, all, builtIn.lessons * share ** 2),
        candidates: all.filter(({ isIncumbent }, i) => i < KEPT || isIncumbent),
      };
    });
    return ranked ?? builtIn;
  }

  private assessBest(matcher: Matcher, ranked: Choice["candidates"], lessons: number): number {
    const [best] = ranked;
    if (best === undefined) return 0;
    const affinities = new Map(ranked.map(({ agent, affinity }) => [agent, affinity]));
    return this.defaults.routesByProbability
      ? matcher.estimateProbability(best.agent, affinities, this.jobs)
      : confidenceOf([...affinities.values()], matcher.counts.declared + lessons);
  }
}

/**
 * Lessons from before this model exist only as built-in vectors. The more there are, the more those
 * vectors count, but only for a text that they recognise.
 */
function computeBuiltInShare(
  { candidates, lessons }: Choice,
  unembedded: number,
  declared: number,
): number {
  const best = Math.max(0, ...candidates.map(({ affinity }) => affinity));
  const unknownToModel = scaleToUnit(unembedded, 0, Math.max(1, declared + lessons));
  const gain = unknownToModel ** 2 * scaleToUnit(best, ...RECOGNISED);
  return BUILT_IN_SHARE + (1 - BUILT_IN_SHARE) * gain;
}

/** Best first. @param byModel one affinity for each of the agents */
function mixRankings(
  { candidates, extraBonus = 0 }: Choice,
  share: number,
  agents: readonly string[],
  byModel: readonly number[],
): Choice["candidates"] {
  // The coordinator names only its best. The others are no better than the last of those.
  const last = candidates.findLast(({ isIncumbent }) => !isIncumbent);
  const mixed = agents.map((agent, i) => {
    const builtIn = candidates.find((candidate) => candidate.agent === agent) ?? last;
    const { affinity = 0, bonus = 0, isIncumbent = false } = builtIn ?? {};
    return {
      agent,
      affinity: share * affinity + (1 - share) * byModel[i]!,
      bonus: bonus + (isIncumbent ? extraBonus : 0),
      isIncumbent,
    };
  });
  return mixed.sort((a, b) => b.affinity + b.bonus - a.affinity - a.bonus);
}
