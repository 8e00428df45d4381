/** The tables and charts of the page Performance, made from the stored results. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { filled } from "../../scripts/reference/markdown.ts";
import { renderActorsTables } from "../agents/actors-report.ts";
import { renderEffectsTable } from "../agents/effects-report.ts";
import { formatCell, formatRatio, nameColumn } from "../agents/report.ts";
import { SYSTEM_TITLES, type SystemName } from "../agents/trial.ts";
import { peerTable } from "../path/report.ts";
import {
  drawCurves,
  renderCeiling,
  renderCurves,
  renderLeaders,
  renderMessages,
} from "../scale/report.ts";
import { medianAndRange } from "../shared/statistics.ts";
import { renderTable } from "../shared/table.ts";
import { renderCluster } from "./cluster-table.ts";
import { COSTS, drawCosts } from "./cost-chart.ts";
import { type AgentsRun, DOCS, RUN_NAMES, type RunName, readResult } from "./runs.ts";

const PAGE = join(DOCS, "reference/performance.md");
const COLD = "the same, cold";
const MEMORY = "peak MiB";

/** The text of each file. */
export function renderFiles(): ReadonlyMap<string, string> {
  const { curves, options } = readResult("scale");
  const tables: Record<RunName, string> = {
    answers: renderSystems(
      "answers",
      [COSTS.answers, "pieces of an answer", MEMORY],
      ["ai-sdk", "langgraph", "dbos", "start-object"],
    ),
    rounds: renderSystems("rounds", [COSTS.rounds, COLD, MEMORY], ["ai-sdk", "restate"]),
    chat: renderSystems("chat", [COSTS.chat, COLD, MEMORY], ["ai-sdk", "langgraph"]),
    waits: renderSystems("waits", Object.keys(readResult("waits").series[0]?.figures[0] ?? {}), []),
    effects: (["effects a second", "processor ms an effect"] as const)
      .map((figure) => renderEffectsTable(readResult("effects").series, figure))
      .join("\n\n"),
    actors: renderActorsTables(readResult("actors").series),
    releases: renderReleases(),
    overload: renderLeaders(readResult("overload").overload),
    cells: renderLeaders([readResult("cells").cells]),
    scale: renderCurves(curves, options),
    messages: renderMessages(readResult("messages").costs),
    path: renderCluster(readResult("path")),
    start: renderStarts(),
  };
  const blocks = {
    ...Object.fromEntries(
      RUN_NAMES.map((name) => [name, `${tables[name]}\n\n${nameSource(name)}`]),
    ),
    ceiling: `${renderCeiling(readResult("overload").ceiling)}\n\n${nameSource("overload")}`,
    peers: peerTable(readResult("path")),
    machine: [...new Set(RUN_NAMES.map(describeOrigin))].join("\n"),
  };
  return new Map([
    [PAGE, filled(readFileSync(PAGE, "utf8"), blocks)],
    [join(DOCS, "results/cost.svg"), drawCosts()],
    [join(DOCS, "results/scale.svg"), drawCurves(curves, options)],
  ]);
}

const nameSource = (name: RunName): string =>
  `[Results](../results/bench-${name}.json) of \`scripts/triad ${readResult(name).command}\``;

function describeOrigin(name: RunName): string {
  const { versions, machine } = readResult(name);
  const { cores, cpu, memoryGib, fileSystem, node, natsServer, at } = machine;
  return `Triad ${versions.NEW} was measured on ${at.split("T")[0]}, on ${cores} cores (${cpu}) with ${memoryGib} GiB, ${fileSystem}, Node ${node} and nats-server ${natsServer}.`;
}

/** @param baselines the first figure gets its ratio to each of these */
function renderSystems(
  name: AgentsRun,
  [first = "", ...others]: readonly string[],
  baselines: readonly SystemName[],
): string {
  const { series } = readResult(name);
  const bases = series.filter(({ system }) => baselines.includes(system));
  return renderTable(
    ["", first, ...others, ...bases.map(({ system }) => `time ÷ ${SYSTEM_TITLES[system]}`)],
    series.map((one) => [
      nameColumn(one),
      ...[first, ...others].map((figure) => formatCell(one, figure)),
      ...bases.map((base) => formatRatio(one, base, first)),
    ]),
  );
}

function renderReleases(): string {
  const {
    series: [current, previous],
    versions,
  } = readResult("releases");
  if (current === undefined || previous === undefined) {
    throw new Error("the run `releases` needs two releases");
  }
  return renderTable(
    ["`triad start`", versions.OLD, versions.NEW, "ratio"],
    [COSTS.answers, MEMORY].map((figure) => [
      figure,
      formatCell(previous, figure),
      formatCell(current, figure),
      formatRatio(current, previous, figure),
    ]),
  );
}

function renderStarts(): string {
  const { series } = readResult("start");
  return renderTable(
    ["`triad dev`", ...series.map(({ project }) => project)],
    Object.keys(series[0]?.starts[0] ?? {}).map((figure) => [
      figure,
      ...series.map(({ starts }) => medianAndRange(starts.map((one) => Number(one[figure])))),
    ]),
  );
}
