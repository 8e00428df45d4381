/**
 * The statistics (evidence) by which variants and versions are compared: the sums of their scores,
 * and the latest values. Each conversation adds one value. Like all files of this folder, this runs
 * while the log is applied, so it uses only + − × ÷ to give every coordinator the same bits.
 */
import { type ScoreSums, sumsOf } from "@triad/protocol";

/**
 * How many of the latest conversations are kept. The number is from the paper on which Triad is
 * based.
 */
export const WINDOW = 100;

/** `by` is a short hash of the customer whose rating it is, or 0. */
type Recent = readonly [serial: number, value: number, by: number, at: number];

export interface Evidence extends ScoreSums {
  /** The number of the latest conversation. */
  readonly serial: number;
  /** The last WINDOW, oldest first. */
  readonly recent: readonly Recent[];
}

export const NO_EVIDENCE: Evidence = { count: 0, sum: 0, squares: 0, serial: 0, recent: [] };

export const CUSTOMER_MAX = 5;
export const DAY_MS = 86_400_000;

/**
 * Whether another conversation of this customer may count. One customer's ratings must not decide
 * for all.
 */
export function hasRoomFor({ recent }: Evidence, by: number, at: number): boolean {
  return (
    by === 0 || recent.filter((one) => one[2] === by && one[3] > at - DAY_MS).length < CUSTOMER_MAX
  );
}

/** Adds a conversation. Its number is the `serial` of the result. */
export function withValue(evidence: Evidence, value: number, by = 0, at = 0): Evidence {
  const { count, sum, squares, recent } = evidence;
  const serial = evidence.serial + 1;
  const latest: Recent = [serial, value, by, by === 0 ? 0 : at];
  return {
    count: count + 1,
    sum: sum + value,
    squares: squares + value * value,
    serial,
    recent: [...recent.slice(1 - WINDOW), latest],
  };
}

/** Replaces the value of conversation `serial`, or removes it if `after` is undefined. */
export function withChange(
  evidence: Evidence,
  serial: number,
  before: number,
  after: number | undefined,
): Evidence {
  const now = after ?? 0;
  const changed = (one: Recent): readonly Recent[] =>
    after === undefined ? [] : [[serial, after, one[2], one[3]]];
  return {
    ...evidence,
    count: evidence.count - Number(after === undefined),
    sum: evidence.sum - before + now,
    squares: evidence.squares - before * before + now * now,
    recent: evidence.recent.flatMap((one) => (one[0] === serial ? changed(one) : [one])),
  };
}

export function latest({ recent }: Evidence, count: number = WINDOW): ScoreSums {
  return sumsOf(recent.slice(-count).map((one) => one[1]));
}
