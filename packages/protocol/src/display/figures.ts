/** Formats numbers for people, always with their unit. Used by the dashboard and the CLI. */
import type { Usage } from "../api/api-types.ts";

const SECOND = 1_000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

/** Three significant digits without trailing zeros: 0.123, 12.3, 1,230. */
export function number(value: number): string {
  if (!Number.isFinite(value)) return "–";
  const size = Math.abs(value);
  const decimals = size === 0 || size >= 100 ? 0 : size >= 10 ? 1 : size >= 1 ? 2 : 3;
  // A real minus sign, because a hyphen is hard to see in a column of numbers.
  return Number(value.toFixed(decimals))
    .toLocaleString("en-GB", { maximumFractionDigits: 3 })
    .replace("-", "−");
}

export const whole = (value: number): string => Math.round(value).toLocaleString("en-GB");

/** Small amounts keep two digits, such as $0.000042. */
export function usd(value: number): string {
  if (value === 0) return "$0";
  return `$${value < 0.01 ? value.toLocaleString("en-GB", { minimumSignificantDigits: 2, maximumSignificantDigits: 2 }) : value.toFixed(2)}`;
}

/** Tokens cost nothing only if their model has no `price`. */
export function isCostUnknown({ tokensIn, tokensOut, costUsd }: Usage): boolean {
  return costUsd === 0 && tokensIn + tokensOut > 0;
}

/**
 * Sets `lacksPrices` for the sum of `a` and `b` if the sum has a cost, but that cost leaves out
 * tokens without a price.
 */
function markLackingPrices(a: Usage, b: Usage): Pick<Usage, "lacksPrices"> {
  const lacksAny = a.lacksPrices || b.lacksPrices || isCostUnknown(a) || isCostUnknown(b);
  return lacksAny && a.costUsd + b.costUsd > 0 ? { lacksPrices: true } : {};
}

export function sumUsage(a: Usage, b: Usage): Usage {
  return {
    tokensIn: a.tokensIn + b.tokensIn,
    tokensOut: a.tokensOut + b.tokensOut,
    costUsd: a.costUsd + b.costUsd,
    ...markLackingPrices(a, b),
  };
}

export function costWords(usage: Usage): string {
  if (isCostUnknown(usage)) return "unknown cost";
  return `${usage.lacksPrices ? "≥ " : ""}${usd(usage.costUsd)}`;
}

export function duration(ms: number): string {
  if (!Number.isFinite(ms)) return "–";
  if (ms < SECOND) return `${number(ms)} ms`;
  if (ms < MINUTE) return `${number(ms / SECOND)} s`;
  if (ms < HOUR) return `${Math.floor(ms / MINUTE)} min ${Math.floor((ms % MINUTE) / SECOND)} s`;
  if (ms < DAY) return `${Math.floor(ms / HOUR)} h ${Math.floor((ms % HOUR) / MINUTE)} min`;
  return `${Math.floor(ms / DAY)} d ${Math.floor((ms % DAY) / HOUR)} h`;
}

export const plural = (count: number, one: string, many = `${one}s`): string =>
  `${whole(count)} ${count === 1 ? one : many}`;

/**
 * The time left until a deadline: "in 19 min", "in 2 d 12 h". It is rounded to its smaller unit, so
 * a new deadline of three days reads "in 3 d".
 */
export function dueWords(dueAt: string | undefined, now: number): string {
  if (dueAt === undefined) return "no deadline";
  const ms = Date.parse(dueAt) - now;
  if (ms < SECOND) return "now";
  const unit = ms < MINUTE ? SECOND : ms < DAY ? MINUTE : HOUR;
  return `in ${duration(Math.round(ms / unit) * unit).replace(/ 0 \w+$/, "")}`;
}
