/** Cost and tasks over time, as bars that are stacked by agent. */
import type { UsageReport } from "@triad/protocol/words";
import { useMemo, useState } from "preact/hooks";
import { plural, usd, whole } from "../../format.ts";
import {
  buildUsageSeries,
  findAxisTop,
  type Measure,
  type UsageSeries,
} from "../../usage-series.ts";

const DATES_SHOWN = 5;

const formatDay = (day: string): string =>
  new Date(day).toLocaleDateString("en-GB", { day: "numeric", month: "short", timeZone: "UTC" });

interface ChartProps {
  readonly name: string;
  readonly measure: Measure;
  readonly series: UsageSeries;
  readonly note: string | false;
}

/** The legend has the sums of the whole time, or those of the bar under the pointer. */
function Chart({ name, measure, series, note }: ChartProps) {
  const { agents, otherAgents, totals, bars, daysPerBar } = series;
  const [hoveredIndex, setHoveredIndex] = useState(-1);
  const hoveredBar = bars[hoveredIndex];
  const format = measure === "costUsd" ? usd : whole;
  const sum = (parts: typeof totals): number => parts.reduce((all, one) => all + one[measure], 0);
  const top = findAxisTop(Math.max(...bars.map(({ parts }) => sum(parts))), measure !== "costUsd");
  const title = `${name} per ${daysPerBar === 1 ? "day" : "week"}`;
  const datesEvery = Math.ceil(bars.length / DATES_SHOWN);
  const legendSums = hoveredBar?.parts ?? totals;
  return (
    <figure class="card usage-chart" aria-label={title}>
      <figcaption>
        <h2>{title}</h2>
        <span class="quiet">
          {hoveredBar
            ? `${daysPerBar === 1 ? "" : "week from "}${formatDay(hoveredBar.day)}`
            : "in all"}
          : {format(sum(legendSums))}
        </span>
      </figcaption>
      <div class="usage-plot" aria-hidden="true" onPointerLeave={() => setHoveredIndex(-1)}>
        <div class="usage-axis">
          {[top, top / 2, 0].map((value) => (
            <span key={value}>{format(value)}</span>
          ))}
        </div>
        <div class="usage-bars">
          {bars.map(({ day, parts }, i) => (
            <div key={day} class="usage-bar" onPointerEnter={() => setHoveredIndex(i)}>
              {parts.map((part, k) =>
                part[measure] === 0 ? null : (
                  <span
                    key={k}
                    data-series={k}
                    style={{ height: `${(100 * part[measure]) / top}%` }}
                  />
                ),
              )}
              {(bars.length - 1 - i) % datesEvery === 0 ? <time>{formatDay(day)}</time> : null}
            </div>
          ))}
        </div>
      </div>
      <ul class="usage-legend">
        {legendSums.map((part, k) => (
          <li key={k}>
            <span data-series={k} />
            <bdi class="one-line" title={agents[k]}>
              {agents[k] ?? plural(otherAgents, "other agent")}
            </bdi>
            {measure === "costUsd" && part.costUsd === 0 && part.tokens > 0
              ? "no price"
              : format(part[measure])}
          </li>
        ))}
      </ul>
      {note && <p class="quiet">{note}</p>}
    </figure>
  );
}

interface UsageChartsProps {
  readonly report: UsageReport;
  readonly days: number;
  /** The report is for one model. Tasks are not counted by model, so their chart is left out. */
  readonly isOfOneModel: boolean;
}

export function UsageCharts({ report, days, isOfOneModel }: UsageChartsProps) {
  const { total, agentDays = [] } = report;
  const series = useMemo(() => buildUsageSeries(agentDays, days, Date.now()), [report, days]);
  const hasNoPrices = total.costUsd === 0 && total.tokensIn + total.tokensOut > 0;
  return (
    <div class="halves">
      {hasNoPrices ? (
        <Chart
          name="Tokens"
          measure="tokens"
          series={series}
          note="No model has a price, so this shows tokens in place of cost."
        />
      ) : (
        <Chart
          name="Cost"
          measure="costUsd"
          series={series}
          note={total.lacksPrices === true && "Calls of models without a price are left out."}
        />
      )}
      {isOfOneModel ? null : (
        <Chart
          name="Tasks"
          measure="tasks"
          series={series}
          note="A task counts for each agent that has ended it or handed it off."
        />
      )}
    </div>
  );
}
