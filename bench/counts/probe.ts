/**
 * Preloaded into each thread of the counted process. At each SIGUSR2, a thread writes a report of
 * its work since the last one into the folder COUNTS_FOLDER.
 */
import { renameSync, writeFileSync } from "node:fs";
import { type Profiler, Session } from "node:inspector";
import { join } from "node:path";
import { BroadcastChannel, isMainThread, MessagePort } from "node:worker_threads";

export interface Report {
  readonly scripts: readonly Profiler.ScriptCoverage[];
  /** The files of other packages that have run since the last report. */
  readonly libraryFiles: number;
  /** What `JSON.stringify` has returned. The texts are ASCII. */
  readonly jsonBytes: number;
  /** The bodies of the dispatches that the main thread has passed on, as the leader has sent them. */
  readonly dispatchedBytes: number;
}

const session = new Session();
session.connect();
session.post("Profiler.enable");
// Counting calls slows a thread down, so a run that needs only bytes goes without.
const callCount = process.env["COUNTS_CALLS"] === "true";
session.post("Profiler.startPreciseCoverage", { callCount });

const { stringify } = JSON;
let jsonBytes = 0;
let reports = 0;

JSON.stringify = (...args: unknown[]): string => {
  const text = Reflect.apply(stringify, JSON, args);
  jsonBytes += text?.length ?? 0;
  return text;
};

const { postMessage } = MessagePort.prototype;
let dispatchedBytes = 0;

MessagePort.prototype.postMessage = function (this: MessagePort, ...args: unknown[]): unknown {
  const [frames] = args;
  if (Array.isArray(frames))
    for (const frame of frames)
      if (frame?.kind === "run") dispatchedBytes += frame.dispatch.body.length;
  return Reflect.apply(postMessage, this, args);
};

function writeReport(n: number): void {
  const name = `${n}-${isMainThread ? "main" : "step"}`;
  const file = join(process.env["COUNTS_FOLDER"] ?? "", name);
  session.post("Profiler.takePreciseCoverage", (error, coverage) => {
    if (error !== null) throw error;
    const scripts = coverage.result.filter(({ url }) => url.includes("/node_modules/triad/lib/"));
    const packaged = coverage.result.filter(({ url }) => url.includes("/node_modules/"));
    const libraryFiles = packaged.length - scripts.length;
    const report: Report = { scripts, libraryFiles, jsonBytes, dispatchedBytes };
    writeFileSync(file, stringify(report));
    renameSync(file, `${file}.json`);
    jsonBytes = 0;
    dispatchedBytes = 0;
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
