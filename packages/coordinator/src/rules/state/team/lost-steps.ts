/**
 * Takes the steps away from a worker that is down or has restarted, so that they can run elsewhere.
 *
 * It may hold thousands, too many for one command. So the open tasks are scanned in pieces, with
 * the cursor `lostStepsAfter`. Each tick (an empty command of the leader) reads the next piece.
 * Until then, `hasLostWorker` rejects the old worker's reports.
 */

import { keys } from "../records/keys.ts";
import type { Application } from "../store/application.ts";
import { RECORDS_OF_END, visitPiece } from "../store/postponed.ts";
import { hasLostWorker, replaceMember } from "../tasks/execution/assignment.ts";
import { loseAssignment } from "../tasks/failures/step-failures.ts";
import { countDeath } from "../tasks/failures/suspects.ts";
import { failIfUnchecked } from "./gone-agents.ts";

/** The cost of releasing one step, in a command's budget of records. */
const RECORDS_OF_RELEASE = 3;

/** Call this when a worker's registration has ended or was replaced. */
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

/** Releases the task's assignments on lost workers. Returns the cost in records. */
function releaseTask(app: Application, id: string): number {
  if (failIfUnchecked(app, id)) return RECORDS_OF_END;
  let records = 1;
  for (const { member: k } of app.tx.task(id)?.step?.members ?? []) {
    // The release of one member may change the others.
    const task = app.tx.task(id);
    const member = task?.step?.members[k];
    if (task === undefined || member === undefined || !hasLostWorker(app.tx, member)) continue;
    const counted = countDeath(app.tx, task, member);
    loseAssignment(app, replaceMember(task, counted), counted, false);
    records += RECORDS_OF_RELEASE;
  }
  return records;
}
