/**
 * The time axis of a run's tree. It is linear, so a call of 14 s is 35 times as wide as one of 0.4
 * s. The exception is a long wait for a person, a timer or the next message, during which nothing
 * runs. Such a wait is drawn shorter, so that the calls stay visible.
 */
import { duration, type TreeRow } from "@triad/protocol/words";

type Span = readonly [from: number, to: number];

/** Positions go from 0 to 1. */
export interface TimeAxis {
  readonly locate: (ms: number) => number;
  readonly waits: readonly { readonly left: number; readonly width: number; readonly ms: number }[];
  readonly ticks: readonly { readonly left: number; readonly label: string }[];
}

/** A wait is long if it takes at least this time, and this share of the time of all work. */
const LONG_MS = 1_000;
const LONG_SHARE = 0.25;
/** The room of one long wait, and of all of them. */
const WAIT_WIDTH = 0.12;
const WAITS_WIDTH = 0.36;
const LABEL_WIDTH = 0.14;
const TICKS_MAX = 6;
const TICK_STEPS_MS = [
  ...[1, 2, 5, 10, 20, 50, 100, 200, 500],
  ...[1, 2, 5, 10, 15, 30].map((seconds) => seconds * 1_000),
  ...[1, 2, 5, 10, 15, 30].map((minutes) => minutes * 60_000),
  ...[1, 2, 6, 12, 24].map((hours) => hours * 3_600_000),
];

const sumLengths = (spans: readonly Span[]): number =>
  spans.reduce((sum, [from, to]) => sum + to - from, 0);

/** The parts between `begin` and `end` that no span covers. */
function findGaps([begin, end]: Span, spans: readonly Span[]): readonly Span[] {
  const gaps: Span[] = [];
  let reached = begin;
  for (const [from, to] of [...spans.toSorted((a, b) => a[0] - b[0]), [end, end] as const]) {
    if (from > reached) gaps.push([reached, from]);
    reached = Math.max(reached, to);
  }
  return gaps;
}

function findLongWaits(rows: readonly TreeRow[], fullSpan: Span): readonly Span[] {
  const toSpan = ({ startMs, endMs = fullSpan[1] }: TreeRow): Span => [startMs, endMs];
  const isWait = ({ kind, state }: TreeRow): boolean =>
    kind === "question" || kind === "wait" || state === "waiting";
  const leaves = rows.filter((row, i) => (rows[i + 1]?.depth ?? 0) <= row.depth);
  const betweenTasks = findGaps(fullSpan, rows.filter(({ depth }) => depth === 0).map(toSpan));
  const withoutWaits = findGaps(fullSpan, [...leaves.filter(isWait).map(toSpan), ...betweenTasks]);
  const idle = findGaps(fullSpan, [
    ...withoutWaits,
    ...leaves.filter((row) => !isWait(row)).map(toSpan),
  ]);
  const longMs = Math.max(LONG_MS, LONG_SHARE * (sumLengths([fullSpan]) - sumLengths(idle)));
  return idle.filter(([from, to]) => to - from >= longMs);
}

/** @param nowMs where the rows end that still go on */
export function createAxis(rows: readonly TreeRow[], nowMs: number): TimeAxis {
  const begin = rows.reduce(
    (first, { startMs }) => Math.min(first, startMs),
    rows[0]?.startMs ?? 0,
  );
  const end = rows.reduce(
    (last, { startMs, endMs = nowMs }) => Math.max(last, startMs, endMs),
    begin + 1,
  );
  const waits = findLongWaits(rows, [begin, end]);
  const waitWidth = Math.min(WAIT_WIDTH, WAITS_WIDTH / waits.length);
  const widthPerMs = (1 - waitWidth * waits.length) / Math.max(1, end - begin - sumLengths(waits));
  const locate = (ms: number): number => {
    let [waitedMs, waitedWidth] = [0, 0];
    for (const [from, to] of waits) {
      if (ms <= from) break;
      const passed = Math.min(ms, to) - from;
      waitedMs += passed;
      waitedWidth += (waitWidth * passed) / (to - from);
    }
    return Math.min(1, (ms - begin - waitedMs) * widthPerMs + waitedWidth);
  };

  // After a wait, the ticks count anew.
  const stepMs = TICK_STEPS_MS.find((ms) => ms * widthPerMs >= 1 / TICKS_MAX) ?? end - begin;
  const ticks = findGaps([begin, end], waits).flatMap(([from, to]) =>
    Array.from({ length: TICKS_MAX }, (_, i) => i * stepMs)
      .filter((ms) => (to - from - ms) * widthPerMs >= LABEL_WIDTH && (ms > 0 || from === begin))
      .map((ms) => ({
        left: locate(from + ms),
        label: `${from === begin ? "" : "+"}${formatTick(ms)}`,
      })),
  );
  return {
    locate,
    ticks,
    waits: waits.map(([from, to]) => ({ left: locate(from), width: waitWidth, ms: to - from })),
  };
}

/** Drops a last unit that is 0, such as the seconds of a whole minute. */
const formatTick = (ms: number): string => (ms === 0 ? "0" : duration(ms).replace(/ 0 \w+$/, ""));
