/**
 * Releases the steps of workers whose tokens are void. A worker may hold thousands, so the command
 * that voids a token reads only the first piece of the open tasks, and each tick the next. Until
 * then, `hasLostWorker` fences these steps.
 */

import { keys } from "../records/keys.ts";
import type { Application } from "../store/application.ts";
import { RECORDS_OF_END, visitPiece } from "../store/postponed.ts";
import { hasLostWorker, replaceMember } from "../tasks/assignment.ts";
import { loseAssignment } from "../tasks/steps.ts";
import { countDeath } from "../tasks/suspects.ts";
import { failIfUnchecked } from "./gone-agents.ts";

/** What the release of a step counts in a piece. */
const RECORDS_OF_RELEASE = 3;

/** Call this when a token has become void. */
export function releaseLostSteps(app: Application): void {
  app.tx.put(keys.meta, { ...app.tx.meta(), lostStepsAfter: keys.opens });
  releaseSomeSteps(app);
}

/** Reads the next piece, if there is one. */
export function releaseSomeSteps(app: Application): void {
  const { tx } = app;
  const { lostStepsAfter } = tx.meta();
  if (lostStepsAfter === undefined) return;
  const after = visitPiece(tx, keys.opens, lostStepsAfter, (id) => releaseTask(app, id));
  const { lostStepsAfter: _, ...meta } = tx.meta();
  tx.put(keys.meta, after === undefined ? meta : { ...meta, lostStepsAfter: after });
}

/** Returns what that counts in a piece. */
function releaseTask(app: Application, id: string): number {
  if (failIfUnchecked(app, id)) return RECORDS_OF_END;
  let records = 1;
  for (const { member: k } of app.tx.task(id)?.step?.members ?? []) {
    // The release of one member may change the others.
    const task = app.tx.task(id);
    const member = task?.step?.members[k];
    if (task === undefined || member === undefined || !hasLostWorker(app.tx, member)) continue;
    const counted = countDeath(app.tx, task, member);
    loseAssignment(app, replaceMember(task, counted), counted, false, []);
    records += RECORDS_OF_RELEASE;
  }
  return records;
}
