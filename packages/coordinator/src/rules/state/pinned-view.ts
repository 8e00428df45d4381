/**
 * What a step sees of its conversation: the facts and events of its first start, in every replay and in its undo. Other tasks go on while it waits for a
 * person. Without this, it would ask about one order and refund another.
 *
 * The step's own questions in the chat, and their answers, are added. A step whose first effect was recorded by an earlier release sees the newest facts and
 * events, because its records were made with them.
 */
import type { Facts } from "@triad/protocol";
import { factsAt } from "./facts.ts";
import type { ConversationRecord, Member, TaskRecord } from "./records.ts";
import type { StateReader } from "./state-reader.ts";

export interface PinnedView {
  readonly conversation: ConversationRecord;
  readonly isPinned: boolean;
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
  const pin = pinOf(tx, task.id, task.step.n, own);
  const sees = pin ?? conversation.events;
  const answered = (task.answered ?? []).flatMap((seq) => (seq > sees ? [seq, seq + 1] : []));
  return { conversation, isPinned: pin !== undefined, sees, answered, facts: () => factsAt(tx, conversation, sees) };
}

/** The journal outlives the member, so it has the number once there is an effect. */
function pinOf(tx: StateReader, task: string, step: number, { member, start, sees }: Member): number | undefined {
  const journal = start <= 1 ? undefined : tx.journal(task, step, member);
  return journal === undefined || journal.count === 0 ? sees : journal.sees;
}
