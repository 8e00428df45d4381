/**
 * Ranks the agents for a message with the team's embedding model. The coordinator has already
 * ranked them with its built-in word vectors, and the result is a weighted mean of both rankings.
 *
 * *Affinity* is how well the message fits an agent. *Purposes* are the texts that say what an agent
 * is for. *Routing feedback* (`lessons`) consists of past messages that were right or wrong for an
 * agent. The *incumbent* is the agent that answered last in the conversation.
 */
import { type DispatchBody, limits, quantiseScaled } from "@triad/protocol";
import {
  type Described,
  describeJobs,
  Matcher,
  scaleToUnit,
  type TeamJobs,
} from "@triad/protocol/meaning";
import type { EmbeddedMessage, VectorPorts } from "./vector-types.ts";

/** The best agents for a message, in order, and how sure the first is. */
export type Choice = NonNullable<DispatchBody["choice"]>;

/**
 * The built-in affinity keeps this share, because the two kinds of vectors make different mistakes.
 */
const BUILT_IN_SHARE = 0.3;
/**
 * The range of the best built-in affinity: from a text that the built-in vectors can't read, to one
 * that they know well.
 */
const RECOGNISED = [0.3, 0.8] as const;
/** A ranking has at most this many agents, plus the incumbent. */
const RANKED_MAX = 8;
/** The model adds so many agents to those of the coordinator's ranking. */
const NEAREST_MAX = limits.COMPARED_AGENTS_MAX - RANKED_MAX;

export class ModelRanking {
  /** The texts of the team that the model must embed. */
  readonly texts: readonly string[];
  private readonly jobs: TeamJobs;
  private readonly names: readonly string[];
  private matcher: Matcher | undefined;

  constructor(agents: readonly Described[]) {
    this.jobs = describeJobs(agents);
    this.names = [...this.jobs.purposes.keys()];
    this.texts = Matcher.textsFor(this.jobs.purposes);
  }

  /** @param builtIn the coordinator's ranking, which stands if the model fails or is late */
  async rank(text: string, builtIn: Choice, ports: VectorPorts): Promise<Choice> {
    const ranked = await ports.byVectors(text, this.texts, (vector, vectorOf, model) => {
      this.matcher ??= new Matcher(this.jobs.purposes, vector.length, vectorOf, this.jobs.spares);
      return this.rankEmbedded(this.matcher, { vector, model }, builtIn, ports);
    });
    return ranked ?? builtIn;
  }

  private async rankEmbedded(
    matcher: Matcher,
    { vector, model }: EmbeddedMessage,
    builtIn: Choice,
    ports: VectorPorts,
  ): Promise<Choice> {
    // 1. The candidates are the best agents by either kind of vector.
    const builtInAgents = builtIn.candidates.map(({ agent }) => agent);
    const nearestAgents = matcher.nearest(vector, this.names, NEAREST_MAX);
    const agents = [...new Set([...builtInAgents, ...nearestAgents])];

    // 2. The cluster stores the routing feedback, and sends the part that is near the message.
    const nearLessons = await ports.findLessons({
      model,
      vector: quantiseScaled(matcher.own(vector)).vector,
      agents: agents.slice(0, limits.COMPARED_AGENTS_MAX),
    });
    const feedbackByAgent = new Map(nearLessons?.map((lessons) => [lessons.agent, lessons]));
    const modelAffinities = matcher.affinities(vector, agents, feedbackByAgent);

    // 3. Both affinities are mixed.
    const unembeddedFeedback =
      nearLessons?.reduce((sum, { unembedded }) => sum + unembedded, 0) ?? builtIn.lessons;
    const builtInShare = computeBuiltInShare(builtIn, unembeddedFeedback, matcher.counts.declared);
    const mixed = mixRankings(builtIn, builtInShare, agents, modelAffinities);
    return {
      lessons: builtIn.lessons,
      confidence: this.computeConfidence(matcher, mixed),
      candidates: mixed.filter(({ isIncumbent }, rank) => rank < RANKED_MAX || isIncumbent),
    };
  }

  private computeConfidence(matcher: Matcher, ranked: Choice["candidates"]): number {
    const [best] = ranked;
    if (best === undefined) return 0;
    const affinities = new Map(ranked.map(({ agent, affinity }) => [agent, affinity]));
    return matcher.estimateProbability(best.agent, affinities, this.jobs.shared);
  }
}

/**
 * Routing feedback from before the team had this model exists only as built-in vectors. The more of
 * it there is, the more those vectors count, but only for a text that they recognise.
 */
function computeBuiltInShare(
  { candidates, lessons }: Choice,
  unembeddedFeedback: number,
  purposeCount: number,
): number {
  const bestAffinity = Math.max(0, ...candidates.map(({ affinity }) => affinity));
  const recognition = scaleToUnit(bestAffinity, ...RECOGNISED);
  const unknownToModel = scaleToUnit(unembeddedFeedback, 0, Math.max(1, purposeCount + lessons));
  // With the square, the model keeps most of its weight until it lacks most of the texts.
  const takenFromModel = unknownToModel ** 2 * recognition;
  return BUILT_IN_SHARE + (1 - BUILT_IN_SHARE) * takenFromModel;
}

/**
 * Returns the agents, the best first.
 * @param modelAffinities one for each of the agents
 */
function mixRankings(
  { candidates, extraBonus = 0 }: Choice,
  builtInShare: number,
  agents: readonly string[],
  modelAffinities: readonly number[],
): Choice["candidates"] {
  // The coordinator names only its best. The others are no better than the last of those.
  const last = candidates.findLast(({ isIncumbent }) => !isIncumbent);
  const mixed = agents.map((agent, i) => {
    const builtIn = candidates.find((candidate) => candidate.agent === agent) ?? last;
    const { affinity = 0, bonus = 0, isIncumbent = false } = builtIn ?? {};
    return {
      agent,
      affinity: builtInShare * affinity + (1 - builtInShare) * modelAffinities[i]!,
      bonus: bonus + (isIncumbent ? extraBonus : 0),
      isIncumbent,
    };
  });
  return mixed.sort((a, b) => b.affinity + b.bonus - a.affinity - a.bonus);
}
