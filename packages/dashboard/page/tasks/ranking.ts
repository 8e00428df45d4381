/**
 * Finds the slowest or the most expensive tasks. The cluster has no index for that, so the list is
 * read to its end. Each request asks only for tasks that can still enter the top 100.
 */
import type { TaskRow } from "@triad/protocol/words";

export const RANKED_MAX = 100;

export const ORDERS = {
  slowest: {
    label: "slowest",
    minimum: "durationMsMin",
    measure: ({ openedAt, endedAt = openedAt }: TaskRow): number =>
      Date.parse(endedAt) - Date.parse(openedAt),
  },
  dearest: {
    label: "most expensive",
    minimum: "costUsdMin",
    measure: ({ usage }: TaskRow): number => usage?.costUsd ?? 0,
  },
} as const;

export type Order = keyof typeof ORDERS;

export const parseOrder = (word: string): Order | undefined =>
  Object.hasOwn(ORDERS, word) ? (word as Order) : undefined;

export function rankRows(rows: readonly TaskRow[], order: Order): readonly TaskRow[] {
  const { measure } = ORDERS[order];
  return rows.toSorted((a, b) => measure(b) - measure(a)).slice(0, RANKED_MAX);
}

/** The part of a query that leaves out what can't beat the last of these rows. */
export function formatMinimum(ranked: readonly TaskRow[], order: Order): string {
  const { minimum, measure } = ORDERS[order];
  const last = ranked[RANKED_MAX - 1];
  return `&${minimum}=${last === undefined ? 0 : (Math.max(0, measure(last)) + 1e-9).toFixed(9)}`;
}
