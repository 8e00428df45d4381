/**
 * Measures the CPU time of `triad test` with one test, of `triad tasks list`, of `triad start` and
 * `triad up` until they are ready, and of an idle cluster:
 * `scripts/triad bench commands [PROJECT…] [--only test,start,up] [--runs 5] [--idle-seconds 20]`.
 * A PROJECT is a folder in which npm has installed Triad, and they take turns. Without one, the
 * checkout's sources run, which start more slowly. A run before the others fills the compile cache.
 * The cluster settles for `--idle-seconds`, and is then measured for as long. 0 leaves that out.
 */
import { parseArgs } from "node:util";
import { messageOf } from "@triad/protocol";
import { checkProject } from "./agents/triad-files.ts";
import {
  createProject,
  type Figures,
  measureStart,
  measureTest,
  measureUp,
  type Project,
} from "./commands/measure.ts";
import { IS_BRIEF } from "./shared/brief.ts";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import { exitWithHelpIfAsked } from "./shared/help.ts";
import { medianAndRange } from "./shared/statistics.ts";
import { renderTable } from "./shared/table.ts";

type Measure = (project: Project, idleMs: number) => Promise<Figures>;

const PARTS: Readonly<Record<string, Measure>> = {
  test: measureTest,
  start: measureStart,
  up: measureUp,
};

interface Options {
  readonly installations: readonly (string | undefined)[];
  readonly parts: readonly Measure[];
  readonly runs: number;
  readonly idleMs: number;
}

function readOptions(): Options {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      only: { type: "string", default: Object.keys(PARTS).join(",") },
      runs: { type: "string", default: "5" },
      "idle-seconds": { type: "string", default: "20" },
    },
  });
  const runs = Number(values.runs);
  if (!Number.isInteger(runs) || runs < 1) throw new Error("--runs must be at least 1");
  const idleMs = Number(values["idle-seconds"]) * 1_000;
  if (!(idleMs >= 0)) throw new Error("--idle-seconds must be at least 0");
  const parts = values.only.split(",").map((name) => {
    const measure = PARTS[name];
    if (measure === undefined) throw new Error(`--only takes ${Object.keys(PARTS).join(", ")}`);
    return measure;
  });
  const installations = positionals.length > 0 ? positionals.map(checkProject) : [undefined];
  return { installations, parts, runs, idleMs };
}

exitWithHelpIfAsked(import.meta.filename);
cleanUpAtExit();
// The commands must find their own cache, as for a user.
delete process.env["NODE_COMPILE_CACHE"];

let options: Options;
try {
  options = readOptions();
} catch (error) {
  process.stderr.write(`bench commands: ${messageOf(error)}\n`);
  process.exit(2);
}

const series = options.installations.map((installation) => ({
  name: installation ?? "this checkout",
  project: createProject(installation),
  values: new Map<string, number[]>(),
}));
for (const measure of options.parts) {
  if (!IS_BRIEF) for (const { project } of series) await measure(project, 0);
  for (let run = 0; run < options.runs; run++)
    for (const { project, values } of series)
      for (const [figure, value] of Object.entries(await measure(project, options.idleMs)))
        values.set(figure, [...(values.get(figure) ?? []), value]);
}

const rows = [...(series[0]?.values ?? [])].map(([figure, firstValues]) => [
  figure,
  ...series.map(({ values }) => {
    const own = values.get(figure) ?? [];
    const text = medianAndRange(own, figure.endsWith("ms") ? 0 : 1);
    if (own === firstValues) return text;
    const ratios = own.map((value, run) => value / (firstValues[run] ?? Number.NaN));
    return `${text}, ${medianAndRange(ratios, 2)} of the first`;
  }),
]);
console.log(renderTable(["CPU time", ...series.map(({ name }) => name)], rows));
