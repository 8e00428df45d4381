/**
 * Checks the machine: clock, open files, memory, processors, and the ports that a cluster would
 * use.
 */
import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { portFree } from "../nats/ports.ts";
import { type Finding, fail, ok, sizeText, warn } from "./finding.ts";

/**
 * If the wall clock moves by more than this in half a second, relative to the monotonic clock, it
 * is being set, not slewed.
 */
const CLOCK_JUMP_MS = 50;
const CLOCK_LOOK_MS = 500;

export async function checkClock(): Promise<Finding> {
  const [wall, steady] = [Date.now(), performance.now()];
  await new Promise((resolve) => setTimeout(resolve, CLOCK_LOOK_MS));
  return judgeClock(Date.now() - wall - (performance.now() - steady));
}

export function judgeClock(jumpMs: number): Finding {
  const values = { jumpMs: Math.round(jumpMs * 10) / 10 };
  if (Math.abs(jumpMs) > CLOCK_JUMP_MS)
    return warn(
      "clock",
      `the wall clock moved ${Math.round(jumpMs)} ms against the monotonic one within half a second`,
      "let NTP adjust it gradually (chrony, systemd-timesyncd): deadlines and retention depend on it",
      values,
    );
  return ok("clock", "the wall clock runs as steadily as the monotonic one", values);
}

/**
 * Each held request or stream needs a socket. NATS, the log and the other processes need about as
 * many files again.
 */
const OPEN_FILES_LOW = 4_096;
const OPEN_FILES_NONE = 512;

export function checkOpenFiles(): Finding | undefined {
  let text: string;
  try {
    text = readFileSync("/proc/self/limits", "utf8");
  } catch {
    return undefined; // only Linux has this file
  }
  const limit = /^Max open files\s+(\S+)/m.exec(text)?.[1];
  return limit === undefined
    ? undefined
    : judgeOpenFiles(limit === "unlimited" ? Number.POSITIVE_INFINITY : Number(limit));
}

export function judgeOpenFiles(limit: number): Finding {
  const summary = Number.isFinite(limit)
    ? `a process may open ${limit} files`
    : "a process may open any number of files";
  const values = { openFilesMax: Number.isFinite(limit) ? limit : null };
  const advice = "raise it: ulimit -n 65536, or LimitNOFILE= of the service";
  if (limit < OPEN_FILES_NONE) return fail("open files", summary, advice, values);
  return limit < OPEN_FILES_LOW
    ? warn("open files", summary, advice, values)
    : ok("open files", summary, values);
}

/** The six processes of a small cluster use about 100 MiB each. */
const MEMORY_BYTES_LOW: number = 1024 ** 3;
const MEMORY_BYTES_NONE: number = 256 * 1024 ** 2;

/** The memory that this process may still use, including a container's limit. */
export function checkMemory(): Finding {
  return judgeMemory(process.availableMemory());
}

export function judgeMemory(availableBytes: number): Finding {
  const summary = `${sizeText(availableBytes)} of memory available`;
  const values = { availableBytes };
  const advice =
    "three coordinators, two workers and a nats-server need about 600 MiB when idle: run fewer workers, or add memory";
  if (availableBytes < MEMORY_BYTES_NONE) return fail("memory", summary, advice, values);
  return availableBytes < MEMORY_BYTES_LOW
    ? warn("memory", summary, advice, values)
    : ok("memory", summary, values);
}

export function checkProcessors(): Finding {
  const count = availableParallelism();
  const summary = `${count} processor${count === 1 ? "" : "s"}`;
  return count < 2
    ? warn(
        "processors",
        summary,
        "a coordinator misses heartbeats while a worker uses the only processor: use at least two",
        {
          processors: count,
        },
      )
    : ok("processors", summary, { processors: count });
}

export async function checkPorts(host: string, ports: readonly number[]): Promise<Finding> {
  const free = await Promise.all(ports.map((port) => portFree(host, port)));
  const taken = ports.filter((_, index) => free[index] === false);
  const span = `${ports[0]}–${ports.at(-1)}`;
  if (taken.length > 0)
    return fail(
      "ports",
      `can't listen on ${host}, port ${taken.join(", ")}`,
      "choose other ports with --http, or stop the process that uses them",
      { taken },
    );
  return ok("ports", `ports ${span} on ${host} are free`, { ports: [...ports] });
}
