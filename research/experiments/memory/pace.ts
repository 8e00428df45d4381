/**
 * Calculates the mean time from one step's start to the next while all conversations are running.
 *
 * Uses the periods within each conversation. Counting the steps in a time window would be biased:
 * conversations that started together step in waves, and a window can contain one wave too many or
 * too few. This once made small numbers of agents look up to 10 % faster than possible.
 */
import { mean } from "../../../bench/shared/statistics.ts";

/**
 * @param conversations the start of each step in nanoseconds, ascending, per conversation
 * @returns milliseconds
 */
export function stepMsOf(conversations: readonly (readonly bigint[])[]): number {
  const zero = conversations[0]?.[0] ?? 0n;
  const all = conversations.map((starts) => starts.map((at) => Number(at - zero) / 1e6));
  const allRun = Math.max(...all.map((starts) => starts[0]!));
  const oneEnds = Math.min(...all.map((starts) => starts.at(-1)!));
  const periods = all.flatMap((starts) =>
    starts.slice(1).map((next, i) => ({ from: starts[i]!, ms: next - starts[i]! })),
  );
  const together = periods.filter(({ from }) => from >= allRun && from < oneEnds);
  // If some conversations ended before the last one began, they never all ran together. Then use
  // all periods.
  return mean((together.length > 0 ? together : periods).map(({ ms }) => ms));
}
