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
const CLEAR = { atFirst: 9, later: 12 };
/** No variant is stopped on fewer conversations. */
const COUNT_MIN = 10;
/** A sharp drop shows in the shorter window long before it shows in the full one. */
const WINDOWS = [WINDOW, WINDOW / 2];

const meanOf = ({ sum, count }: ScoreSums): number => sum / count;
const rounded = (value: number, parts = 100): number => Math.floor(value * parts + 0.5) / parts;

/** Why these scores stop a variant, or undefined. */
export function harmOf(
  own: Evidence,
  asWritten: Evidence,
  { scoreMin }: Pick<VariantsManifest, "scoreMin">,
): string | undefined {
  const written = latest(asWritten);
  const clear = own.count <= WINDOW / 2 ? CLEAR.atFirst : CLEAR.later;
  const isClear = (gap: number, variance: number): boolean =>
    gap > 0 && gap * gap > clear * variance;
  for (const size of WINDOWS) {
    const last = latest(own, size);
    if (last.count < COUNT_MIN) return undefined;
    const mean = meanOf(last);
    const scored = `its last ${last.count} conversations scored ${rounded(mean)}`;
    if (
      written.count >= COUNT_MIN &&
      isClear(meanOf(written) - mean, varianceOfDifference(last, written))
    )
      return `${scored}, and the last ${written.count} with the prompt as written ${rounded(meanOf(written))}`;
    if (
      scoreMin !== undefined &&
      (last.count === WINDOW ? mean < scoreMin : isClear(scoreMin - mean, varianceOfMean(last)))
    )
      return `${scored}, and scoreMin is ${scoreMin}`;
  }
  return undefined;
}

/**
 * Why this cost stops a variant, or undefined. A conversation that has not ended counts with what
 * it has cost so far.
 */
export function excessOf(
  costUsd: number,
  conversations: number,
  { costUsdMax }: Pick<VariantsManifest, "costUsdMax">,
): string | undefined {
  const count = Math.max(COUNT_MIN, conversations);
  if (costUsdMax === undefined || costUsd / count <= costUsdMax * (1 + 1e-9)) return undefined;
  return `a conversation cost ${rounded(costUsd / conversations, 1e6)} US dollars on average, and costUsdMax is ${costUsdMax}`;
}
