/**
 * Measures the time from starting `triad dev` to its first answer, and the memory of its process at
 * that point: `scripts/triad bench first-answer [RUNS]`. Each run begins with an empty folder. The
 * first run fills the compile cache and does not count.
 */
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TriadClient } from "@triad/client";
import { urlOf } from "./path/one-process.ts";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import { exitWithHelpIfAsked } from "./shared/help.ts";
import { anonymousMib, rssMib } from "./shared/processes.ts";
import { medianAndRange } from "./shared/statistics.ts";

exitWithHelpIfAsked(import.meta.filename);
cleanUpAtExit();

const ROOT = join(import.meta.dirname, "..");
const RUNS = 7;

interface Start {
  readonly answerMs: number;
  readonly rssMib: number;
  readonly anonymousMib: number;
}

async function measureStart(): Promise<Start> {
  const folder = mkdtempSync(join(tmpdir(), "triad bench "));
  const startedMs = performance.now();
  const args = [
    "dev",
    join(ROOT, "bench", "shared", "noop-team.ts"),
    "--data-dir",
    join(folder, "data"),
  ];
  const child = spawn(
    process.execPath,
    [join(ROOT, "packages", "cli", "src", "main.ts"), ...args],
    {
      stdio: ["ignore", "pipe", "ignore"],
    },
  );
  const ended = new Promise<void>((resolve) => child.once("close", () => resolve()));
  try {
    const client = await TriadClient.connect({ url: await urlOf(child.stdout) });
    child.stdout.resume(); // discard the line that it prints for each task
    await (await client.submit({ input: JSON.stringify({ hops: 1, facts: 1 }) })).ended();
    return {
      answerMs: performance.now() - startedMs,
      rssMib: rssMib(child.pid ?? 0),
      anonymousMib: anonymousMib(child.pid ?? 0),
    };
  } finally {
    child.kill("SIGTERM");
    await ended;
    rmSync(folder, { recursive: true, force: true });
  }
}

const runs = Number(process.argv[2] ?? RUNS);
if (!Number.isInteger(runs) || runs < 1) {
  process.stderr.write(
    `bench first-answer [RUNS]: RUNS is the number of runs, at least 1 (default ${RUNS})\n`,
  );
  process.exit(2);
}
await measureStart();
const starts: Start[] = [];
for (let i = 0; i < runs; i++) starts.push(await measureStart());
const shown = (pick: (start: Start) => number): string => medianAndRange(starts.map(pick));
process.stdout.write(
  `first answer, ms: ${shown(({ answerMs }) => answerMs)}\nmemory, MiB: ${shown((start) => start.rssMib)}\n`,
);
process.stdout.write(`anonymous memory, MiB: ${shown((start) => start.anonymousMib)}\n`);
