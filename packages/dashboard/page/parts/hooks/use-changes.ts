/**
 * Tells a view when to read again: a number that rises only after news, so that a view sends no
 * requests while nothing happens.
 */
import type { TaskRow } from "@triad/protocol/words";
import { useEffect, useState } from "preact/hooks";
import { onTasks } from "../../live.ts";

/**
 * The number rises `everyMs` after the first news about a task that `concerns` accepts, or about
 * unnamed tasks. So it rises at most that often.
 */
export function useChanges(concerns: (row: TaskRow) => boolean, everyMs: number, key = ""): number {
  const [version, setVersion] = useState(0);
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const stop = onTasks((rows, more) => {
      if (!more && !rows.some(concerns)) return;
      timer ??= setTimeout(() => {
        timer = undefined;
        setVersion((before) => before + 1);
      }, everyMs);
    });
    return () => {
      stop();
      clearTimeout(timer);
    };
  }, [key, everyMs]);
  return version;
}
