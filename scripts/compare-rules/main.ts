/**
 * Shows that a refactoring has not changed the rules of the state. It runs a command, whose
 * processes apply each entry twice: by the rules of this checkout, and by those of a commit.
 */
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { FEATURE_LEVEL } from "../../packages/protocol/src/feature-level.ts";

const USAGE = `Usage: node scripts/compare-rules/main.ts REV COMMAND…

Runs COMMAND, and compares the writes, results and events of each entry with those of REV's rules.
The command must run the source, as vitest and test/stories/main.ts do. scripts/test runs bundles.`;
const FREEZE = join(import.meta.dirname, "../../packages/coordinator/build/freeze-rules.ts");

const [commit, program, ...args] = process.argv.slice(2);
if (commit === undefined || program === undefined) {
  console.log(USAGE);
  process.exit(commit === "--help" ? 0 : 2);
}

const folder = mkdtempSync(join(tmpdir(), "triad-compare-"));
try {
  const rules = join(folder, "rules.mjs");
  const report = join(folder, "report");
  execFileSync(process.execPath, [FREEZE, String(FEATURE_LEVEL), commit, rules]);
  writeFileSync(report, "");

  const hook = new URL(`hook.ts?${new URLSearchParams({ rules, report })}`, import.meta.url);
  const NODE_OPTIONS = `${process.env["NODE_OPTIONS"] ?? ""} --import=${hook.href}`;
  const run = spawnSync(program, args, { stdio: "inherit", env: { ...process.env, NODE_OPTIONS } });
  if (run.error !== undefined) throw run.error;

  const lines = readFileSync(report, "utf8").split("\n").filter(Boolean);
  const differences = lines.filter((line) => line !== "=");
  for (const difference of new Set(differences)) console.log(difference);
  console.log(`${lines.length} entries and plans were compared. ${differences.length} differ.`);

  const hasPassed = run.status === 0 && lines.length > 0 && differences.length === 0;
  process.exitCode = hasPassed ? 0 : 1;
} finally {
  rmSync(folder, { recursive: true, force: true });
}
