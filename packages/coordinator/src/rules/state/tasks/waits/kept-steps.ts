/**
 * A step that waits is usually replayed from its beginning to get the answer. With
 * a thousand calls, that is slow. So a worker may keep the suspended step in memory, and then needs
 * only the new results. This records which worker has it. It is only a cache: a worker that has
 * lost the step asks for all results, and replays it.
 *
 * A member is one agent's part in the step. `start` counts its assignments, and `workerToken`
 * identifies the worker's registration.
 */

import type { Member } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { type JournalAddress, readJournal } from "../../store/journal.ts";

/** Call this before the member gives its worker back. */
export function keepStep(
  app: Application,
  address: JournalAddress,
  member: Member,
): Pick<Member, "kept"> {
  if (readJournal(app.tx, address).fanOut === undefined) return {};
  return { kept: { start: member.start, workerToken: member.workerToken } };
}

/** Whether a worker keeps the latest start of this waiting member. */
export const isKept = ({ kept, start }: Member): boolean => kept?.start === start;

/** Whether this assigned member has returned to the worker that keeps its previous start. */
export const isResumed = ({ kept, start, workerToken }: Member): boolean =>
  kept?.start === start - 1 && kept.workerToken === workerToken;
