/** Arranges the usage of each agent and day for a chart of stacked bars. Pure. */
import type { UsageReport } from "@triad/protocol/words";

type AgentDay = NonNullable<UsageReport["agentDays"]>[number];
export type Measure = "costUsd" | "tokens" | "tasks";
type Sums = Record<Measure, number>;

export interface UsageSeries {
  /** The agents with a colour of their own, the largest first. All others share one more part. */
  readonly agents: readonly string[];
  readonly otherAgents: number;
  /** The sums of each part over the whole time. */
  readonly totals: readonly Sums[];
  readonly daysPerBar: number;
  /** Oldest first, without gaps. `day` is the bar's first day. */
  readonly bars: readonly { readonly day: string; readonly parts: readonly Sums[] }[];
}

const DAY_MS = 86_400_000;
/** More colours can't be told apart. */
const AGENTS_MAX = 6;
/** A longer time has a bar for each week. */
const DAILY_BARS_MAX = 90;

const createSums = (): Sums => ({ costUsd: 0, tokens: 0, tasks: 0 });

function addTo(sums: Sums, { costUsd, tokens, tasks }: Sums): Sums {
  sums.costUsd += costUsd;
  sums.tokens += tokens;
  sums.tasks += tasks;
  return sums;
}

/** By the largest share that an agent has in any measure, so that each chart shows its leaders. */
function rankAgents(rows: readonly AgentDay[]): readonly string[] {
  const total = rows.reduce(addTo, createSums());
  const shares = [...Map.groupBy(rows, ({ agent }) => agent)].map(([agent, agentRows]) => {
    const { costUsd, tokens, tasks } = agentRows.reduce(addTo, createSums());
    const spent = total.costUsd > 0 ? costUsd / total.costUsd : tokens / (total.tokens || 1);
    return { agent, share: Math.max(spent, tasks / (total.tasks || 1)) };
  });
  return shares
    .sort((a, b) => b.share - a.share || a.agent.localeCompare(b.agent))
    .map(({ agent }) => agent);
}

export function buildUsageSeries(
  rows: readonly AgentDay[],
  days: number,
  now: number,
): UsageSeries {
  const ranked = rankAgents(rows);
  const agents = ranked.length > AGENTS_MAX + 1 ? ranked.slice(0, AGENTS_MAX) : ranked;
  const otherAgents = ranked.length - agents.length;
  const createParts = (): Sums[] =>
    Array.from({ length: agents.length + Math.min(1, otherAgents) }, createSums);
  // The browser's clock may differ from the cluster's, so the chart reaches to every row.
  const dayNumbers = rows.map(({ day }) => Date.parse(day) / DAY_MS);
  const last = dayNumbers.reduce((a, b) => Math.max(a, b), Math.floor(now / DAY_MS));
  const earliest = dayNumbers.reduce((a, b) => Math.min(a, b), last - days + 1);
  const daysPerBar = days > DAILY_BARS_MAX ? 7 : 1;
  const length = Math.ceil((last - earliest + 1) / daysPerBar);
  // The last week ends today. A shorter one would look like a drop.
  const first = last + 1 - length * daysPerBar;
  const bars = Array.from({ length }, (_, i) => ({
    day: new Date((first + i * daysPerBar) * DAY_MS).toISOString().slice(0, 10),
    parts: createParts(),
  }));
  const totals = createParts();
  for (const row of rows) {
    const bar = bars[Math.floor((Date.parse(row.day) / DAY_MS - first) / daysPerBar)];
    const seriesIndex = agents.includes(row.agent) ? agents.indexOf(row.agent) : agents.length;
    for (const sums of [totals[seriesIndex], bar?.parts[seriesIndex]]) if (sums) addTo(sums, row);
  }
  return { agents, otherAgents, totals, daysPerBar, bars };
}

/** The top of an axis: a round number whose half is round too. */
export function findAxisTop(largest: number, isInteger: boolean): number {
  const least = isInteger ? Math.max(2, largest) : largest || 1;
  const power = 10 ** Math.floor(Math.log10(least));
  return ([1, 2, 4, 6, 8].find((factor) => factor * power >= least) ?? 10) * power;
}
