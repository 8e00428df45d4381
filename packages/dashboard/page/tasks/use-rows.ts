/**
 * A hook that reads the rows of the task list page by page, and updates them from the event stream.
 * A user who opens a task and comes back finds the list as it was.
 */
import type { TaskListView, TaskRow } from "@triad/protocol/words";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { ask } from "../cluster.ts";
import { onTasks } from "../live.ts";
import { hrefs, parseRoute } from "../route.ts";
import {
  bufferUpdates,
  type Filter,
  NO_ROWS,
  type Rows,
  withPage,
  withUpdates,
} from "../task-rows.ts";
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

/** A page that is being fetched. */
interface PageRequest {
  readonly controller: AbortController;
  /** The updates that have arrived meanwhile, by task. They may be newer than the page. */
  heard: ReadonlyMap<string, TaskRow>;
  /** The event stream has reported changes without sending their rows. */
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

/** The list is saved here, and kept up to date, while the user looks at one of its tasks. */
let savedList: List | undefined;
onTasks((updates, more) => {
  if (savedList === undefined) return;
  const rows = {
    ...withUpdates(savedList.rows, updates, savedList.filter),
    ...(more ? { isBehind: true } : {}),
  };
  savedList =
    parseRoute(location.hash).view === "conversation" ? { ...savedList, rows } : undefined;
});

function useList(filter: Filter) {
  const [restoredList] = useState(() =>
    savedList !== undefined && hrefs.tasks(savedList.filter) === hrefs.tasks(filter)
      ? savedList
      : undefined,
  );
  const [rows, setRows] = useState(restoredList?.rows ?? NO_ROWS);
  const [paging, setPaging] = useState<Paging>(
    restoredList?.paging ?? { state: "loading", next: undefined, examined: 0 },
  );
  const [position] = useState<Position>(restoredList?.position ?? { scrolled: 0, task: "" });
  const latest = useRef<List | undefined>(undefined);
  const isLoadingFirstPage = paging.state === "loading" && paging.next === undefined;
  latest.current = isLoadingFirstPage
    ? undefined
    : {
        filter,
        rows,
        position,
        paging: paging.state === "loading" ? { ...paging, state: "more" } : paging,
      };
  useLayoutEffect(() => {
    savedList = undefined;
    return () => {
      if (parseRoute(location.hash).view === "conversation") savedList = latest.current;
    };
  }, []);
  return { rows, setRows, paging, setPaging, position, isKept: useRef(restoredList !== undefined) };
}

export function useRows(filter: Filter) {
  const { rows, setRows, paging, setPaging, position, isKept: isRestored } = useList(filter);
  const [version, setVersion] = useState(0);
  const key = `${hrefs.tasks(filter)} ${version}`;
  const pendingRequest = useRef<PageRequest | undefined>(undefined);
  const begunAt = useRef(0);
  const fetchPage = (after: string | undefined): void => {
    pendingRequest.current?.controller.abort();
    const request: PageRequest = {
      controller: new AbortController(),
      heard: new Map(),
      more: false,
    };
    const { signal } = request.controller;
    pendingRequest.current = request;
    if (after === undefined) begunAt.current = performance.now();
    const examined = after === undefined ? 0 : paging.examined;
    setPaging({ state: "loading", next: after, examined });
    const ranked = after === undefined ? [] : rows.shown;
    const minimum = filter.order === undefined ? "" : formatMinimum(ranked, filter.order);
    ask<TaskListView>(pathOf(filter, after, PAGE) + minimum, { signal }).then(
      ({ tasks, next, examined: newlyExamined = 0 }) => {
        if (signal.aborted) return;
        pendingRequest.current = undefined;
        setRows((before) => {
          const base = after === undefined ? NO_ROWS : before;
          const currentRows = { ...base, isBehind: base.isBehind || request.more };
          return withPage(
            currentRows,
            tasks,
            next === undefined,
            [...request.heard.values()],
            filter,
          );
        });
        setPaging({
          state: next === undefined ? "end" : "more",
          next,
          examined: examined + newlyExamined,
        });
      },
      (error: unknown) => {
        if (signal.aborted) return;
        pendingRequest.current = undefined;
        // Rows of the previous filter must not be shown as this one's.
        if (after === undefined) setRows(NO_ROWS);
        setPaging({ state: "failed", next: after, error, examined });
      },
    );
  };
  const reload = (): void => setVersion((before) => before + 1);
  useLayoutEffect(() => {
    if (!isRestored.current) fetchPage(undefined);
    isRestored.current = false;
    return () => pendingRequest.current?.controller.abort();
  }, [key]);
  useEffect(
    () =>
      onTasks((updates, more) => {
        const request = pendingRequest.current;
        if (request !== undefined) request.heard = bufferUpdates(request.heard, updates);
        if (updates.length > 0) setRows((before) => withUpdates(before, updates, filter));
        if (!more) return;
        // The stream and the list have both just begun, so nobody has the mouse on a row yet.
        if (updates.length === 0 && performance.now() - begunAt.current < FRESH_MS) return reload();
        if (request !== undefined) request.more = true;
        setRows((before) => ({ ...before, isBehind: true }));
      }),
    [key],
  );
  // While a page is read, `paging` may still be that of the previous filter.
  const readOn = (): void =>
    pendingRequest.current === undefined ? fetchPage(paging.next) : undefined;
  return { rows, setRows, paging, position, readOn, reload };
}
