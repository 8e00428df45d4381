/**
 * Keeps the rows of the task list up to date with the changed rows (updates) that the event stream
 * reports.
 *
 * - T1: Rows never move under the mouse. A visible row is updated in place, and new tasks wait
 *   above the list until the user chooses to show them.
 * - T2: No change is lost silently. Updates that arrive while a page is being read are applied to
 *   that page. If more has changed than can be kept, `isBehind` is set.
 */
import { findFailedCall, type TaskRow, textSearch } from "@triad/protocol/words";
import { type Order, rankRows } from "./tasks/ranking.ts";

export interface Filter {
  /** Default: the newest first. */
  readonly order?: Order | undefined;
  readonly status: readonly string[];
  readonly agent: string;
  readonly q: string;
  /** The time span, as in the address; empty for no limit. */
  readonly since?: string;
  /** Only tasks in which a guardrail refused something. */
  readonly refused?: boolean | undefined;
  /** Only tasks in which the score of this name is below LOW_SCORE. */
  readonly low?: string | undefined;
  /** Only tasks with such a failed call, as in the API. */
  readonly failedCall?: string | undefined;
  /** Also the tasks that agents have called. */
  readonly subagents?: boolean | undefined;
}

/** A search for an agent, a text or a failed call always includes the tasks of subagents. */
export const listsSubagents = ({ subagents, agent, q, failedCall }: Filter): boolean =>
  subagents === true || agent !== "" || q !== "" || failedCall !== undefined;

export const LOW_SCORE = 0.5;

export interface Rows {
  readonly shown: readonly TaskRow[];
  /** New tasks that are not shown yet (T1), the newest first. */
  readonly waiting: readonly TaskRow[];
  /** More has changed than these rows hold; the list must be read again. */
  readonly isBehind: boolean;
  /** There are no further rows below. */
  readonly isWhole: boolean;
}

export const NO_ROWS: Rows = { shown: [], waiting: [], isBehind: false, isWhole: false };
/** The number of new tasks that are kept. With more, the list must be read again. */
const WAITING_MAX = 500;

/** Filters like the server, as far as a row's data allow. */
export function fits(row: TaskRow, filter: Filter): boolean {
  const { status, agent, q, refused, low, failedCall } = filter;
  if (row.calledBy !== undefined && !listsSubagents(filter)) return false;
  if (low !== undefined && (row.scores?.[low]?.score ?? 1) >= LOW_SCORE) return false;
  if (refused === true && row.refusal === undefined) return false;
  if (
    status.length > 0 &&
    !status.includes(row.waitsForPerson ? "waiting" : row.status) &&
    !(row.queued && status.includes("running"))
  )
    return false;
  const isInvolved =
    failedCall === undefined
      ? ["", row.firstAgent, row.lastAgent].includes(agent)
      : findFailedCall(row, failedCall, agent) !== undefined;
  if (!isInvolved) return false;
  // Rows don't contain the whole answer and the facts. Matches in those appear when the list is
  // read again.
  const texts = [
    row.input,
    row.answer,
    ...(row.failedCalls ?? []).flatMap(({ name, error }) => [name, error]),
    row.error?.code,
    row.error?.message,
    row.user,
    row.waitingFor?.question,
  ];
  return textSearch(q)(`${row.task}\n${row.conversation}`, [texts.join("\n")]);
}

const isOpen = ({ status }: TaskRow): boolean =>
  status === "queued" || status === "running" || status === "waiting";
const getSortTime = ({ openedAt, endedAt = openedAt }: TaskRow): number => Date.parse(endedAt);

/**
 * Whether the task belongs below the last visible row. Open tasks come first, then the most recent.
 * A later page will bring it.
 */
function isBelow(row: TaskRow, { shown, isWhole }: Rows): boolean {
  const last = shown.at(-1);
  if (isWhole || last === undefined) return false;
  return isOpen(row) === isOpen(last) ? getSortTime(row) < getSortTime(last) : isOpen(last);
}

/**
 * Applies updates. A row that no longer fits the filter stays visible until the list is read again.
 */
export function withUpdates(rows: Rows, updates: readonly TaskRow[], filter: Filter): Rows {
  const byId = new Map(updates.map((row) => [row.task, row]));
  const shown = rows.shown.map((row) => {
    const newer = byId.get(row.task);
    byId.delete(row.task);
    return newer ?? row;
  });
  const waiting = new Map(rows.waiting.map((row) => [row.task, row]));
  for (const [id, row] of byId) {
    waiting.delete(id);
    if (filter.order === undefined && fits(row, filter) && !isBelow(row, rows))
      waiting.set(id, row);
  }
  const newest = [...waiting.values()].sort(
    (a, b) => Date.parse(b.openedAt) - Date.parse(a.openedAt),
  );
  return {
    ...rows,
    shown,
    waiting: newest.slice(0, WAITING_MAX),
    isBehind: rows.isBehind || newest.length > WAITING_MAX,
  };
}

/** Moves the waiting tasks to the top of the list. */
export function showNewTasks(rows: Rows): Rows {
  return { ...rows, shown: [...rows.waiting, ...rows.shown], waiting: [] };
}

/**
 * Appends the next page, without tasks that are already in the list. `bufferedUpdates` arrived
 * while the page was read, and may be newer than the page.
 */
export function withPage(
  rows: Rows,
  page: readonly TaskRow[],
  isWhole: boolean,
  bufferedUpdates: readonly TaskRow[],
  filter: Filter,
): Rows {
  const listedIds = new Set([...rows.shown, ...rows.waiting].map(({ task }) => task));
  const shown = [...rows.shown, ...page.filter(({ task }) => !listedIds.has(task))];
  return withUpdates(
    {
      ...rows,
      shown: filter.order ? rankRows(shown, filter.order) : shown,
      isWhole,
      isBehind: rows.isBehind || bufferedUpdates.length >= WAITING_MAX,
    },
    bufferedUpdates,
    filter,
  );
}

/** Adds updates to the buffer, keeping the latest of each task and at most WAITING_MAX. */
export function bufferUpdates(
  bufferedUpdates: ReadonlyMap<string, TaskRow>,
  updates: readonly TaskRow[],
): ReadonlyMap<string, TaskRow> {
  return new Map(
    [...bufferedUpdates, ...updates.map((row) => [row.task, row] as const)].slice(-WAITING_MAX),
  );
}
