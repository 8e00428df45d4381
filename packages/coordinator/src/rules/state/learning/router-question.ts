/**
 * If the router can't tell which agent a message is for, it may ask the user, such as "Is this
 * about billing or shipping?". A user who writes something else instead will not answer any more.
 * This finds the tasks that still wait for such an answer, so that the caller can cancel them.
 */
import { type OpenTask, ROUTING_AGENT } from "@triad/protocol";
import { listRecentTasks } from "../conversations/recent-tasks.ts";
import type { TaskRecord } from "../records/records.ts";
import { listOpenWaits } from "../store/journal.ts";
import type { StateReader } from "../store/state-reader.ts";
import { readRoutingSettings } from "./routing-feedback.ts";

/** The tasks whose question this message ends. */
export function listIgnoredQuestions(tx: StateReader, message: OpenTask): readonly TaskRecord[] {
  if (readRoutingSettings(tx) === undefined) return [];
  const conversation = tx.conversation(message.conversation);
  if (conversation === undefined || message.startAt !== undefined) return [];
  return listRecentTasks(tx, conversation).filter(
    ({ id, user, step, undoing }) =>
      user === message.user &&
      undoing === undefined &&
      step?.members[0]?.agent === ROUTING_AGENT &&
      listOpenWaits(tx, id, step).length > 0,
  );
}
