/** An experiment that measures known numbers, for the harness's own tests. */

import { mean } from "../../../bench/shared/statistics.ts";
import { bootstrap } from "../../shared/estimates.ts";
import type {
  CellRunner,
  Experiment,
  Measurement,
  Plan,
  Row,
  RunContext,
} from "../harness/experiment.ts";

export interface ToyHooks {
  /** The cells that ran, in order. */
  readonly ran: string[];
  /** Called before a cell runs. */
  readonly before?: (cell: string) => void;
  disposed: number;
}

/**
 * One cell for each seed and speed (fast, slow), with two rows each. The value is the seed, plus 10
 * for slow.
 */
export function toyExperiment(hooks: ToyHooks, version = 1): Experiment {
  return {
    name: "toy",
    title: "A toy",
    asks: "Does the harness work?",
    paperSays: "nothing",
    nullHypothesis: "H0: slow is not slower.",
    negativeControl: "fast against fast is 0.",
    seeds: { quick: 2, default: 3, full: 4 },
    flags: { loud: { type: "boolean", help: "says so" } },
    plan: ({ seeds }): Plan => ({
      configuration: { version },
      dataHash: null,
      cells: Array.from({ length: seeds }, (_, i) => i + 1).flatMap((seed) =>
        ["fast", "slow"].map((arm) => ({ id: `${arm} ${seed}`, seed, parameters: { arm } })),
      ),
    }),
    begin: async ({ say, signal }: RunContext): Promise<CellRunner> => ({
      run: async ({ id, seed, parameters }): Promise<readonly Measurement[]> => {
        say(id);
        hooks.before?.(id);
        signal.throwIfAborted();
        hooks.ran.push(id);
        const value = seed + (parameters["arm"] === "slow" ? 10 : 0);
        return [value, value].map((one) => ({
          clock: "virtual",
          model: "simulated",
          where: "toy",
          values: { value: one },
        }));
      },
      [Symbol.asyncDispose]: async () => {
        hooks.disposed++;
      },
    }),
    summarise: (rows: readonly Row[]) => {
      const of = (arm: string): number[] =>
        rows
          .filter(({ parameters, row }) => parameters["arm"] === arm && row === 1)
          .map(({ values }) => Number(values["value"]));
      const slow = bootstrap(of("slow"), mean);
      return {
        sentence: `Slow took ${slow.value.toFixed(1)} virtual ticks.`,
        tables: [
          {
            title: "arms",
            columns: ["arm", "mean"],
            rows: ["fast", "slow"].map((arm) => [arm, mean(of(arm)).toFixed(1)]),
          },
        ],
        checks: [
          {
            what: "slow is slower",
            expected: "10",
            measured: "10",
            holds: mean(of("slow")) - mean(of("fast")) === 10,
          },
        ],
        picture: {
          description: "Two bars.",
          caption: "A toy & nothing <else>.",
          panels: [
            {
              kind: "bars",
              title: "means",
              y: { label: "ticks" },
              groups: [
                {
                  name: "all",
                  bars: ["fast", "slow"].map((arm) => ({ name: arm, value: mean(of(arm)) })),
                },
              ],
            },
          ],
        },
        figures: { slow: slow.value },
        caveats: ["It is a toy."],
      };
    },
  };
}
