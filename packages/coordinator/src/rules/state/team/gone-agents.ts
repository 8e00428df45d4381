/**
 * A deployment may remove an agent or a skill that open tasks need. This fails those tasks, which
 * would otherwise wait for ever. There may be millions to check, so each command reads only a piece
 * (a batch) of them. A tick is an empty command that the leader proposes for such work. A suspended
 * task only waits for a person, a signal or a time.
 *
 * - G1: The command that changes the team reads the first piece, and each tick the next. Suspended
 *   tasks come last.
 * - G2: Until the last piece, a suspended task is also checked when a command changes it. So it
 *   can't wake and be missed.
 * - G3: Until then, any other task is checked before a command for it is applied.
 */

import { checkRequirements } from "../learning/candidates.ts";
import { keys } from "../records/keys.ts";
import type { Application } from "../store/application.ts";
import { RECORDS_OF_END, visitPiece } from "../store/postponed.ts";
import { endTask } from "../tasks/lifecycle/task-lifecycle.ts";
import { askToUndo } from "../tasks/undo/undo-by-hand.ts";

/** Starts to check all unfinished tasks, and reads the first piece (G1). */
export function beginGoneAgentScan(app: Application, removedAgents: readonly string[]): void {
  const meta = app.tx.meta();
  const names = [...new Set([...(meta.goneAgents?.names ?? []), ...removedAgents])];
  app.tx.put(keys.meta, { ...meta, goneAgents: { names, after: keys.opens } });
  continueGoneAgentScan(app);
}

/** Reads the next piece, if there is one. */
export function continueGoneAgentScan(app: Application): void {
  const { tx } = app;
  const { goneAgents } = tx.meta();
  if (goneAgents === undefined) return;
  const { names } = goneAgents;
  const check = (id: string): number => (failIfGone(app, id, names) ? RECORDS_OF_END : 1);
  const prefix = goneAgents.after.startsWith(keys.opens) ? keys.opens : keys.rests;
  let after = visitPiece(tx, prefix, goneAgents.after, check);
  // A suspended step has its agent, so it is read only if an agent is gone.
  if (after === undefined && prefix === keys.opens && names.length > 0)
    after = visitPiece(tx, keys.rests, keys.rests, check);
  const { goneAgents: _, ...meta } = tx.meta();
  tx.put(keys.meta, after === undefined ? meta : { ...meta, goneAgents: { names, after } });
}

/**
 * Checks a task that the scan may not have reached yet (G3). Returns whether the team can't serve
 * it.
 */
export function failIfUnchecked(app: Application, id: string): boolean {
  const { goneAgents } = app.tx.meta();
  if (goneAgents?.after.startsWith(keys.opens) !== true) return false;
  return app.tx.task(id)?.rests === undefined && failIfGone(app, id, goneAgents.names);
}

/**
 * Checks a suspended task that this command has written, and its callers, which wake with it (G2).
 */
export function failIfWoken(app: Application, id: string, removedAgents: readonly string[]): void {
  const task = app.tx.task(id);
  if (task?.rests === undefined) return;
  if (!app.undoing.includes(id)) failIfGone(app, id, removedAgents);
  if (task.parent !== undefined) failIfWoken(app, task.parent.task, removedAgents);
}

/**
 * Fails a task whose step is reserved for an agent that the new team lacks, or that nobody in the
 * team can take. Returns whether it is such a task.
 */
function failIfGone(app: Application, id: string, removedAgents: readonly string[]): boolean {
  const { tx } = app;
  // Read only now, because an earlier failure may have started this task.
  const task = tx.task(id);
  if (task === undefined || task.step === null) return false;
  // A rollback may have brought the agent back.
  const orphanedMember = task.step.members.find(
    ({ agent }) => agent !== null && removedAgents.includes(agent) && tx.agent(agent) === undefined,
  );
  const needsRouting = task.step.members.some((member) => member.agent === null);
  const error =
    orphanedMember !== undefined
      ? {
          code: "TRIAD_AGENT_UNKNOWN",
          message: `agent "${orphanedMember.agent}" is no longer in the team`,
        }
      : needsRouting
        ? checkRequirements(app, task, task.step.requires)
        : undefined;
  const conversation = error === undefined ? undefined : tx.conversation(task.conversation);
  if (error === undefined || conversation === undefined) return false;
  if (task.undoing === undefined) endTask(app, task, conversation, "failed", { error });
  else askToUndo(app, task, error);
  return true;
}
