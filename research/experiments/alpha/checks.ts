/**
 * The equalities that must hold for the results of `experiment alpha` to count. A check without
 * measurements fails. Pure.
 */
import { mean } from "../../../bench/shared/statistics.ts";
import type { Check } from "../harness/experiment.ts";
import {
  type AtAlpha,
  type Boundaries,
  type Counter,
  growthErrorOf,
  type Policy,
  type Stale,
} from "./rows.ts";

const GRAPHS_MIN = 20;
const GROWTH_ERROR_MAX = 1e-6;
const BOUNDARY_ERROR_MAX = 0.02;
/**
 * Slightly more than the unit ball's radius, to allow for float32 rounding
 * (protocol/src/negotiation/negotiation.ts).
 */
const NORM_MAX = 1.001;

export function checksOf(
  runs: readonly AtAlpha[],
  boundaries: Boundaries,
  counters: readonly Counter[],
  policies: readonly Policy[],
  stale: readonly Stale[],
  graphs: number,
): readonly Check[] {
  return [
    ...growthChecks(runs, graphs),
    ...boundaryChecks(boundaries, stale),
    counterCheck(counters),
    ...policyChecks(policies),
  ];
}

function growthChecks(runs: readonly AtAlpha[], graphs: number): readonly Check[] {
  const inTurn = runs.filter(({ schedule }) => schedule === "turns");
  const error = growthErrorOf(runs);
  const turns = Math.max(...inTurn.map((run) => run.error));
  return [
    {
      what: "team graphs",
      expected: `at least ${GRAPHS_MIN}`,
      measured: String(graphs),
      holds: graphs >= GRAPHS_MIN,
    },
    {
      what: "growth per round compared with its formula, worst run",
      expected: "1e-6",
      measured: error.toExponential(1),
      holds: runs.length > inTurn.length && error <= GROWTH_ERROR_MAX,
    },
    {
      what: "agents in turn compared with the same iteration in plain numbers",
      expected: "1e-6 of the largest",
      measured: turns.toExponential(1),
      holds: inTurn.length > 0 && turns <= GROWTH_ERROR_MAX,
    },
  ];
}

function within(what: string, expected: number, values: readonly number[]): Check {
  const off = Math.max(...values.map((value) => Math.abs(value / expected - 1)));
  return {
    what,
    expected: `${expected.toFixed(3)} within 2 %, each of ${values.length}`,
    measured: `${mean(values).toFixed(4)}, largest deviation ${(100 * off).toFixed(2)} %`,
    // Without values, the maximum is −∞.
    holds: values.length > 0 && off <= BOUNDARY_ERROR_MAX,
  };
}

function boundaryChecks(boundaries: Boundaries, stale: readonly Stale[]): readonly Check[] {
  const at = (staleness: number): readonly Stale[] =>
    stale.filter((one) => one.staleness === staleness);
  return [
    within("boundary, all at once, α·L", 2, boundaries.together),
    within("boundary, one agent steps, α(λd + β)", 2, boundaries.one),
    within("boundary, agents in turn, α(λ + β)", 2, boundaries.turns),
    ...[0, 1, 2, 3, 4].map((staleness) => {
      const boundariesThere = at(staleness).map(({ boundary }) => boundary);
      return within(
        `boundary at ${staleness} stale rounds`,
        at(staleness)[0]?.theory ?? Number.NaN,
        boundariesThere,
      );
    }),
    {
      what: "1/(2L) with 2 and with 3 stale rounds",
      expected: "shrinks; grows",
      measured: [2, 3]
        .map((staleness) =>
          Math.max(...at(staleness).map(({ growthAtHalf }) => growthAtHalf)).toFixed(4),
        )
        .join("; "),
      holds:
        stale.length > 0 &&
        stale.every(({ staleness, growthAtHalf }) =>
          staleness <= 2 ? growthAtHalf < 1 : growthAtHalf > 1,
        ),
    },
  ];
}

function counterCheck(counters: readonly Counter[]): Check {
  const error = Math.max(...counters.map((one) => one.error));
  return {
    what: "f(x) = −x and the critique cycle at every α ≤ .49/L",
    expected: "diverge, growth within 1e-6 of the theory",
    measured: `growth of at least ${Math.min(...counters.map(({ growth }) => growth)).toFixed(5)}, error ${error.toExponential(1)}`,
    holds:
      counters.length > 0 &&
      counters.every(({ growth }) => growth > 1) &&
      error <= GROWTH_ERROR_MAX,
  };
}

function policyChecks(policies: readonly Policy[]): readonly Check[] {
  const ran = policies.filter(({ refused }) => refused === null);
  const refused = policies.length - ran.length;
  const isRight = ({ policy, alphaL, refused: code }: Policy): boolean =>
    policy === "reject" && alphaL > 0.5 ? code === "TRIAD_STEP_TOO_LARGE" : code === null;
  const normMax = Math.max(...ran.map((one) => one.normMax));
  return [
    {
      what: "reject refuses every α above 1/(2L̄), clamp none",
      expected: "TRIAD_STEP_TOO_LARGE",
      measured: `${refused} of ${policies.length} teams refused`,
      holds: refused > 0 && ran.some(({ policy }) => policy === "clamp") && policies.every(isRight),
    },
    {
      what: "reject and clamp: ‖C‖ of every step",
      expected: "finite, at most 1",
      measured: `at most ${normMax.toFixed(4)}, over ${ran.reduce((sum, { steps }) => sum + steps, 0)} steps`,
      holds: ran.length > 0 && ran.every(({ finite }) => finite) && normMax <= NORM_MAX,
    },
  ];
}
