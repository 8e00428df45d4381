/**
 * Measures committed steps per second for a number of concurrent conversations, and each process's
 * processor time per step. The steps come from the coordinators' own counter (`triad_steps_total`,
 * which follows the log), not from the client.
 */
import { type Metrics, parseMetrics, total } from "@triad/client/metrics";
import { IS_BRIEF } from "../shared/brief.ts";
import { CHAIN_HOPS, type Load } from "../shared/load.ts";
import { anonymousMib, byName, cpuUs, type NamedProcess, rssMib } from "../shared/processes.ts";
import { median, quantile } from "../shared/statistics.ts";
import { histogramGain } from "./metrics.ts";
import type { Amounts } from "./options.ts";

export interface Throughput {
  readonly conversations: number;
  /** The median of all windows. */
  readonly stepsPerSecond: number;
  readonly windows: readonly number[];
  /** The hop time of chains that completed during the measurement; NaN if none did. */
  readonly hopP50Ms: number;
  readonly hopP99Ms: number;
  /** Elections during the measurement. If there was one, the result is not a steady state. */
  readonly elections: number;
  readonly commandsPerEntry: number;
  /** The time from an entry's proposal to its commit. */
  readonly commitP50Ms: number;
  readonly cpuUsPerStep: Readonly<Record<string, number>>;
  readonly rssMib: Readonly<Record<string, number>>;
  readonly anonymousMib: Readonly<Record<string, number>>;
}

/** Concurrent conversations. More than these would only share the same processors. */
export const WIDEST: number = IS_BRIEF ? 20 : 128;
export const WIDTHS: readonly number[] = [1, 16, WIDEST];

/** Values that were read at one moment. */
interface Reading {
  readonly atMs: number;
  readonly scrape: Metrics;
  readonly cpu: Readonly<Record<string, number>>;
}

export async function measureThroughput(
  load: Load,
  leader: string,
  processes: readonly NamedProcess[],
  conversations: number,
  amounts: Amounts,
): Promise<Throughput> {
  const read = async (): Promise<Reading> => {
    const scrape = await scrapeOf(load, leader);
    return { atMs: performance.now(), scrape, cpu: byName(processes, cpuUs) };
  };
  const busy = load.keepBusy(conversations, CHAIN_HOPS);
  await busy.orAfter(amounts.warmMs);
  const first = await read();
  const windows: number[] = [];
  let last = first;
  for (let n = 0; n < amounts.repetitions; n++) {
    await busy.orAfter(amounts.windowMs);
    const next = await read();
    windows.push(((stepsOf(next) - stepsOf(last)) / (next.atMs - last.atMs)) * 1000);
    last = next;
  }
  const memory = {
    rssMib: byName(processes, rssMib),
    anonymousMib: byName(processes, anonymousMib),
  };
  const hops = await busy.stop();
  const steps = stepsOf(last) - stepsOf(first);
  const commit = histogramGain(first.scrape, last.scrape, "triad_commit_seconds");
  return {
    conversations,
    stepsPerSecond: median(windows),
    windows,
    hopP50Ms: quantile(hops, 0.5),
    hopP99Ms: quantile(hops, 0.99),
    elections:
      (total(last.scrape, "triad_raft_term") ?? 0) - (total(first.scrape, "triad_raft_term") ?? 0),
    commandsPerEntry: steps / commit.count,
    commitP50Ms: commit.p50Ms,
    cpuUsPerStep: Object.fromEntries(
      Object.entries(last.cpu).map(([name, us]) => [name, (us - (first.cpu[name] ?? 0)) / steps]),
    ),
    ...memory,
  };
}

export async function scrapeOf(load: Load, url: string): Promise<Metrics> {
  return parseMetrics((await load.ask("GET", `${url}/metrics`)).text);
}

function stepsOf(reading: Reading): number {
  return total(reading.scrape, "triad_steps_total", { outcome: "committed" }) ?? 0;
}
