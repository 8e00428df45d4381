/**
 * Calculates which rows of a long list to draw: the visible ones and a few around them. Blank space
 * replaces the others. Pure.
 */

export interface Window {
  readonly first: number;
  /** Index after the last row. */
  readonly end: number;
  readonly roomAbove: number;
  readonly roomBelow: number;
}

/** Extra rows beyond the edges, so that scrolling shows no gaps. */
const AROUND = 8;

export function windowOf(
  count: number,
  rowHeight: number,
  scrolled: number,
  height: number,
): Window {
  const first = Math.max(0, Math.min(count, Math.floor(scrolled / rowHeight) - AROUND));
  const end = Math.max(first, Math.min(count, Math.ceil((scrolled + height) / rowHeight) + AROUND));
  return { first, end, roomAbove: first * rowHeight, roomBelow: (count - end) * rowHeight };
}
