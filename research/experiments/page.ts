/**
 * Generates the pages of the committed results: docs/reference/experiments.md with one line for each, NAME.md
 * beside the result with its tables, and index.json for the dashboard's page #/experiments.
 *
 *     node research/experiments/page.ts                 from research/results
 *     node research/experiments/page.ts --from DIR      first copies results, charts and raw rows from DIR
 *     node research/experiments/page.ts --again         first makes the results and charts again from their raw rows, for example after a change of their texts
 *
 * A test generates the pages and the results again and compares them.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { gzipSync } from "node:zlib";
import { readRows, rowsOfCells } from "./harness/raw-rows.ts";
import { experimentByName } from "./harness/registry.ts";
import { renderPage } from "./harness/render.ts";
import { finished, readResult, resultsIn, writeResult } from "./harness/result.ts";
import { HEADLINES } from "./headlines.ts";

export const PUBLISHED: string = join(import.meta.dirname, "..", "results");
export const PAGE: string = join(import.meta.dirname, "../../docs/reference/experiments.md");

const HEAD = "# Experiments: what the paper says, and what we measured";

const READING = `## How to read the figures
The paper (arXiv 2510.00326) measures 1,000 conversations from a grammar that it does not publish, against agents that take turns without coordination. So no page claims to
reproduce one of its figures. If a result is close to one, the page names the conditions. [Theory](../internals/theory.md#the-paper-and-triad) says for each part of the paper
whether Triad has it. The paper calls consensus the main reason for its gains. Here, consensus on prompts raises the score by about 0.01 at first among similar agents, and nothing later.
Consensus on context vectors changes no answer.

Every result says whether the models behind the agents were simulated, replayed from recordings, or real, and whether its clock was virtual or wall. Intervals are 95 % and
come from resampling the seeds, in pairs if two arms had the same random numbers. Three experiments resample something else: *alpha* its graphs, *memory* its clusters, and *answers* its questions.

\`scripts/triad experiment NAME\` runs an experiment. \`node research/experiments/page.ts\` writes this page and the linked ones from the committed results, and a test compares them.`;

/** The text of docs/reference/experiments.md: one row per experiment, with its headline. */
export function overviewOf(folder: string): string {
  const rows = resultsIn(folder).map((name) => {
    const { title } = readResult(folder, name);
    return `| [${name}](../../research/results/${name}.md) | ${title} | ${HEADLINES[name]} |`;
  });
  return [
    HEAD,
    ["| | topic | main result |", "| --- | --- | --- |", ...rows].join("\n"),
    `${READING}\n`,
  ].join("\n\n");
}

/** The index for the dashboard. The chart files are in the same folder. */
export function indexOf(folder: string): string {
  const entries = resultsIn(folder).map((name) => {
    const { title, summary } = readResult(folder, name);
    return {
      name,
      title,
      sentence: summary.sentence,
      caption: summary.picture.caption,
      svg: `${name}.svg`,
    };
  });
  return `${JSON.stringify(entries, undefined, 1)}\n`;
}

/**
 * Copies the results of a folder. Stores the raw rows gzipped, one file per experiment, and leaves
 * out rows that do not belong to the result.
 */
async function takeOver(from: string, to: string): Promise<void> {
  for (const name of resultsIn(from)) {
    const result = readResult(from, name);
    const experiment = await experimentByName(name);
    const raw = `${name}.jsonl.gz`;
    const rows = rowsOfCells(
      readRows(join(from, result.raw)),
      (await experiment.plan(result)).cells,
    );
    writeFileSync(
      join(to, raw),
      gzipSync(rows.map((row) => `${JSON.stringify(row)}\n`).join(""), { level: 9 }),
    );
    writeFileSync(
      join(to, `${name}.json`),
      `${JSON.stringify({ ...result, raw }, undefined, 1)}\n`,
    );
    writeFileSync(join(to, `${name}.svg`), readFileSync(join(from, `${name}.svg`)));
  }
}

async function makeAgain(folder: string): Promise<void> {
  for (const name of resultsIn(folder)) {
    const result = readResult(folder, name);
    writeResult(
      folder,
      finished(await experimentByName(name), result, readRows(join(folder, result.raw))),
    );
  }
}

const USAGE = `Usage: node research/experiments/page.ts [--from DIR] [--again]

Writes docs/reference/experiments.md and the pages in research/results from the published results.

  --from DIR   first publishes the results that \`triad experiment NAME --out DIR\` wrote there
  --again      first creates the tables, texts and pictures again from the published rows
`;

function readArguments():
  | { readonly from?: string | undefined; readonly again: boolean }
  | undefined {
  try {
    return parseArgs({
      options: { from: { type: "string" }, again: { type: "boolean", default: false } },
    }).values;
  } catch {
    process.stderr.write(USAGE);
    process.exitCode = 2;
    return undefined;
  }
}

const values = import.meta.main ? readArguments() : undefined;
if (values !== undefined) {
  if (values.from !== undefined) await takeOver(resolve(values.from), PUBLISHED);
  if (values.again) await makeAgain(PUBLISHED);
  writeFileSync(join(PUBLISHED, "index.json"), indexOf(PUBLISHED));
  for (const name of resultsIn(PUBLISHED))
    writeFileSync(join(PUBLISHED, `${name}.md`), renderPage(readResult(PUBLISHED, name)));
  writeFileSync(PAGE, overviewOf(PUBLISHED));
}
