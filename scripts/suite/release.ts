/**
 * `scripts/test release`: runs the parts one after the other, because parts that run side by side
 * time out. A whole run takes hours, so each commit keeps its logs and results, and a second run
 * continues with the parts that have not passed.
 */
import { execFileSync } from "node:child_process";
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { formatResult, type Part, type PartResult } from "./part.ts";

export interface ReleasePorts {
  /** The checkout. */
  readonly root: string;
  /** Runs a part in its own process, and passes its output to `write`. */
  run(part: Part, write: (text: string) => void): Promise<PartResult>;
  print(line: string): void;
}

type Row =
  | { readonly status: "passed" | "passed before" | "failed"; readonly result: PartResult }
  | { readonly status: "can't run"; readonly name: string; readonly reason: string };

const FOLDER = ".release";

/** @returns whether every part has passed. A part that can't run on this machine has not. */
export async function checkRelease(parts: readonly Part[], ports: ReleasePorts): Promise<boolean> {
  const { root, print } = ports;
  const commit = readCleanCommit(root);
  if (commit === undefined) {
    print("The checkout has uncommitted changes. Commit them, because results belong to a commit.");
    return false;
  }

  const folder = join(root, FOLDER, commit);
  mkdirSync(folder, { recursive: true });
  const rows: Row[] = [];
  for (const [index, part] of parts.entries()) {
    const log = relative(root, getLogFile(folder, part));
    print(`${index + 1} of ${parts.length}: ${part.name} (${log})`);
    const row = await checkPart(part, folder, ports);
    rows.push(row);
    print(formatRow(row));

    if (readCleanCommit(root) !== commit) {
      print(`The checkout has changed while ${part.name} ran, so its result does not count.`);
      return false;
    }
    if (row.status === "passed")
      writeFileSync(getPassFile(folder, part), JSON.stringify(row.result));
  }

  const passed = rows.filter(({ status }) => status === "passed" || status === "passed before");
  print("");
  for (const row of rows) print(formatRow(row));
  print(`\n${passed.length} of ${rows.length} parts have passed on ${commit}.`);
  print(`The logs are in ${relative(root, folder)}.`);
  return passed.length === rows.length;
}

const getLogFile = (folder: string, { name }: Part): string => join(folder, `${name}.log`);
const getPassFile = (folder: string, { name }: Part): string => join(folder, `${name}.json`);

async function checkPart(part: Part, folder: string, { root, run }: ReleasePorts): Promise<Row> {
  const passFile = getPassFile(folder, part);
  if (existsSync(passFile)) {
    const result = JSON.parse(readFileSync(passFile, "utf8")) as PartResult;
    return { status: "passed before", result };
  }

  const reason = part.leftOut?.(root);
  if (reason !== undefined) return { status: "can't run", name: part.name, reason };

  // A further run is appended, so that the log of a failure stays although the next run passes.
  const write = (text: string): void => appendFileSync(getLogFile(folder, part), text);
  write(`\n#### Started at ${new Date().toISOString()}\n`);
  const result = await run(part, write);
  return { status: result.failed === 0 ? "passed" : "failed", result };
}

function formatRow(row: Row): string {
  const details =
    row.status === "can't run" ? `${row.name}: ${row.reason}` : formatResult(row.result);
  return `${row.status.padEnd(15)}${details}`;
}

/** Returns undefined if the files differ from the commit. */
function readCleanCommit(root: string): string | undefined {
  const git = (...args: string[]): string =>
    execFileSync("git", args, { cwd: root, encoding: "utf8" }).trim();
  return git("status", "--porcelain") === "" ? git("rev-parse", "--short=12", "HEAD") : undefined;
}
