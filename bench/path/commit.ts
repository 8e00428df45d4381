/**
 * Measures durable commits, one at a time. The leader's metric `triad_commit_seconds` covers the
 * time from appending a proposal to its commit on a majority, as precisely as the histogram's
 * buckets allow. The client's time also includes HTTP, checks and the reply.
 */
import type { Load } from "../shared/load.ts";
import { quantile } from "../shared/statistics.ts";
import { type HistogramGain, histogramGain } from "./metrics.ts";
import { scrapeOf } from "./throughput.ts";

export interface Commit {
  readonly submits: number;
  readonly inProcess: HistogramGain;
  /** The leader's flush of an entry, while both followers flush theirs to the same disk. */
  readonly flush: HistogramGain;
  readonly submitP50Ms: number;
  readonly submitP99Ms: number;
}

export async function measureCommit(load: Load, leader: string, submits: number): Promise<Commit> {
  const one = async (): Promise<number> => {
    const chain = await load.submit(1, { url: leader });
    // Wait for its step's commit too, so that nothing else is in flight.
    await load.starts(chain.task, { url: leader });
    return chain.submitMs;
  };
  for (let n = 0; n < submits / 5; n++) await one(); // warm-up
  const before = await scrapeOf(load, leader);
  const samples: number[] = [];
  for (let n = 0; n < submits; n++) samples.push(await one());
  const after = await scrapeOf(load, leader);
  return {
    submits,
    inProcess: histogramGain(before, after, "triad_commit_seconds"),
    flush: histogramGain(before, after, "triad_fsync_seconds"),
    submitP50Ms: quantile(samples, 0.5),
    submitP99Ms: quantile(samples, 0.99),
  };
}
