/** The tables of `bench actors`, in Markdown. */
import { renderLoadTable } from "./effects-report.ts";
import { ACTOR_LOADS, STORED } from "./measure-actors.ts";
import { describeFailures, describeRun, formatCell, nameColumn } from "./report.ts";
import type { AgentsResults, Series } from "./run.ts";
import { isPeer } from "./trial.ts";

export function renderActorsTables(series: readonly Series[]): string {
  const tables = ["processor ms a call", "calls a second"].map((figure) =>
    renderLoadTable(series, figure, Object.values(ACTOR_LOADS)),
  );
  const stored = series
    .filter(({ system }) => !isPeer(system))
    .flatMap((one) =>
      STORED.map((name) => `- ${nameColumn(one)}, ${name}: ${formatCell(one, name)}`),
    );
  return [...tables, stored.join("\n")].join("\n\n");
}

export function renderActorsReport(results: AgentsResults): string {
  const tables = [...Map.groupBy(results.series, ({ size }) => size).values()].map(
    renderActorsTables,
  );
  const about = `${describeRun(results)}\nFigures are medians of the trials, with their ranges. A ratio divides Triad's figure by the other system's.`;
  return `${[about, ...tables, ...describeFailures(results.series)].join("\n\n")}\n`;
}
