/** Maps numbers to positions on an axis, and formats its labels. */
import type { Axis } from "./panel.ts";

export interface Scale {
  readonly from: number;
  readonly to: number;
  readonly ticks: readonly number[];
  /** Returns 0 at `from` and 1 at `to`. Values outside are moved to the nearest end. */
  place(value: number): number;
}

const TICKS_ABOUT = 5;
/** Limits for a logarithmic axis, so that 10 ** n is never zero or infinite. */
const LOG_MIN = 1e-300;
const LOG_MAX = 1e300;

export function scaleOf(axis: Axis, values: readonly number[]): Scale {
  const finite = values.filter(Number.isFinite);
  return axis.scale === "log" ? logScale(axis, finite) : linearScale(axis, finite);
}

function linearScale(axis: Axis, values: readonly number[]): Scale {
  const lowest = axis.from ?? Math.min(0, ...values);
  const highest = Math.max(
    axis.to ?? Math.max(lowest, ...values),
    lowest + Number.EPSILON * Math.max(1, Math.abs(lowest)),
  );
  const span = highest > lowest + 1e-12 ? highest - lowest : 1;
  const step = niceStep(span / TICKS_ABOUT);
  const from = axis.from ?? Math.floor(lowest / step) * step;
  const to = axis.to ?? Math.max(from + step, Math.ceil(highest / step - 1e-9) * step);
  const ticks =
    axis.ticks ??
    range(Math.ceil(from / step - 1e-9), Math.floor(to / step + 1e-9)).map((n) => tidy(n * step));
  return { from, to, ticks, place: (value) => clamp((value - from) / (to - from)) };
}

function logScale(axis: Axis, values: readonly number[]): Scale {
  const positive = values
    .filter((value) => value > 0)
    .map((value) => Math.min(LOG_MAX, Math.max(LOG_MIN, value)));
  const from =
    axis.from ??
    (positive.length === 0 ? 1 : 10 ** Math.floor(Math.log10(Math.min(...positive)) + 1e-9));
  const to =
    axis.to ?? Math.max(10 * from, 10 ** Math.ceil(Math.log10(Math.max(...positive, from)) - 1e-9));
  const [low, high] = [Math.log10(from), Math.log10(to)];
  const decades = range(Math.ceil(low - 1e-9), Math.floor(high + 1e-9));
  const every = Math.max(1, Math.ceil(decades.length / (TICKS_ABOUT + 2)));
  const ticks = axis.ticks ?? decades.filter((_, i) => i % every === 0).map((n) => tidy(10 ** n));
  return {
    from,
    to,
    ticks,
    place: (value) => (value > 0 ? clamp((Math.log10(value) - low) / (high - low)) : 0),
  };
}

/** The next number at or above that is 1, 2 or 5 times a power of ten. */
function niceStep(atLeast: number): number {
  const power = 10 ** Math.floor(Math.log10(atLeast));
  return ([1, 2, 5].find((step) => step * power >= atLeast * (1 - 1e-9)) ?? 10) * power;
}

/** Removes rounding errors in the last digits. */
function tidy(value: number): number {
  return Number(value.toPrecision(12));
}

/** Limits a position to 0 … 1. NaN becomes 0. */
function clamp(share: number): number {
  return share >= 0 ? Math.min(1, share) : 0;
}

function range(from: number, to: number): readonly number[] {
  return Array.from({ length: Math.max(0, to - from + 1) }, (_, i) => from + i);
}

/** Formats a number as a short axis label: 0.05, 1,000, 2e6. */
export function label(value: number): string {
  const size = Math.abs(value);
  if (value === 0) return "0";
  if (size >= 1e6 || size < 1e-3)
    return value
      .toExponential(Number(value.toPrecision(3)) === Number(value.toPrecision(1)) ? 0 : 1)
      .replace("e+", "e");
  if (size >= 1_000)
    return Math.round(value)
      .toString()
      .replace(/\B(?=(\d{3})+$)/g, ",");
  return String(Number(value.toPrecision(3)));
}
