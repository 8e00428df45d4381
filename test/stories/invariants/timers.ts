/** Timers: none is lost or fires twice, and none fires after it was moved or cleared. */

import { type Audit, type Entry, readRing } from "../actors/contract.ts";
import type { Play } from "../play.ts";

/** A repeating timer must ring so often before the story clears it. */
const REPEATS_MIN = 2;

interface PendingTimer extends Entry {
  rings: number;
}

/** Goes through the diary. Returns the timers that are set at its end, and the rings that had none. */
function readDiary({ diary }: Audit): { pending: PendingTimer[]; unexpected: Entry[] } {
  const timers = new Map<string, PendingTimer>();
  const unexpected: Entry[] = [];
  for (const entry of diary) {
    const { owner, event, id } = entry;
    const timer = timers.get(owner);
    if (event === "clear") timers.delete(owner);
    else if (event !== "ring") timers.set(owner, { ...entry, rings: 0 });
    else if (timer?.id !== id) unexpected.push(entry);
    else if (timer.event === "repeat") timer.rings++;
    else timers.delete(owner);
  }
  return { pending: [...timers.values()], unexpected };
}

export function listPendingTimers(
  { tasks }: Play,
  audit: Audit,
): readonly { readonly owner: string; readonly isAwaited: boolean }[] {
  // Its task had begun, and the user has stopped that answer before it could tell the diary.
  const wasStopped = (id: string): boolean =>
    tasks.rows.some(
      (row) => readRing(row.input) === id && row.status === "cancelled" && row.lastAgent !== null,
    );
  return readDiary(audit).pending.map(({ owner, event, id, rings }) => ({
    owner,
    isAwaited: event === "repeat" ? rings < REPEATS_MIN : !wasStopped(id),
  }));
}

export function checkTimers({ trace }: Play, audit: Audit): void {
  for (const { id, task } of readDiary(audit).unexpected)
    trace.fail(
      "timers/fires-unexpectedly",
      `${id} in ${trace.name(task)}: ${JSON.stringify(audit.diary)}`,
    );
}
