/** The other side of subprocess.ts: takes one job, and sends its result. */

import { registerHooks } from "node:module";
import { Worker } from "node:worker_threads";
import type { OptionalPackage } from "@triad/protocol/internal";
import { CLOCK } from "../clock.ts";
import type { PackageLocations } from "./optional-packages.ts";
import type { FromJob, JobLimits, ToJob } from "./subprocess.ts";

export interface JobPorts {
  readonly packages: PackageLocations;
  read(name: string): Promise<Uint8Array>;
}

/** The parent ends a job that takes too long. This is for a step thread that is gone. */
const GRACE_MS = 10_000;

/**
 * Kills the process when it exceeds its memory or time, or loses its parent. Runs in its own
 * thread, because a job may block the main thread forever.
 */
const WATCHDOG = `
const { bytesMax, untilMs, parent } = process.getBuiltinModule("node:worker_threads").workerData;
setInterval(() => {
  if (process.memoryUsage.rss() > bytesMax || Date.now() > untilMs || process.ppid !== parent) process.kill(process.pid, "SIGKILL");
}, 20);`;

function watch({ memoryMib, timeMs }: JobLimits): void {
  const workerData = {
    bytesMax: memoryMib * 1024 * 1024,
    untilMs: CLOCK.wallMs() + timeMs + GRACE_MS,
    parent: process.ppid,
  };
  new Worker(WATCHDOG, { eval: true, workerData }).unref();
}

function findAt(packages: PackageLocations): void {
  registerHooks({
    resolve(specifier, context, next) {
      const parentURL = Object.hasOwn(packages, specifier)
        ? packages[specifier as OptionalPackage]
        : undefined;
      return next(specifier, parentURL === undefined ? context : { ...context, parentURL });
    },
  });
}

/** An error of `work` ends the process, and the parent reports it. */
export function serveJob<J>(work: (job: J, ports: JobPorts) => Promise<unknown>): void {
  const toParent = process.send?.bind(process);
  if (toParent === undefined) throw new Error("only a worker of Triad starts this program");
  const send = (message: FromJob): void => void toParent(message);
  const waiting: ((bytes: Uint8Array) => void)[] = [];
  const read = (need: string): Promise<Uint8Array> =>
    new Promise((resolve) => send({ n: waiting.push(resolve) - 1, need }));
  process.on("message", (message: ToJob) => {
    if ("bytes" in message) return waiting[message.n]?.(message.bytes);
    const { job, limits, packages } = message;
    watch(limits);
    findAt(packages);
    void work(job as J, { packages, read }).then((result) => send({ result }));
  });
}
