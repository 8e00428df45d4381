/** The files with generated parts, each with its current and its correct text. */
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { AGGREGATIONS } from "../../packages/protocol/src/team/aggregations.ts";
import { apiTypes } from "./api-types.ts";
import { commandReference } from "./commands.ts";
import { dashboardWith } from "./dashboard.ts";
import { httpReference } from "./http.ts";
import { libraryReference } from "./library.ts";
import { formatLimits } from "./limits/tables.ts";
import { llmsText } from "./llms.ts";
import { code, filled, table } from "./markdown.ts";
import { coordinatorMetrics, metricTable, workerMetrics } from "./metrics.ts";
import { settingsReference } from "./settings.ts";
import { listStateTables } from "./state-tables.ts";

const ROOT = resolve(import.meta.dirname, "../..");
const PAGES = [
  "reference/command-line.md",
  "reference/configuration.md",
  "agents/ensembles.md",
  "reference/http-api.md",
  "reference/limits.md",
  "reference/metrics.md",
  "internals/state.md",
];
const DASHBOARD = "deploy/grafana/dashboards/triad.json";

export interface Page {
  readonly file: string;
  readonly is: string;
  readonly shouldBe: string;
}

export async function referencePages(): Promise<readonly Page[]> {
  const { routes, answers } = await httpReference();
  const [coordinators, workers] = [await coordinatorMetrics(), await workerMetrics()];
  const library = libraryReference();
  const blocks = {
    commands: commandReference(),
    settings: settingsReference(),
    aggregations: table(
      ["`aggregate`", "result"],
      Object.entries(AGGREGATIONS).map(([name, { result }]) => [code(name), result]),
    ),
    limits: formatLimits(),
    "state-tables": listStateTables(),
    routes,
    answers,
    "coordinator-metrics": metricTable(coordinators),
    "worker-metrics": metricTable(workers),
  };
  return [
    ...Object.keys(library).map((name) =>
      pageOf(`docs/reference/${name}.md`, (text) => filled(text, library)),
    ),
    ...PAGES.map((name) => pageOf(`docs/${name}`, (text) => filled(text, blocks))),
    pageOf("packages/protocol/src/api/api-types.ts", apiTypes),
    pageOf("llms.txt", () => llmsText(readFileSync(join(ROOT, "docs/README.md"), "utf8"))),
    pageOf(DASHBOARD, (text) => dashboardWith(text, [...coordinators, ...workers])),
  ];
}

function pageOf(name: string, corrected: (text: string) => string): Page {
  const file = join(ROOT, name);
  const is = readFileSync(file, "utf8");
  return { file, is, shouldBe: corrected(is) };
}
