/** Cost and tasks over time, as bars that are stacked by agent. */
import type { UsageReport } from "@triad/protocol/words";
import { useMemo, useState } from "preact/hooks";
import type { AgentColors } from "../../agent-colors.ts";
import { plural, usd, whole } from "../../format.ts";
import { loadAgentColors } from "../../preferences.ts";
import {
  buildUsageSeries,
  findAxisTop,
  type Measure,
  type Period,
  type UsageSeries,
} from "../../usage-series.ts";

const DATES_SHOWN = 5;

const formatDay = (at: number): string =>
  new Date(at).toLocaleDateString("en-GB", { day: "numeric", month: "short", timeZone: "UTC" });
const formatHour = (at: number): string => new Date(at).toISOString().slice(11, 16);

const BAR_NAMES: Readonly<Record<Period, (start: number) => string>> = {
  hour: (start) => `${formatDay(start)}, ${formatHour(start)}`,
  day: formatDay,
  week: (start) => `week from ${formatDay(start)}`,
};

/** Returns the label below a bar, if it has one. Hours are counted from midnight, which has the date. */
function labelBar({ period, bars }: UsageSeries, i: number, start: number): string | undefined {
  const every = Math.ceil(bars.length / DATES_SHOWN);
  if (period !== "hour") return (bars.length - 1 - i) % every === 0 ? formatDay(start) : undefined;
  if (i % ([1, 2, 3, 6].find((hours) => hours >= every) ?? 12) !== 0) return undefined;
  return i % 24 === 0 ? formatDay(start) : formatHour(start);
}

interface ChartProps {
  readonly name: string;
  readonly measure: Measure;
  readonly series: UsageSeries;
  readonly colors: AgentColors;
  readonly note: string | false;
}

/** The legend has the sums of the whole time, or those of the bar under the pointer. */
function Chart({ name, measure, series, colors, note }: ChartProps) {
  const { agents, otherAgents, totals, bars, period } = series;
  const [hoveredIndex, setHoveredIndex] = useState(-1);
  const hoveredBar = bars[hoveredIndex];
  const format = measure === "costUsd" ? usd : whole;
  const sum = (parts: typeof totals): number => parts.reduce((all, one) => all + one[measure], 0);
  const top = findAxisTop(Math.max(...bars.map(({ parts }) => sum(parts))), measure !== "costUsd");
  const title = `${name} per ${period}`;
  const paint = (part: number): { readonly background: string } => ({
    background: `var(--series-${part < agents.length ? colors.get(agents[part]!) : "other"})`,
  });
  const legendSums = hoveredBar?.parts ?? totals;
  return (
    <figure class="card usage-chart" aria-label={title}>
      <figcaption>
        <h2>{title} (UTC)</h2>
        <span class="quiet">
          {hoveredBar ? BAR_NAMES[period](hoveredBar.start) : "in all"}: {format(sum(legendSums))}
        </span>
      </figcaption>
      <div class="usage-plot" aria-hidden="true" onPointerLeave={() => setHoveredIndex(-1)}>
        <div class="usage-axis">
          {[top, top / 2, 0].map((value) => (
            <span key={value}>{format(value)}</span>
          ))}
        </div>
        <div class="usage-bars">
          {bars.map(({ start, parts }, i) => (
            <div key={start} class="usage-bar" onPointerEnter={() => setHoveredIndex(i)}>
              {parts.map((part, k) =>
                part[measure] === 0 ? null : (
                  <span
                    key={k}
                    style={{ ...paint(k), height: `${(100 * part[measure]) / top}%` }}
                  />
                ),
              )}
              <time>{labelBar(series, i, start)}</time>
            </div>
          ))}
        </div>
      </div>
      <ul class="usage-legend">
        {legendSums.map((part, k) => (
          <li key={k}>
            <span style={paint(k)} />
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
  const { total } = report;
  const series = useMemo(() => buildUsageSeries(report, days, Date.now()), [report, days]);
  const colors = useMemo(() => loadAgentColors(series.agents), [series]);
  const hasNoPrices = total.costUsd === 0 && total.tokensIn + total.tokensOut > 0;
  return (
    <div class="halves">
      {hasNoPrices ? (
        <Chart
          name="Tokens"
          measure="tokens"
          series={series}
          colors={colors}
          note="No model has a price, so this shows tokens in place of cost."
        />
      ) : (
        <Chart
          name="Cost"
          measure="costUsd"
          series={series}
          colors={colors}
          note={total.lacksPrices === true && "Calls of models without a price are left out."}
        />
      )}
      {isOfOneModel ? null : (
        <Chart
          name="Tasks"
          measure="tasks"
          series={series}
          colors={colors}
          note="A task counts for each agent that has ended it or handed it off."
        />
      )}
    </div>
  );
}
