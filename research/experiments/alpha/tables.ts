/** The tables of `experiment alpha`. Pure. */
import { mean } from "../../../bench/shared/statistics.ts";
import { bootstrap, shown } from "../../shared/estimates.ts";
import type { Table } from "../harness/experiment.ts";
import { PRODUCT_BOUND, PRODUCT_STIFFNESS } from "./policy-runs.ts";
import { type AtAlpha, type Boundaries, growthErrorOf, type Policy, type Stale } from "./rows.ts";

/** @param turns sizes of the teams whose agents step in turn, as text */
export function boundaryTable(
  boundaries: Boundaries,
  stale: readonly Stale[],
  turns: string,
): Table {
  const row = (
    what: string,
    theory: number,
    values: readonly number[],
    where: string,
    times = mean(values) / 0.5,
  ): readonly string[] => [
    what,
    theory.toFixed(3),
    shown(bootstrap(values, mean), 3),
    `${Math.min(...values).toFixed(3)} … ${Math.max(...values).toFixed(3)}`,
    times.toFixed(2),
    where,
  ];
  // Compared with the product's limit, which is 1 / (2 L̄) for these schedules too.
  const ofDefaults = (values: readonly number[]): number =>
    (mean(values) / PRODUCT_STIFFNESS) * 2 * PRODUCT_BOUND;
  return {
    title:
      "The largest step size that converges (one agent at a time: × 1/(2L̄) at the product's λ = 1, β = .2)",
    columns: [
      "who steps, with which state",
      "theory",
      "measured, mean [95 % over graphs]",
      "all graphs",
      "× 1/(2L)",
      "where",
    ],
    rows: [
      row("all at once, fresh state (α·L)", 2, boundaries.together, "core"),
      row(
        "always the same agent (α(λd + β))",
        2,
        boundaries.one,
        "core",
        ofDefaults(boundaries.one),
      ),
      row(
        `agents in turn, uniform teams of ${turns} (α(λ + β))`,
        2,
        boundaries.turns,
        "core",
        ofDefaults(boundaries.turns),
      ),
      ...[1, 2, 3, 4].map((staleness) => {
        const these = stale.filter((one) => one.staleness === staleness);
        const words = `all at once, ${staleness} round${staleness === 1 ? "" : "s"} old (α·L)`;
        return row(
          words,
          these[0]?.theory ?? Number.NaN,
          these.map(({ boundary }) => boundary),
          "core",
        );
      }),
    ],
  };
}

export function growthTable(runs: readonly AtAlpha[]): Table {
  const of = (alphaL: number, schedule: string): readonly AtAlpha[] =>
    runs.filter((run) => run.alphaL === alphaL && run.schedule === schedule);
  const growths = (some: readonly AtAlpha[]): string =>
    mean(some.map(({ growth }) => growth)).toFixed(6);
  return {
    title: "Growth per round, no model (below 1: converges)",
    columns: [
      "α·L",
      "all at once",
      "|1 − α·L|",
      "the mean, all at once",
      "|1 − α·β|",
      "one agent",
      "worst error",
      "in turn, per sweep",
    ],
    rows: [...new Set(runs.map(({ alphaL }) => alphaL))]
      .sort((a, b) => a - b)
      .map((alphaL) => {
        const [together, slow, one] = [
          of(alphaL, "together"),
          of(alphaL, "mean"),
          of(alphaL, "one"),
        ];
        const error = growthErrorOf([...together, ...slow, ...one]);
        const theory = (some: readonly AtAlpha[]): string =>
          mean(some.map((run) => run.theory)).toFixed(6);
        return [
          String(alphaL),
          growths(together),
          theory(together),
          growths(slow),
          theory(slow),
          growths(one),
          error.toExponential(1),
          mean(of(alphaL, "turns").map(({ growth }) => growth)).toFixed(4),
        ];
      }),
  };
}

export function policyTable(policies: readonly Policy[]): Table {
  const groups = Map.groupBy(policies, ({ policy, alphaL }) => `${policy} ${alphaL}`);
  return {
    title: "The product's policies at the same step sizes, no model (α·L̄, L̄ = 2λ + β)",
    columns: ["policy", "α·L̄ declared", "teams", "refused", "steps", "largest ‖C‖"],
    rows: [...groups.values()].map((all) => {
      const [first] = all;
      const refused = all.filter((one) => one.refused !== null).length;
      const steps = all.reduce((sum, one) => sum + one.steps, 0);
      return [
        first?.policy ?? "",
        String(first?.alphaL),
        String(all.length),
        String(refused),
        String(steps),
        refused === all.length ? "–" : Math.max(...all.map(({ normMax }) => normMax)).toFixed(4),
      ];
    }),
  };
}
