/** Shows the scores of a task, and those of a version. */
import {
  comparisonOf,
  differenceInterval,
  meanInterval,
  RATING_SCORE,
  type ScoreView,
  type TaskView,
  type VersionScoreView,
} from "@triad/protocol";
import { iso } from "../../iso-time.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

export type OutcomeView = Pick<TaskView, "scores" | "ratings" | "variants">;

export function outcomeView(state: StateReader, task: string): OutcomeView {
  const outcome = state.outcome(task);
  if (outcome === undefined) return {};
  const { ratings, scores, draws } = outcome;
  const scoreEntries = [
    ...ratings
      .slice(-1)
      .map(({ quality }): [string, ScoreView] => [RATING_SCORE, { score: quality }]),
    ...scores.map(({ name, score, ...rest }): [string, ScoreView] => [
      name,
      { score: score ?? null, ...rest, ...(score === undefined && { pending: true }) },
    ]),
  ];
  return {
    ...(scoreEntries.length === 0 ? {} : { scores: Object.fromEntries(scoreEntries) }),
    ...(ratings.length === 0
      ? {}
      : { ratings: ratings.map((rating) => ({ ...rating, at: iso(rating.at) })) }),
    ...(draws.length === 0
      ? {}
      : { variants: Object.fromEntries(draws.map(({ agent, variant }) => [agent, variant])) }),
  };
}

/**
 * The version's mean scores with their confidence intervals, sorted by name.
 * @param before the version to compare with
 */
export function versionScoreViews(
  state: StateReader,
  version: string,
  before: string | undefined,
): readonly VersionScoreView[] {
  const scores = state.versionScores(version)?.scores ?? [];
  const baselineScores = new Map(before === undefined ? [] : state.versionScores(before)?.scores);
  return scores
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([name, evidence]) => {
      const score = meanInterval(evidence, scores.length);
      const baseline = baselineScores.get(name);
      const difference = baseline && differenceInterval(evidence, baseline, scores.length);
      const compared =
        difference && before !== undefined
          ? { comparedWith: before, difference, comparison: comparisonOf(difference) }
          : {};
      return score === undefined
        ? []
        : [{ name, conversations: evidence.count, score, ...compared }];
    });
}
