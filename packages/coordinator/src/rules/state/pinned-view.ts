/**
 * What a step sees of its conversation: the facts and events of its first start, in every replay and in its undo. Other tasks go on while it waits for a
 * person. Without this, it would ask about one order and refund another.
 *
 * The step's own questions in the chat, and their answers, are added. A step whose first effect was recorded by an earlier release sees the newest facts and
 * events, because its records were made with them.
 */
import type { Facts } from "@triad/protocol";
import { changesSince, factsAt } from "./facts.ts";
import type { ConversationRecord, TaskRecord } from "./records.ts";
import type { StateReader } from "./state-reader.ts";

export interface PinnedView {
  readonly conversation: ConversationRecord;
  readonly isPinned: boolean;
  /** Its facts are not those that follow from its events, because it is made again after an undo. */
  readonly isMixed: boolean;
  /** The number of the last event that it sees. */
  readonly sees: number;
  /** The numbers of later events that are the task's own questions and answers, in order. */
  readonly answered: readonly number[];
  facts(): Facts;
}

/** The view of a member of the task's open step. */
export function viewOf(tx: StateReader, task: TaskRecord, member: number): PinnedView {
  const conversation = tx.conversation(task.conversation);
  const own = task.step?.members[member];
  if (conversation === undefined || task.step === null || own === undefined) throw new Error(`task ${task.id} has no open step`);
  const { n } = task.step;
  // The journal outlives the member, so it has the number once there is an effect.
  const journal = own.start <= 1 ? undefined : tx.journal(task.id, n, member);
  const pin = journal === undefined || journal.count === 0 ? own.sees : journal.sees;
  const first = pin ?? conversation.events;
  const sees = journal?.redone ?? first;
  const answered = (task.answered ?? []).flatMap((seq) => (seq > sees ? [seq, seq + 1] : []));
  const facts = (): Facts => {
    if (sees === first) return factsAt(tx, conversation, first);
    const changes = [...changesSince(tx, conversation, first)].filter(
      (change) => change.task === task.id && change.step < n && change.after < sees,
    );
    const isOwn = new Set(changes.flatMap(({ before }) => before.map(([name]) => name)));
    const then = Object.entries(factsAt(tx, conversation, first)).filter(([name]) => !isOwn.has(name));
    return Object.fromEntries([...then, ...Object.entries(factsAt(tx, conversation, sees)).filter(([name]) => isOwn.has(name))]);
  };
  return { conversation, isPinned: pin !== undefined, isMixed: sees !== first, sees, answered, facts };
}
