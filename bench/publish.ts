/**
 * bench publish [RUN…] --package DIR --previous DIR
 *
 * Measures the figures of docs/reference/performance.md. It writes the page's tables, and the
 * results and two charts into docs/results. It needs Linux, about 90 minutes, and a quiet machine.
 * A RUN is the NAME in docs/results/bench-NAME.json. Default: all of them.
 *
 *   --package DIR    a project in which npm has installed this checkout's package
 *   --previous DIR   the same for the previous release
 *   --render         measures nothing, and writes the tables and charts from the stored results
 *   --check          exits with 1 if the tables or charts differ from the stored results
 */
import { readFileSync, writeFileSync } from "node:fs";
import { relative } from "node:path";
import { parseArgs } from "node:util";
import { messageOf } from "@triad/protocol";
import { checkProject } from "./agents/triad-files.ts";
import { measureRuns } from "./publish/measure.ts";
import { renderFiles } from "./publish/page.ts";
import { RUN_NAMES, toRunName } from "./publish/runs.ts";
import { exitWithHelpIfAsked } from "./shared/help.ts";

function writeFiles(): void {
  for (const [file, text] of renderFiles()) {
    writeFileSync(file, text);
    console.log(`wrote ${relative(".", file)}`);
  }
}

function checkFiles(): void {
  for (const [file, text] of renderFiles()) {
    if (readFileSync(file, "utf8") !== text) {
      throw new Error(`${relative(".", file)} differs from the results; use --render`);
    }
  }
  console.log("The tables and charts match the results.");
}

function readAction(): () => void | Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      package: { type: "string" },
      previous: { type: "string" },
      render: { type: "boolean" },
      check: { type: "boolean" },
    },
  });
  const names = positionals.length === 0 ? RUN_NAMES : positionals.map(toRunName);
  if (values.check || values.render) {
    return values.check ? checkFiles : writeFiles;
  }
  if (values.package === undefined || values.previous === undefined) {
    throw new Error("name the installed releases with --package and --previous; see --help");
  }

  const projects = { NEW: checkProject(values.package), OLD: checkProject(values.previous) };
  return async () => {
    await measureRuns(names, projects);
    writeFiles();
  };
}

exitWithHelpIfAsked(import.meta.filename);
let action: ReturnType<typeof readAction> | undefined;
try {
  action = readAction();
  await action();
} catch (error) {
  console.error(`bench publish: ${messageOf(error)}`);
  process.exitCode = action === undefined ? 2 : 1;
}
