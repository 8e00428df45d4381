/**
 * Adds a panel to Grafana's dashboard for each metric that it does not show yet. Existing panels
 * stay as they are, so they can be arranged by hand.
 */
import type { Metric } from "./metrics.ts";

interface Panel {
  readonly id: number;
  readonly gridPos: {
    readonly x: number;
    readonly y: number;
    readonly w: number;
    readonly h: number;
  };
  readonly targets?: readonly {
    readonly refId: string;
    readonly expr: string;
    readonly legendFormat: string;
  }[];
  readonly [field: string]: unknown;
}

const GRID_WIDTH = 24;
const SIZE = { w: 6, h: 7 };
const OF_CELL = '{cluster=~"$cluster"}';

/** `file` is the text of the dashboard's file. */
export function dashboardWith(file: string, metrics: readonly Metric[]): string {
  const dashboard = JSON.parse(file) as { readonly panels: [Panel, ...Panel[]] };
  const { panels } = dashboard;
  const isShown = ({ name }: Metric): boolean =>
    panels.some(({ targets = [] }) => targets.some(({ expr }) => expr.includes(name)));
  for (const metric of metrics) {
    if (isShown(metric)) continue;
    const last = panels.at(-1) ?? panels[0];
    // Everything else, such as the source of the data, is as in the last panel.
    panels.push({
      ...last,
      id: Math.max(...panels.map(({ id }) => id)) + 1,
      gridPos: placeAfter(last),
      ...contentOf(metric),
    });
  }
  return `${JSON.stringify(dashboard, undefined, 2)}\n`;
}

function contentOf({
  name,
  type,
  labels,
  help,
}: Metric): Pick<Panel, "targets"> & Readonly<Record<string, unknown>> {
  const [words = "", suffix = ""] = name.replace(/^triad_/, "").split(/_(seconds|bytes|total)$/);
  const title = words.replaceAll("_", " ");
  const series = type === "histogram" ? [] : labels;
  return {
    title: `${title.charAt(0).toUpperCase()}${title.slice(1)}${type === "histogram" ? ", p99" : ""}`,
    fieldConfig: {
      defaults: { unit: { seconds: "s", bytes: "bytes", total: "ops" }[suffix] ?? "short" },
      overrides: [],
    },
    targets: [
      {
        refId: "A",
        expr: queryOf(name, type),
        legendFormat: ["instance", ...series].map((label) => `{{${label}}}`).join(" "),
      },
    ],
    description: help,
  };
}

function queryOf(name: string, type: string): string {
  if (type === "counter") return `rate(${name}${OF_CELL}[$__rate_interval])`;
  if (type === "histogram")
    return `histogram_quantile(0.99, sum by (instance, le) (rate(${name}_bucket${OF_CELL}[$__rate_interval])))`;
  return `${name}${OF_CELL}`;
}

/** The place to the right of a panel, or else the start of the next row. */
function placeAfter({ gridPos: { x, y, w, h } }: Panel): Panel["gridPos"] {
  return x + w + SIZE.w <= GRID_WIDTH ? { x: x + w, y, ...SIZE } : { x: 0, y: y + h, ...SIZE };
}
