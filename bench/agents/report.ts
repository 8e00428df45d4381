/**
 * The tables of `bench agents`, in Markdown: one for each part and size, with a column for each
 * system.
 */
import { median } from "../shared/statistics.ts";
import type { AgentsResults, Series } from "./run.ts";
import { type Part, SYSTEM_TITLES } from "./trial.ts";

const TITLES: Readonly<Record<Part, string>> = {
  chat: "support chats",
  answers: "streams at once",
  task: "rounds of one task",
  parallel: "tasks at once",
  waits: "support chats, one at a time",
  steps: "rounds in one hand-written step",
  long: "rounds of one task, with kills",
  many: "conversations at once",
  idle: "seconds without work",
  effects: "seconds of each load",
  actors: "idle actors",
};

/** These figures get a row of ratios. */
const COMPARED = /^(processor ms an? (model call|round|answer)|uncached KB a round)$/;
/** Restate does not stream, so its fair match is `start-whole`. */
const WITH_RATIOS: readonly string[] = [
  "start",
  "start-whole",
  "start-object",
  "start-chat",
  "dev",
];

const shown = (value: number): string =>
  value.toLocaleString(
    "en-US",
    Math.abs(value) >= 100 ? { maximumFractionDigits: 0 } : { maximumSignificantDigits: 3 },
  );

export const nameColumn = ({ system, isPrevious }: Series): string =>
  `${SYSTEM_TITLES[system]}${isPrevious ? ", previous release" : ""}`;

const row = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;

export const numbersOf = ({ figures }: Series, name: string): readonly number[] =>
  figures.map((one) => one[name]).filter((value) => typeof value === "number");

export function formatCell(series: Series, name: string): string {
  const numbers = numbersOf(series, name);
  const texts = series.figures.map((one) => one[name]).filter((value) => typeof value === "string");
  const [low, high] = [shown(Math.min(...numbers)), shown(Math.max(...numbers))];
  const range = numbers.length > 1 && low !== high ? ` (${low} to ${high})` : "";
  return (
    [...(numbers.length > 0 ? [shown(median(numbers)) + range] : []), ...new Set(texts)].join(
      "; ",
    ) || "–"
  );
}

/** The median of the ratios of trials that ran one after the other. */
export function formatRatio(own: Series, other: Series, name: string): string {
  const others = numbersOf(other, name);
  const ratios = numbersOf(own, name)
    .slice(0, others.length)
    .map((value, n) => value / (others[n] ?? Number.NaN));
  return own === other || ratios.length === 0 ? "–" : median(ratios).toFixed(2);
}

function table(title: string, columns: readonly Series[]): string {
  const names = new Set(
    columns.flatMap(({ figures }) => figures.flatMap((one) => Object.keys(one))),
  );
  const own = columns.filter(({ system }) => columns.length > 1 && WITH_RATIOS.includes(system));
  const rows = [...names].flatMap((name) => [
    [name, ...columns.map((one) => formatCell(one, name))],
    ...(COMPARED.test(name) ? own : []).map((triad) => [
      `  ${nameColumn(triad)} ÷ this system`,
      ...columns.map((one) => formatRatio(triad, one, name)),
    ]),
  ]);
  const head = [title, ...columns.map(nameColumn)];
  const trials = ["trials", ...columns.map(({ figures }) => String(figures.length))];
  const lines = [head, head.map(() => "---"), ...rows, trials].map(row).join("\n");
  return [lines, ...describeFailures(columns)].join("\n\n");
}

export const describeFailures = (series: readonly Series[]): readonly string[] =>
  series.flatMap((one) =>
    one.failure === undefined ? [] : [`${nameColumn(one)}: ${one.failure}`],
  );

export function describeRun({ command, machine, wallSeconds }: AgentsResults): string {
  const { cores, cpu, node, commit, loadAverage } = machine;
  return `${command}: ${wallSeconds} s on ${cores} cores (${cpu}), Node ${node}, commit ${commit}, load ${loadAverage} at the start.`;
}

export function renderAgentsReport(results: AgentsResults): string {
  const tables = [
    ...Map.groupBy(results.series, ({ part, size }) => `${part}: ${shown(size)} ${TITLES[part]}`),
  ];
  return `${[`${describeRun(results)}\nThe model is simulated. Figures are medians of the trials, with their ranges.`, ...tables.map((one) => table(...one))].join("\n\n")}\n`;
}
