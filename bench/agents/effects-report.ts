/** The tables of `bench effects`, in Markdown: a row for each load, and a column for each system. */
import { renderTable } from "../shared/table.ts";
import { EFFECT_LOADS, nameLoad } from "./measure-effects.ts";
import { describeFailures, describeRun, formatCell, formatRatio, nameColumn } from "./report.ts";
import type { AgentsResults, Series } from "./run.ts";
import { isPeer } from "./trial.ts";

const FIGURES = ["effects a second", "processor ms an effect", "ms a task"] as const;

/** The first Triad of the series is divided by each other system. */
export function renderLoadTable(
  series: readonly Series[],
  figure: string,
  loads: readonly string[],
): string {
  const triad = series.find(({ system }) => !isPeer(system));
  const ratios = series.flatMap((other) =>
    triad === undefined || other === triad ? [] : [{ triad, other }],
  );
  return renderTable(
    [figure, ...series.map(nameColumn), ...ratios.map(({ other }) => `÷ ${nameColumn(other)}`)],
    loads.map((load) => [
      load,
      ...series.map((one) => formatCell(one, `${figure}, ${load}`)),
      ...ratios.map((pair) => formatRatio(pair.triad, pair.other, `${figure}, ${load}`)),
    ]),
  );
}

export const renderEffectsTable = (
  series: readonly Series[],
  figure: (typeof FIGURES)[number],
): string => renderLoadTable(series, figure, EFFECT_LOADS.map(nameLoad));

export function renderEffectsReport(results: AgentsResults): string {
  const tables = [...Map.groupBy(results.series, ({ size }) => size).values()].flatMap((series) =>
    FIGURES.map((figure) => renderEffectsTable(series, figure)),
  );
  const about = `${describeRun(results)}\nFigures are medians of the trials, with their ranges. A ratio divides Triad's figure by the other system's.`;
  return `${[about, ...tables, ...describeFailures(results.series)].join("\n\n")}\n`;
}
