/**
 * A hook that reads the rows of the task list page by page, and updates them from the event stream.
 * A user who opens a task and comes back finds the list as it was.
 */
import type { TaskListView, TaskRow } from "@triad/protocol/words";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { ask } from "../cluster.ts";
import { onTasks } from "../live.ts";
import { hrefs, parseRoute } from "../route.ts";
import { type Filter, heardMore, NO_ROWS, type Rows, withPage, withUpdates } from "../task-rows.ts";
import { formatMinimum } from "./ranking.ts";
import { pathOf } from "./task-query.ts";

const PAGE = 100;
/** A list younger than this may be read again without asking the reader. */
const FRESH_MS = 3_000;

interface Paging {
  readonly state: "loading" | "more" | "end" | "failed";
  readonly next: string | undefined;
  readonly error?: unknown;
  /** Tasks that the pages so far have examined. */
  readonly examined: number;
}

/**
 * A page that is being read, and the news that arrived meanwhile, which may be newer than the page.
 */
interface Reading {
  readonly controller: AbortController;
  heard: ReadonlyMap<string, TaskRow>;
  more: boolean;
}

/** Where the reader is in the list. */
export interface Position {
  scrolled: number;
  task: string;
}

interface List {
  readonly filter: Filter;
  readonly rows: Rows;
  readonly paging: Paging;
  readonly position: Position;
}

/** The list that the reader has left for one of its tasks. */
let left: List | undefined;
onTasks((news, more) => {
  if (left === undefined) return;
  const rows = {
    ...withUpdates(left.rows, news, left.filter),
    ...(more ? { isBehind: true } : {}),
  };
  left = parseRoute(location.hash).view === "conversation" ? { ...left, rows } : undefined;
});

function useList(filter: Filter) {
  const [kept] = useState(() =>
    left !== undefined && hrefs.tasks(left.filter) === hrefs.tasks(filter) ? left : undefined,
  );
  const [rows, setRows] = useState(kept?.rows ?? NO_ROWS);
  const [paging, setPaging] = useState<Paging>(
    kept?.paging ?? { state: "loading", next: undefined, examined: 0 },
  );
  const [position] = useState<Position>(kept?.position ?? { scrolled: 0, task: "" });
  const latest = useRef<List | undefined>(undefined);
  const isFirst = paging.state === "loading" && paging.next === undefined;
  latest.current = isFirst
    ? undefined
    : {
        filter,
        rows,
        position,
        paging: paging.state === "loading" ? { ...paging, state: "more" } : paging,
      };
  useLayoutEffect(() => {
    left = undefined;
    return () => {
      if (parseRoute(location.hash).view === "conversation") left = latest.current;
    };
  }, []);
  return { rows, setRows, paging, setPaging, position, isKept: useRef(kept !== undefined) };
}

export function useRows(filter: Filter) {
  const { rows, setRows, paging, setPaging, position, isKept } = useList(filter);
  const [version, setVersion] = useState(0);
  const key = `${hrefs.tasks(filter)} ${version}`;
  const reading = useRef<Reading | undefined>(undefined);
  const begunAt = useRef(0);
  const read = (after: string | undefined): void => {
    reading.current?.controller.abort();
    const own: Reading = { controller: new AbortController(), heard: new Map(), more: false };
    const { signal } = own.controller;
    reading.current = own;
    if (after === undefined) begunAt.current = performance.now();
    const examined = after === undefined ? 0 : paging.examined;
    setPaging({ state: "loading", next: after, examined });
    const ranked = after === undefined ? [] : rows.shown;
    const minimum = filter.order === undefined ? "" : formatMinimum(ranked, filter.order);
    ask<TaskListView>(pathOf(filter, after, PAGE) + minimum, { signal }).then(
      ({ tasks, next, examined: more = 0 }) => {
        if (signal.aborted) return;
        reading.current = undefined;
        setRows((before) => {
          const base = after === undefined ? NO_ROWS : before;
          const known = { ...base, isBehind: base.isBehind || own.more };
          return withPage(known, tasks, next === undefined, [...own.heard.values()], filter);
        });
        setPaging({ state: next === undefined ? "end" : "more", next, examined: examined + more });
      },
      (error: unknown) => {
        if (signal.aborted) return;
        reading.current = undefined;
        // Rows of the previous filter must not be shown as this one's.
        if (after === undefined) setRows(NO_ROWS);
        setPaging({ state: "failed", next: after, error, examined });
      },
    );
  };
  const reload = (): void => setVersion((before) => before + 1);
  useLayoutEffect(() => {
    if (!isKept.current) read(undefined);
    isKept.current = false;
    return () => reading.current?.controller.abort();
  }, [key]);
  useEffect(
    () =>
      onTasks((news, more) => {
        const own = reading.current;
        if (own !== undefined) own.heard = heardMore(own.heard, news);
        if (news.length > 0) setRows((before) => withUpdates(before, news, filter));
        if (!more) return;
        // The stream and the list have both just begun, so nobody has the mouse on a row yet.
        if (news.length === 0 && performance.now() - begunAt.current < FRESH_MS) return reload();
        if (own !== undefined) own.more = true;
        setRows((before) => ({ ...before, isBehind: true }));
      }),
    [key],
  );
  // While a page is read, `paging` may still be that of the previous filter.
  const readOn = (): void => (reading.current === undefined ? read(paging.next) : undefined);
  return { rows, setRows, paging, position, readOn, reload };
}
