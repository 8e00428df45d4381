/** A hook that reads the run trees of several tasks, and polls those that have not ended. */
import { expandTries } from "@triad/protocol/internal";
import type { RunTree, TreeRow } from "@triad/protocol/words";
import { useEffect, useRef, useState } from "preact/hooks";
import { ask } from "../cluster.ts";
import { Reread } from "../reread.ts";

/** The event stream does not report the calls inside a step, so a tree is polled this often. */
const RUNNING_MS = 1_000;
const WAITING_MS = 5_000;
/** A large tree is read less often, so that it takes little of its coordinator's time. */
const PAUSE_FACTOR = 5;

export interface Trees {
  readonly byTask: ReadonlyMap<string, RunTree>;
  readonly error: unknown;
  readonly again: () => void;
}

/**
 * A tree also changes with the statuses of the tasks that it links to. Only `completed` is final,
 * because a task that has ended otherwise may be retried.
 */
const isOpen = (tree: RunTree): boolean =>
  tree.rows.some(
    ({ endMs, links }) =>
      endMs === undefined || links?.some(({ status }) => status !== "completed"),
  );
const isRunning = (tree: RunTree): boolean => tree.rows.some(({ state }) => state === "running");

/** @param wanted each task with a text that changes if its tree must be read at once */
export function useTrees(wanted: ReadonlyMap<string, string>): Trees {
  const [state, setState] = useState<Omit<Trees, "again">>({ byTask: new Map(), error: undefined });
  const latest = useRef(wanted);
  latest.current = wanted;
  const reread = useRef<Reread | undefined>(undefined);

  useEffect(() => {
    const controller = new AbortController();
    const cache = new Map<string, { readonly version: string; readonly tree: RunTree }>();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const readTree = async ([task, version]: readonly [string, string]): Promise<void> => {
      const cached = cache.get(task);
      if (cached?.version === version && !isOpen(cached.tree)) return;
      const path = `/v1/tasks/${encodeURIComponent(task)}/tree`;
      cache.set(task, { version, tree: await ask<RunTree>(path, { signal: controller.signal }) });
    };
    const schedule = (pauseMs: number): void => {
      timer = setTimeout(() => (document.hidden ? schedule(RUNNING_MS) : poller.want()), pauseMs);
    };
    // `want()` asks for a run of this function. Runs never overlap.
    const poller = new Reread(async () => {
      clearTimeout(timer);
      const begunAt = performance.now();
      const results = await Promise.allSettled([...latest.current].map(readTree));
      if (controller.signal.aborted) return;
      for (const task of cache.keys()) if (!latest.current.has(task)) cache.delete(task);
      const trees = [...cache.values()].map(({ tree }) => tree);
      const error: unknown = results.find((result) => result.status === "rejected")?.reason;
      setState({ byTask: new Map([...cache].map(([task, { tree }]) => [task, tree])), error });
      if (error === undefined && !trees.some(isOpen)) return;
      const pauseMs = trees.some(isRunning) ? RUNNING_MS : WAITING_MS;
      schedule(
        error === undefined
          ? Math.max(pauseMs, PAUSE_FACTOR * (performance.now() - begunAt))
          : WAITING_MS,
      );
    });
    reread.current = poller;
    return () => {
      poller.stop();
      controller.abort();
      clearTimeout(timer);
    };
  }, []);
  useEffect(() => reread.current?.want(), [[...wanted].join()]);
  return { ...state, again: () => reread.current?.want() };
}

/**
 * Puts the trees on one clock, in milliseconds since the epoch. A subagent that came without its
 * calls gets them, if its own tree has been read.
 */
export function joinTrees(tasks: readonly string[], byTask: Trees["byTask"]): readonly TreeRow[] {
  const listRows = (task: string, depth: number): readonly TreeRow[] => {
    const { rows = [], openedAt = "" } = byTask.get(task) ?? {};
    const origin = Date.parse(openedAt);
    return expandTries(rows).flatMap((row) => {
      const shiftedRow = {
        ...row,
        depth: depth + row.depth,
        startMs: origin + row.startMs,
        ...(row.endMs !== undefined && { endMs: origin + row.endMs }),
      };
      if (!row.hasMore || !byTask.has(row.task)) return shiftedRow;
      const { hasMore: _, links: _links, ...subagentRow } = shiftedRow;
      const [head, ...calls] = listRows(row.task, shiftedRow.depth);
      return [{ ...head, ...subagentRow }, ...calls];
    });
  };
  return tasks.flatMap((task) => listRows(task, 0));
}
