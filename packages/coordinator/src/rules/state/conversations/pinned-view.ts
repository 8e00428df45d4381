/**
 * What a step sees of its conversation: the facts and events of its first start, in every replay
 * and in its undo. Other tasks go on while it waits for a person. Without this, it would ask about
 * one order and refund another.
 *
 * The step's own questions in the chat, and their answers, are added. A step whose first effect was
 * recorded by an earlier release sees the newest facts and events, because its records were made
 * with them.
 */
import { effectKind, type Facts } from "@triad/protocol";
import type { ConversationRecord, EffectRecord, Member, TaskRecord } from "../records/records.ts";
import type { Application } from "../store/application.ts";
import { isInGuardrailStep } from "../store/guardrail-state.ts";
import { type JournalAddress, putJournal, readJournal } from "../store/journal.ts";
import type { StateReader } from "../store/state-reader.ts";
import { readChangesSince, readFactsAt } from "./facts.ts";

export interface PinnedView {
  readonly conversation: ConversationRecord;
  readonly isPinned: boolean;
  /**
   * Its facts are not those that follow from its events, because it is made again after an undo.
   */
  readonly isMixed: boolean;
  /** The number of the last event that it sees. */
  readonly sees: number;
  /** The numbers of later events that are the task's own questions and answers, in order. */
  readonly answered: readonly number[];
  facts(): Facts;
}

/**
 * The view of a member of the task's open step. A score sees the conversation of the scored task.
 */
export function getPinnedView(tx: StateReader, task: TaskRecord, member: number): PinnedView {
  const scored = task.scores === undefined ? undefined : tx.task(task.scores.task);
  const conversation = tx.conversation((scored ?? task).conversation);
  const own = task.step?.members[member];
  if (conversation === undefined || task.step === null || own === undefined)
    throw new Error(`task ${task.id} has no open step`);
  const { n } = task.step;
  // The journal outlives the member, so it has the number once there is an effect.
  const journal = own.start <= 1 ? undefined : tx.journal(task.id, n, member);
  const pin =
    task.scores?.sees ?? (journal === undefined || journal.count === 0 ? own.sees : journal.sees);
  const first = pin ?? conversation.events;
  const sees = journal?.redone ?? first;
  const answered = (task.answered ?? []).flatMap((seq) => (seq > sees ? [seq, seq + 1] : []));
  const facts = (): Facts => {
    if (sees === first) return readFactsAt(tx, conversation, first);
    const setters = [...readChangesSince(tx, conversation, first, sees)].flatMap(
      (change) => change.setters,
    );
    const isOwn = new Set(
      setters.flatMap(([name, by, step]) => (by === task.id && step < n ? [name] : [])),
    );
    const then = Object.entries(readFactsAt(tx, conversation, first)).filter(
      ([name]) => !isOwn.has(name),
    );
    return Object.fromEntries([
      ...then,
      ...Object.entries(readFactsAt(tx, conversation, sees)).filter(([name]) => isOwn.has(name)),
    ]);
  };
  return {
    conversation,
    isPinned: pin !== undefined,
    isMixed: sees !== first,
    sees,
    answered,
    facts,
  };
}

export const isInRounds = (tx: StateReader, { strategy }: TaskRecord, agent: string): boolean =>
  strategy.kind === "single" && tx.agent(agent)?.manifest.instructed === "rounds";

function findLastModelCall(
  tx: StateReader,
  { task, step, member }: JournalAddress,
): EffectRecord | undefined {
  return tx
    .effects(task, step, member)
    .findLast((effect) => effectKind(effect).operation === "chat");
}

/**
 * The last event that a member sees in the start that begins now. A round is pinned only once its
 * model has answered. Other tasks may have paid since it failed, and a model that is asked anew
 * must know that.
 */
export function pinStart(
  app: Application,
  task: TaskRecord,
  { member, agent, sees, start }: Member,
): number {
  const newest = app.tx.conversation(task.conversation)?.events ?? 0;
  if (start === 0 || agent === null || task.step === null || task.undoing !== undefined)
    return sees ?? newest;
  if (isInGuardrailStep(task) || !isInRounds(app.tx, task, agent)) return sees ?? newest;
  const place = { task: task.id, step: task.step.n, member };
  const call = findLastModelCall(app.tx, place);
  if (call?.outcome?.kind === "returned" && call.again !== true) return sees ?? newest;
  const { redone: _, ...journal } = readJournal(app.tx, place);
  if (journal.sees !== undefined) putJournal(app, place, { ...journal, sees: newest });
  return newest;
}
