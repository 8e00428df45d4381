/**
 * A hook that tells a view when to fetch its data again. It returns a number that rises only after
 * the event stream has reported changed tasks, so a view sends no requests while nothing happens.
 */
import type { TaskRow } from "@triad/protocol/words";
import { useEffect, useState } from "preact/hooks";
import { onTasks } from "../../live.ts";

/**
 * The number rises `everyMs` after the first change of a task that `concerns` accepts, or of tasks
 * that the stream has not listed. So it rises at most once in that time.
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
