/** The capability matrix as gauges. They are set from the state at each scrape. */
import type { SkillStatistics } from "@triad/protocol";
import { Gauge, type Registry } from "prom-client";

export interface MatrixRow extends SkillStatistics {
  readonly agent: string;
  readonly skill: string;
}

const ROWS_MAX = 256;

const COLUMNS: readonly (readonly [
  name: string,
  help: string,
  read: (row: MatrixRow) => number,
])[] = [
  ["triad_capability_quality", "Quality, from 0 to 1", ({ quality }) => quality],
  ["triad_capability_success_ratio", "Share of the attempts that succeed", ({ done }) => done],
  ["triad_capability_latency_seconds", "Mean time of a step", ({ latencyMs }) => latencyMs / 1_000],
  ["triad_capability_cost_usd", "Mean cost of a step", ({ costUsd }) => costUsd],
];

export class MatrixMetrics {
  readonly #columns: readonly { readonly gauge: Gauge; read(row: MatrixRow): number }[];

  constructor(registry: Registry) {
    this.#columns = COLUMNS.map(([name, about, read]) => {
      const help = `${about}, in the first ${ROWS_MAX} rows of the capability matrix. Every coordinator has the same values.`;
      const gauge = new Gauge({
        name,
        help,
        labelNames: ["agent", "skill"],
        registers: [registry],
      });
      return { gauge, read };
    });
  }

  set(rows: Iterable<MatrixRow>): void {
    for (const { gauge } of this.#columns) gauge.reset();
    let count = 0;
    for (const row of rows) {
      if (++count > ROWS_MAX) return;
      for (const { gauge, read } of this.#columns)
        gauge.set({ agent: row.agent, skill: row.skill }, read(row));
    }
  }
}
