/**
 * A worker may keep a step in memory while it waits for called agents. Its next start then needs
 * only the new results, so a thousand calls don't cost a thousand replays. The log is the same with
 * and without that: a worker that has lost the step asks for all results, and replays it.
 */

import type { Member } from "../records/records.ts";
import type { Application } from "../store/application.ts";
import {
  type JournalAddress,
  putJournal,
  readJournal,
  readUndeliveredResults,
} from "../store/journal.ts";

/** Call this before the member gives its worker back. */
export function keepStep(
  app: Application,
  place: JournalAddress,
  member: Member,
): Pick<Member, "kept"> {
  const journal = readJournal(app.tx, place);
  if (journal.fanOut === undefined) return {};
  const news = readUndeliveredResults(app.tx, place, member).map(({ n }) => n);
  putJournal(app, place, { ...journal, fanOut: { ...journal.fanOut, news } });
  return { kept: { start: member.start, workerToken: member.workerToken } };
}

/** Whether a worker keeps the latest start of this waiting member. */
export const isKept = ({ kept, start }: Member): boolean => kept?.start === start;

/** Whether this assigned member has returned to the worker that keeps its previous start. */
export const isResumed = ({ kept, start, workerToken }: Member): boolean =>
  kept?.start === start - 1 && kept.workerToken === workerToken;
