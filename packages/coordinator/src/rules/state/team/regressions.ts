/**
 * Detects that an agent fails far more often in the current version than in its previous one. A
 * version's trial (version-trial.ts) tolerates errors of the team's own code, so these are reported
 * for an operator to decide.
 */
import { keys } from "../records/keys.ts";
import type { VersionFigures } from "../records/version-records.ts";
import type { Application } from "../store/application.ts";
import type { StateReader } from "../store/state-reader.ts";

/** This is more failures than a single bad task causes with the default number of attempts. */
const FAILURES_MIN = 5;
const FAILURE_RATE_MIN = 0.2;
const FACTOR_MIN = 4;
const AGENTS_KEPT = 16;

/** The shares of an agent's attempts that have failed. */
interface Regression {
  readonly rate: number;
  readonly earlierRate: number;
}

const getFailureRate = ({ steps, failures }: VersionFigures): number =>
  failures / Math.max(1, steps + failures);

export function findRegression(tx: StateReader, agent: string): Regression | undefined {
  const { current, known: knownVersions = [] } = tx.rollout() ?? {};
  const figures = tx.agent(agent)?.versions ?? [];
  const currentFigures = figures.find(({ version }) => version === current);
  if (
    knownVersions.length < 2 ||
    currentFigures === undefined ||
    currentFigures.failures < FAILURES_MIN
  )
    return undefined;

  const earlierFigures = figures.findLast((one) => one !== currentFigures);
  const earlierRate = earlierFigures === undefined ? 0 : getFailureRate(earlierFigures);
  const rate = getFailureRate(currentFigures);
  const isFarWorse = rate >= Math.max(FAILURE_RATE_MIN, FACTOR_MIN * earlierRate);
  return isFarWorse ? { rate, earlierRate } : undefined;
}

/** Call this when a failed attempt is counted. Views then need not read every agent. */
export function recordRegression({ tx, at }: Application, agent: string): void {
  const rollout = tx.rollout();
  if (rollout === undefined || findRegression(tx, agent) === undefined) return;

  const others = (rollout.regressions ?? []).filter((one) => one.agent !== agent);
  tx.put(keys.rollout, { ...rollout, regressions: [...others, { agent, at }].slice(-AGENTS_KEPT) });
}
