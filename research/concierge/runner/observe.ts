/**
 * Observes the running cluster from outside: commit latencies, commit index, and the memory of
 * every process.
 */
import { readFileSync } from "node:fs";
import type { ClusterView, TriadClient } from "@triad/client";
import { type Metrics, parseMetrics, quantileBetween, together } from "@triad/client/metrics";
import type { ClusterInfo } from "../../shared/demo-cluster.ts";

export interface Figures {
  readonly commitMs: { readonly p50: number; readonly p99: number };
  readonly commitIndex: number;
}

/** Resident memory of a process in MB (10^6 bytes). Undefined if the process has ended. */
export function rssMb(pid: number): number | undefined {
  try {
    const kib = /^VmRSS:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
    return kib === undefined ? undefined : Math.round((Number(kib) * 1024) / 1e5) / 10;
  } catch {
    // The process has ended, or this is not Linux.
    return undefined;
  }
}

/**
 * Memory of all running processes by name. A process with several roles is listed once, under its
 * first name.
 */
export function rssByProcess(info: ClusterInfo, view: ClusterView): Record<string, number> {
  const pids: [string, number | null][] = [
    ["supervisor", info.pids.supervisor],
    ["nats", info.pids.nats],
    ...view.coordinators.map(({ id, pid }): [string, number | null] => [id, pid]),
    ...view.workers.map(({ id, pid }): [string, number] => [id, pid]),
  ];
  const found: Record<string, number> = {};
  const seen = new Set<number | null>([null, 0]);
  for (const [name, pid] of pids) {
    const mb = pid === null || seen.has(pid) ? undefined : rssMb(pid);
    seen.add(pid);
    if (mb !== undefined) found[name] = mb;
  }
  return found;
}

const SCRAPE_TIMEOUT_MS = 5_000;

/** Commit latency from the coordinators' histograms. The values of killed processes are lost. */
export async function commitFigures(
  urls: readonly string[],
  client: TriadClient,
): Promise<Figures> {
  const scrapes: Metrics[] = [];
  for (const url of urls) {
    const response = await fetch(`${url}/metrics`, {
      signal: AbortSignal.timeout(SCRAPE_TIMEOUT_MS),
    }).catch(() => undefined);
    if (response?.ok) scrapes.push(parseMetrics(await response.text()));
  }
  const all = together(scrapes);
  const milliseconds = (q: number): number =>
    (quantileBetween(undefined, all, "triad_commit_seconds", q) ?? Number.NaN) * 1000;
  const view = await client.cluster();
  const commitIndex = Math.max(...view.coordinators.map((coordinator) => coordinator.commitIndex));
  return { commitMs: { p50: milliseconds(0.5), p99: milliseconds(0.99) }, commitIndex };
}
