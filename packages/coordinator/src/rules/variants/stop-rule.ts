/**
 * Decides when a variant is stopped automatically, because its scores are too low or its cost is
 * too high. The limits come from the paper on which Triad is based.
 */
import {
  type ScoreSums,
  type VariantsManifest,
  varianceOfDifference,
  varianceOfMean,
} from "@triad/protocol";
import { type Evidence, latest, WINDOW } from "./evidence.ts";

/**
 * The square of the number of standard errors at which a difference is significant. The rule is
 * checked after every score, without end, so it gets stricter after the first scores.
 */
const Z_SQUARED_MIN = { atFirst: 9, later: 12 };
/** No variant is stopped on fewer conversations. */
const COUNT_MIN = 10;
/** A sharp drop shows in the shorter window long before it shows in the full one. */
const WINDOWS = [WINDOW, WINDOW / 2];

const meanOf = ({ sum, count }: ScoreSums): number => sum / count;
const rounded = (value: number, scale = 100): number => Math.floor(value * scale + 0.5) / scale;

/**
 * Returns the reason to stop a variant if its recent scores are significantly below the baseline's
 * (a one-sided z-test), or below `scoreMin`. The baseline is the agent without any variant.
 */
export function findScoreStopReason(
  variantScores: Evidence,
  baselineScores: Evidence,
  { scoreMin }: Pick<VariantsManifest, "scoreMin">,
): string | undefined {
  const baseline = latest(baselineScores);
  const zSquaredMin =
    variantScores.count <= WINDOW / 2 ? Z_SQUARED_MIN.atFirst : Z_SQUARED_MIN.later;
  const isSignificant = (gap: number, variance: number): boolean =>
    gap > 0 && gap * gap > zSquaredMin * variance;
  for (const size of WINDOWS) {
    const recent = latest(variantScores, size);
    if (recent.count < COUNT_MIN) return undefined;
    const mean = meanOf(recent);
    const summary = `its last ${recent.count} conversations scored ${rounded(mean)}`;
    if (
      baseline.count >= COUNT_MIN &&
      isSignificant(meanOf(baseline) - mean, varianceOfDifference(recent, baseline))
    )
      return `${summary}, and the last ${baseline.count} with the prompt as written ${rounded(meanOf(baseline))}`;
    if (
      scoreMin !== undefined &&
      (recent.count === WINDOW
        ? mean < scoreMin
        : isSignificant(scoreMin - mean, varianceOfMean(recent)))
    )
      return `${summary}, and scoreMin is ${scoreMin}`;
  }
  return undefined;
}

/**
 * Why this cost stops a variant, or undefined. A conversation that has not ended counts with what
 * it has cost so far.
 */
export function findCostStopReason(
  costUsd: number,
  conversations: number,
  { costUsdMax }: Pick<VariantsManifest, "costUsdMax">,
): string | undefined {
  const count = Math.max(COUNT_MIN, conversations);
  if (costUsdMax === undefined || costUsd / count <= costUsdMax * (1 + 1e-9)) return undefined;
  return `a conversation cost ${rounded(costUsd / conversations, 1e6)} US dollars on average, and costUsdMax is ${costUsdMax}`;
}
