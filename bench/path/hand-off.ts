/**
 * Measures the hand-offs of one conversation: how long a hop takes, and whether hop 200 takes
 * longer than hop 2.
 */
import { hopTimesMs, LONG_HOPS, type Load } from "../shared/load.ts";
import { median, quantile } from "../shared/statistics.ts";

export interface HandOff {
  readonly chains: number;
  readonly hops: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly hop200OverHop2: number;
}

/**
 * Hops to include from each window's first hop on. A single hop would give only one sample per
 * chain.
 */
const WINDOW = 10;
const LATE = 200;
const EARLY = 2;

export async function measureHandOff(
  load: Load,
  chains: number,
  say: (text: string) => void,
): Promise<HandOff> {
  const all: (readonly number[])[] = [];
  await chain(load); // warm-up
  for (let n = 1; n <= chains; n++) {
    say(`chain ${n} of ${chains}`);
    all.push(await chain(load));
  }
  const hops = all.flat();
  return {
    chains,
    hops: LONG_HOPS,
    p50Ms: quantile(hops, 0.5),
    p99Ms: quantile(hops, 0.99),
    hop200OverHop2: windowRatio(all),
  };
}

async function chain(load: Load): Promise<readonly number[]> {
  const { task } = await load.submit(LONG_HOPS);
  return hopTimesMs(await load.starts(task));
}

/**
 * The median of hops 200 to 209 over all chains, divided by the median of hops 2 to 11. Hop n goes
 * from step n to step n + 1.
 */
export function windowRatio(chains: readonly (readonly number[])[]): number {
  const window = (from: number): number =>
    median(chains.flatMap((hops) => hops.slice(from - 1, from - 1 + WINDOW)));
  return window(LATE) / window(EARLY);
}
