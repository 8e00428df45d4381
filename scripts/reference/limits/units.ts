/** Writes the sizes and times of limits in their largest whole unit. */
import { whole } from "../../../packages/protocol/src/display/figures.ts";

/** What is limited, and its limit. Both are Markdown. */
export type LimitRows = Readonly<Record<string, string>>;

type Units = readonly (readonly [factor: number, one: string, several?: string])[];

const SIZES: Units = [
  [1024 ** 3, "GiB"],
  [1024 ** 2, "MiB"],
  [1024, "KiB"],
  [1, "byte", "bytes"],
];
const TIMES: Units = [
  [86_400_000, "day", "days"],
  [3_600_000, "hour", "hours"],
  [60_000, "minute", "minutes"],
  [1_000, "second", "seconds"],
  [1, "ms"],
];

function format(amount: number, units: Units): string {
  const unit = units.find(([factor]) => amount % factor === 0);
  if (unit === undefined) throw new Error(`the limit ${amount} is no whole number`);
  const [factor, one, several = one] = unit;
  return `${whole(amount / factor)} ${amount === factor ? one : several}`;
}

export const size = (bytes: number): string => format(bytes, SIZES);
export const time = (ms: number): string => format(ms, TIMES);
