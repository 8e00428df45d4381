/**
 * A hook that fetches a path of the API for a view. When `version` changes, it fetches again, and
 * the old response stays visible meanwhile. When the path changes, there is no value until the new
 * response arrives.
 */
import { useEffect, useRef, useState } from "preact/hooks";
import { ask } from "../../cluster.ts";
import { Reread } from "../../reread.ts";

export interface QueryState<T> {
  readonly value: T | undefined;
  /** The error of the latest request. If there is also a value, that value is older. */
  readonly error: unknown;
  /** Fetches again. */
  readonly again: () => void;
}

/** Without a path, nothing is requested. */
export function useAnswer<T>(path: string | undefined, version: unknown = 0): QueryState<T> {
  const [state, setState] = useState<{
    readonly path: string | undefined;
    readonly value: T | undefined;
    readonly error: unknown;
  }>();
  const reread = useRef<Reread | undefined>(undefined);
  // A new path cancels the running request. A new `version` waits for it (R1 in reread.ts).
  useEffect(() => {
    if (path === undefined) return undefined;
    const controller = new AbortController();
    const { signal } = controller;
    const refetcher = new Reread(() =>
      ask<T>(path, { signal }).then(
        (value) => {
          if (!signal.aborted) setState({ path, value, error: undefined });
        },
        (error: unknown) => {
          if (!signal.aborted)
            setState((before) => ({
              path,
              value: before?.path === path ? before.value : undefined,
              error,
            }));
        },
      ),
    );
    reread.current = refetcher;
    return () => {
      reread.current = undefined;
      refetcher.stop();
      controller.abort();
    };
  }, [path]);
  useEffect(() => reread.current?.want(), [path, version]);
  const stateForPath = state?.path === path ? state : undefined;
  return {
    value: stateForPath?.value,
    error: stateForPath?.error,
    again: () => reread.current?.want(),
  };
}
