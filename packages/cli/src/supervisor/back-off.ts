/** Calculates when a process that died is started again. Pure. */

export interface BackOffTiming {
  readonly minMs: number;
  readonly maxMs: number;
  /** A process that lived this long starts again with the shortest delay. */
  readonly resetAfterMs: number;
}

/**
 * Short enough that a killed leader is back within an election, and long enough that a broken file
 * does not keep a core busy.
 */
export const BACK_OFF_DEFAULT: BackOffTiming = { minMs: 100, maxMs: 5_000, resetAfterMs: 10_000 };

/** Deaths in a row, including the latest one after `livedMs`. */
export function deathsInARow(before: number, livedMs: number, timing: BackOffTiming): number {
  return livedMs >= timing.resetAfterMs ? 1 : before + 1;
}

/** The delay starts at `minMs` and doubles with each further death in a row. */
export function restartDelayMs(deaths: number, timing: BackOffTiming): number {
  return Math.min(timing.maxMs, timing.minMs * 2 ** Math.min(Math.max(0, deaths - 1), 30));
}
