/**
 * Fails the tasks that a changed team can't serve. Millions of tasks may rest, so those are read in
 * pieces.
 *
 * - G1: The command that changes the team reads all tasks that don't rest, and the first piece.
 *   Each tick reads the next piece.
 * - G2: Until the last piece, a resting task is also checked when a command changes it. So it can't
 *   wake and be missed.
 */

import { unservable } from "../learning/candidates.ts";
import { keys } from "../records/keys.ts";
import type { Application } from "../store/application.ts";
import { onePiece } from "../store/postponed.ts";
import { endTask } from "../tasks/task-lifecycle.ts";
import { askToUndo } from "../tasks/undo-by-hand.ts";

/** What the end of a task counts in a piece. */
const RECORDS_OF_END = 10;

/** Follows G1. A resting step has its agent, so it is read only if an agent is gone. */
export function failWhatIsGone(app: Application, gone: readonly string[]): void {
  const { tx } = app;
  for (const key of [...tx.list(keys.opens).keys()])
    failIfGone(app, key.slice(keys.opens.length), gone);
  if (gone.length === 0) return;
  const meta = tx.meta();
  tx.put(keys.meta, {
    ...meta,
    goneAgents: {
      names: [...new Set([...(meta.goneAgents?.names ?? []), ...gone])],
      after: keys.rests,
    },
  });
  failSomeResting(app);
}

/** Reads the next piece, if there is one. */
export function failSomeResting(app: Application): void {
  const { tx } = app;
  const { goneAgents } = tx.meta();
  if (goneAgents === undefined) return;
  const { names } = goneAgents;
  let { after } = goneAgents;
  let { records } = onePiece();
  for (const key of [...tx.first(keys.rests, records, after).keys()]) {
    if (records <= 0) break;
    records -= failIfGone(app, key.slice(keys.rests.length), names) ? RECORDS_OF_END : 1;
    after = key;
  }
  const { goneAgents: _, ...meta } = tx.meta();
  tx.put(keys.meta, records > 0 ? meta : { ...meta, goneAgents: { names, after } });
}

/**
 * Follows G2, for a task that this command has written. Its callers wake with it (resting.ts, R2).
 */
export function failIfWoken(app: Application, id: string, gone: readonly string[]): void {
  const task = app.tx.task(id);
  if (task?.rests === undefined) return;
  if (!app.undoing.includes(id)) failIfGone(app, id, gone);
  if (task.parent !== undefined) failIfWoken(app, task.parent.task, gone);
}

/**
 * Fails a task whose step is reserved for an agent that the new team lacks, or that nobody in the
 * team can take. Returns whether it is such a task.
 */
function failIfGone(app: Application, id: string, gone: readonly string[]): boolean {
  const { tx } = app;
  // Read only now, because an earlier failure may have started this task.
  const task = tx.task(id);
  if (task === undefined || task.step === null) return false;
  // A rollback may have brought the agent back.
  const lost = task.step.members.find(
    ({ agent }) => agent !== null && gone.includes(agent) && tx.agent(agent) === undefined,
  );
  const open = task.step.members.some((member) => member.agent === null);
  const error =
    lost !== undefined
      ? { code: "TRIAD_AGENT_UNKNOWN", message: `agent "${lost.agent}" is no longer in the team` }
      : open
        ? unservable(app, task, task.step.requires)
        : undefined;
  const conversation = error === undefined ? undefined : tx.conversation(task.conversation);
  if (error === undefined || conversation === undefined) return false;
  if (task.undoing === undefined) endTask(app, task, conversation, "failed", { error, picks: [] });
  else askToUndo(app, task, error);
  return true;
}
