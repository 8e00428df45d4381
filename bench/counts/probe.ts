/**
 * Preloaded into each thread of the counted process. At each SIGUSR2, a thread writes a report of
 * its work since the last one into the folder COUNTS_FOLDER.
 */
import { renameSync, writeFileSync } from "node:fs";
import { type Profiler, Session } from "node:inspector";
import { join } from "node:path";
import { BroadcastChannel, isMainThread } from "node:worker_threads";

export interface Report {
  readonly scripts: readonly Profiler.ScriptCoverage[];
  /** What `JSON.stringify` has returned. The texts are ASCII. */
  readonly jsonBytes: number;
}

const session = new Session();
session.connect();
session.post("Profiler.enable");
session.post("Profiler.startPreciseCoverage", { callCount: true });

const { stringify } = JSON;
let jsonBytes = 0;
let reports = 0;

JSON.stringify = (...args: unknown[]): string => {
  const text = Reflect.apply(stringify, JSON, args);
  jsonBytes += text?.length ?? 0;
  return text;
};

function writeReport(n: number): void {
  const name = `${n}-${isMainThread ? "main" : "step"}`;
  const file = join(process.env["COUNTS_FOLDER"] ?? "", name);
  session.post("Profiler.takePreciseCoverage", (error, coverage) => {
    if (error !== null) throw error;
    const scripts = coverage.result.filter(({ url }) => url.includes("/node_modules/triad/lib/"));
    writeFileSync(file, stringify({ scripts, jsonBytes } satisfies Report));
    renameSync(file, `${file}.json`);
    jsonBytes = 0;
  });
}

const channel = new BroadcastChannel("counts");
channel.onmessage = ({ data }) => writeReport(data);
channel.unref();
if (isMainThread)
  process.on("SIGUSR2", () => {
    channel.postMessage(reports);
    writeReport(reports++);
  });
