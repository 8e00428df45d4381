/**
 * Compares the embedding of a message with the agents of a team, so that the router can choose an
 * agent without calling a model. It works with the built-in vectors and with those of an embedding
 * model. An agent's declared texts (`Purposes`) are its examples and phrases from its description.
 * Its affinity says how well a message fits those texts and its routing feedback.
 *
 * Each agent has one summary vector, the centroid of its texts. The summaries find the nearest
 * agents, and only those agents are then compared text by text. All vectors are mean-centred first,
 * because what all texts of the team have in common does not distinguish any agent from another.
 */

import type { TextRating } from "../wire/near-lessons.ts";
import { computeAffinity, type Evidence, type Known } from "./affinity.ts";
import { Columns } from "./columns.ts";
import { computeNoneAffinity, computeProbability } from "./confidence.ts";
import type { Purposes, SharedJobs } from "./purposes.ts";
import { addTo, dot, fromStored, lengthOf, resize } from "./vectors.ts";

/**
 * An agent's routing feedback (*lessons*): the vectors of texts that were right for the agent
 * (`fits`) and wrong for it (`misfits`). They are int8, oldest first.
 */
export interface Lessons {
  readonly fits: readonly Uint8Array[];
  readonly misfits: readonly Uint8Array[];
  readonly ratings?: readonly TextRating[];
  /** The number of further right texts, which are far from the text that is compared. */
  readonly distant?: number;
}

const NO_EVIDENCE: Evidence = { fits: [], misfits: [], ratings: [], distant: 0 };

function listPositiveExamples({ fits, ratings }: Evidence): readonly Known[] {
  return [...fits, ...ratings.filter(({ isGood }) => isGood)];
}

/**
 * The summaries of a team are made from this many vectors and characters, so that a large team does
 * not hold up the process.
 */
const SUMMARY_VECTORS_MAX = 4_096;
const SUMMARY_CHARACTERS_MAX = 1_000_000;
/** The vectors of declared texts that stay in memory. */
const CACHE_SIZE_MAX = 16_384;
/**
 * Agents that tie with the last of the nearest agents are copies of it and share its work, so they
 * are returned too. This is the most agents that are returned.
 */
const TIED_MAX = 128;

interface Profile {
  readonly texts: readonly string[];
  /** The direction of its declared texts. */
  readonly declared: Float32Array;
  summary: Float32Array;
  learned: Evidence;
  /** The first agent that has the same texts. */
  readonly original: string;
}

export class Matcher {
  /** The number of declared texts, and the number of right texts from routing feedback. */
  readonly counts = { declared: 0, taught: 0 };
  private readonly embed: (text: string) => Float32Array;
  /** The number of declared texts, without those of copies. */
  private readonly distinctTexts: number = 0;
  private readonly teamMean: Float32Array;
  private readonly profiles = new Map<string, Profile>();
  /**
   * For each long list of agents, their summaries as a matrix for a fast, approximate first pass.
   */
  private readonly columns = new Map<readonly string[], Columns>();
  private readonly textCache = new Map<string, Known>();
  private readonly feedbackCache = new WeakMap<Uint8Array, Known>();

  /**
   * @param embed returns `dim` values for each of `textsFor(purposes)`. A vector that is shorter
   *   than 1 counts less.
   * @param spares agents that have the job of another one, and add no texts to the team
   */
  constructor(
    purposes: Purposes,
    dim: number,
    embed: (text: string) => Float32Array,
    spares: ReadonlySet<string> = new Set(),
  ) {
    this.embed = embed;
    this.teamMean = new Float32Array(dim);
    const means = [...purposes].map(([agent, texts]) => {
      const summaryTexts = listSummaryTexts(texts, purposes.size);
      const mean = new Float32Array(dim);
      for (const vector of summaryTexts.map((text) => embed(text)))
        addTo(mean, vector, 1 / summaryTexts.length / (lengthOf(vector) || 1));
      if (!spares.has(agent)) {
        addTo(this.teamMean, mean, texts.length);
        this.counts.declared += texts.length;
      }
      return { agent, texts, mean };
    });
    // Divides the sum by the number of texts plus 4 (`resize` sets a vector's length). This shrinks
    // the mean of a small team, where subtracting the full mean would remove much of each text
    // itself.
    resize(this.teamMean, lengthOf(this.teamMean) / (this.counts.declared + 4));
    const originals = new Map<string, string>();
    for (const { agent, texts, mean } of means) {
      const purpose = texts.join("\n");
      const original = originals.get(purpose) ?? agent;
      originals.set(purpose, original);
      if (original === agent) this.distinctTexts += texts.length;
      const declared = texts.length === 0 ? mean : resize(addTo(mean, this.teamMean, -1));
      this.profiles.set(agent, {
        texts,
        declared,
        summary: declared,
        learned: NO_EVIDENCE,
        original,
      });
    }
  }

  /** All texts whose vectors a matcher may need. */
  static textsFor(purposes: Purposes): readonly string[] {
    return [
      ...new Set(
        [...purposes.values()].flatMap((texts) => [
          ...texts,
          ...listSummaryTexts(texts, purposes.size),
        ]),
      ),
    ];
  }

  /** Replaces an agent's routing feedback. */
  teach(agent: string, lessons: Lessons): void {
    const profile = this.profiles.get(agent);
    if (profile === undefined) return;
    const learned = this.readFeedback(lessons);
    const positives = listPositiveExamples(learned);
    this.counts.taught += positives.length - listPositiveExamples(profile.learned).length;
    profile.learned = learned;
    const declared = resize(profile.declared.slice(), Math.sqrt(profile.texts.length));
    profile.summary = resize(
      positives.reduce((sum, { vector }) => addTo(sum, vector, 1), declared),
    );
    for (const [agents, columns] of this.columns)
      if (agents.includes(agent)) columns.set(agents.indexOf(agent), profile.summary);
  }

  /**
   * The `most` agents whose summaries are nearest to the text, in the given order.
   * @param agents the same array each time, if there are many
   */
  nearest(text: Float32Array, agents: readonly string[], most: number): readonly string[] {
    if (agents.length <= most) return agents;
    const centred = this.own(text);
    const shortlist =
      agents.length <= 2 * TIED_MAX
        ? agents
        : selectTop(agents, this.getSummaryMatrix(agents).roughCosines(centred), TIED_MAX);
    return selectTop(
      shortlist,
      shortlist.map((agent) => dot(centred, this.profiles.get(agent)!.summary)),
      most,
    );
  }

  private getSummaryMatrix(agents: readonly string[]): Columns {
    let columns = this.columns.get(agents);
    if (columns === undefined) {
      columns = new Columns(agents.length, this.teamMean.length);
      for (const [row, agent] of agents.entries())
        columns.set(row, this.profiles.get(agent)!.summary);
      this.columns.set(agents, columns);
    }
    return columns;
  }

  /**
   * Returns the text's affinity for each of the agents.
   * @param lessons routing feedback by agent. For this text, it replaces what `teach` has set
   */
  affinities(
    text: Float32Array,
    agents: readonly string[],
    lessons?: ReadonlyMap<string, Lessons>,
  ): readonly number[] {
    const centred = this.own(text);
    return agents.map((agent) => {
      const { texts = [], learned = NO_EVIDENCE } = this.profiles.get(agent) ?? {};
      const feedback = lessons?.get(agent);
      const evidence = feedback === undefined ? learned : this.readFeedback(feedback);
      const fits = [...texts.map((one) => this.embedCached(one)), ...evidence.fits];
      return computeAffinity(centred, { ...evidence, fits });
    });
  }

  /** The probability that a text is for this agent, or for a copy of it, which would do as well. */
  estimateProbability(
    agent: string,
    affinities: ReadonlyMap<string, number>,
    jobs?: SharedJobs,
  ): number {
    const findOriginal = (name: string): string =>
      this.profiles.get(jobs?.get(name) ?? name)?.original ?? name;
    const bestByOriginal = new Map<string, number>();
    for (const [name, affinity] of affinities) {
      const original = findOriginal(name);
      bestByOriginal.set(original, Math.max(affinity, bestByOriginal.get(original) ?? affinity));
    }
    const noMatchAffinity = computeNoneAffinity(this.distinctTexts, this.measureUnrelated(agent));
    return computeProbability(bestByOriginal.get(findOriginal(agent)) ?? 0, [
      ...bestByOriginal.values(),
      noMatchAffinity,
    ]);
  }

  /**
   * The agent's affinity for a text that has nothing to do with the team. Of such a text, only the
   * subtracted common part is left to compare, which favours an agent with fewer texts than others.
   */
  private measureUnrelated(agent: string): number {
    const length = lengthOf(this.teamMean);
    const unrelated = resize(this.teamMean.slice(), -length / Math.hypot(1, length));
    const fits = this.profiles.get(agent)?.texts.map((text) => this.embedCached(text)) ?? [];
    return computeAffinity(unrelated, { ...NO_EVIDENCE, fits });
  }

  private readFeedback({ fits, misfits, ratings = [], distant = 0 }: Lessons): Evidence {
    const read = (stored: Uint8Array): Known => {
      if (!this.feedbackCache.has(stored))
        this.feedbackCache.set(stored, { vector: this.own(fromStored(stored)), weight: 1 });
      return this.feedbackCache.get(stored)!;
    };
    return {
      fits: fits.map(read),
      misfits: misfits.map(read),
      ratings: ratings.map((rating) => ({ ...rating, ...read(rating.vector) })),
      distant,
    };
  }

  private embedCached(text: string): Known {
    let embedding = this.textCache.get(text);
    if (embedding === undefined) {
      const vector = this.embed(text);
      embedding = { vector: this.own(vector), weight: Math.min(1, lengthOf(vector)) };
      if (this.textCache.size >= CACHE_SIZE_MAX) this.textCache.clear();
      this.textCache.set(text, embedding);
    }
    return embedding;
  }

  /**
   * Centres a vector: subtracts the mean of the team's texts, and scales the result to length 1.
   */
  own(vector: Float32Array): Float32Array {
    return lengthOf(vector) === 0
      ? vector
      : resize(addTo(resize(vector.slice()), this.teamMean, -1));
  }
}

/**
 * The `most` agents with the highest values, in their given order, and up to TIED_MAX with ties.
 */
function selectTop(
  agents: readonly string[],
  values: ArrayLike<number>,
  most: number,
): readonly string[] {
  const threshold = new Float64Array(values).sort().at(-most) ?? Number.NEGATIVE_INFINITY;
  let tied = most - 1;
  return agents.filter(
    (_, i) => values[i]! > threshold || (values[i] === threshold && tied++ < TIED_MAX),
  );
}

/** The texts of an agent's summary. In a large team, several are joined into one. */
function listSummaryTexts(texts: readonly string[], agents: number): readonly string[] {
  const count = Math.min(texts.length, Math.ceil(SUMMARY_VECTORS_MAX / agents));
  const textGroups = Map.groupBy(texts, (_, i) => i % count);
  return [...textGroups.values()].map((some) =>
    some.join("\n").slice(0, Math.ceil(SUMMARY_CHARACTERS_MAX / agents / count)),
  );
}
