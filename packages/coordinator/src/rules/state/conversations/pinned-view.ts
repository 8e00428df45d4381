/**
 * Gives a step a snapshot of its conversation. A step's code may run several times: after a crash,
 * after a person's answer, or to undo its work. The field `start` counts these runs. Other tasks
 * may change the conversation in between, so without a snapshot the step could ask about one order
 * and refund another.
 *
 * So the view is pinned to the events and facts (named values) that the first run saw. `sees` is
 * the number of the view's last event. Only the task's own questions in the chat, and their
 * answers, are added. A step that recorded its first call (effect) before pinning existed sees the
 * newest state.
 */

import { effectKind, type Facts } from "@triad/protocol";
import type { EffectRecord } from "../records/effect-records.ts";
import type { ConversationRecord, Member, TaskRecord } from "../records/records.ts";
import { sortedEntries } from "../sorted-fields.ts";
import type { Application } from "../store/application.ts";
import { isInGuardrailStep } from "../store/guardrail-state.ts";
import { type JournalAddress, putJournal, readJournal } from "../store/journal.ts";
import type { StateReader } from "../store/state-reader.ts";
import { readChangesSince, readFactsAt } from "./facts.ts";

export interface PinnedView {
  readonly conversation: ConversationRecord;
  readonly isPinned: boolean;
  /**
   * The step is retried after an undo. It sees newer events, but of the newer facts only those that
   * its task's earlier steps have set.
   */
  readonly isMixed: boolean;
  /** The number of the last event that it sees. */
  readonly sees: number;
  /** The numbers of later events that are the task's own questions and answers, in order. */
  readonly answered: readonly number[];
  facts(): Facts;
}

/**
 * The view of one agent (member) of the task's open step. A task that computes a score sees the
 * conversation of the scored task.
 */
export function getPinnedView(tx: StateReader, task: TaskRecord, member: number): PinnedView {
  const scoredTask = task.scores === undefined ? undefined : tx.task(task.scores.task);
  const conversation = tx.conversation((scoredTask ?? task).conversation);
  const stepMember = task.step?.members[member];
  if (conversation === undefined || task.step === null || stepMember === undefined)
    throw new Error(`task ${task.id} has no open step`);
  const { n } = task.step;
  // Once the step has recorded a call, the pin is in its journal, where an undo still finds it.
  const journal = stepMember.start <= 1 ? undefined : tx.journal(task.id, n, member);
  const pin =
    task.scores?.sees ??
    (journal === undefined || journal.count === 0 ? stepMember.sees : journal.sees);
  const firstRunSeq = pin ?? conversation.events;
  // `redone` is the last event at the time of a retry after an undo.
  const sees = journal?.redone ?? firstRunSeq;
  // The task lists the events of its questions. Each answer is the next event.
  const answered = (task.answered ?? []).flatMap((seq) => (seq > sees ? [seq, seq + 1] : []));
  const facts = (): Facts => {
    if (sees === firstRunSeq) return readFactsAt(tx, conversation, firstRunSeq);
    const setters = [...readChangesSince(tx, conversation, firstRunSeq, sees)].flatMap(
      (change) => change.setters,
    );
    const namesSetByTask = new Set(
      setters.flatMap(([name, setterTask, step]) =>
        setterTask === task.id && step < n ? [name] : [],
      ),
    );
    const pinnedFacts = sortedEntries(readFactsAt(tx, conversation, firstRunSeq)).filter(
      ([name]) => !namesSetByTask.has(name),
    );
    return Object.fromEntries([
      ...pinnedFacts,
      ...sortedEntries(readFactsAt(tx, conversation, sees)).filter(([name]) =>
        namesSetByTask.has(name),
      ),
    ]);
  };
  return {
    conversation,
    isPinned: pin !== undefined,
    isMixed: sees !== firstRunSeq,
    sees,
    answered,
    facts,
  };
}

/** Whether each step of this agent is one round of a tool loop: a model call and its tool calls. */
export const isInRounds = (tx: StateReader, { strategy }: TaskRecord, agent: string): boolean =>
  strategy.kind === "single" && tx.agent(agent)?.manifest.instructed === "rounds";

export function findLastModelCall(
  tx: StateReader,
  { task, step, member }: JournalAddress,
): EffectRecord | undefined {
  return tx
    .effects(task, step, member)
    .findLast((effect) => effectKind(effect).operation === "chat");
}

/**
 * Whether the run that begins now gets a new snapshot, although its step has run before. A round of
 * a tool loop is pinned only once its model has answered, because a model that is asked anew must
 * know what has happened meanwhile, such as another task's payment or an undo.
 */
export function renewsSnapshot(
  tx: StateReader,
  task: TaskRecord,
  { member, agent, start }: Member,
): boolean {
  if (start === 0 || agent === null || task.step === null || task.undoing !== undefined)
    return false;
  if (isInGuardrailStep(task) || !isInRounds(tx, task, agent)) return false;
  const call = findLastModelCall(tx, { task: task.id, step: task.step.n, member });
  return call?.outcome?.kind !== "returned" || call.again === true;
}

/**
 * Returns the number of the last event that the step will see in the run that begins now. If the
 * step gets a new snapshot, this also moves the pin in the journal.
 */
export function pinStart(app: Application, task: TaskRecord, member: Member): number {
  const newestSeq = app.tx.conversation(task.conversation)?.events ?? 0;
  if (task.step === null || !renewsSnapshot(app.tx, task, member)) return member.sees ?? newestSeq;
  const address = { task: task.id, step: task.step.n, member: member.member };
  const { redone: _, ...journal } = readJournal(app.tx, address);
  if (journal.sees !== undefined) putJournal(app, address, { ...journal, sees: newestSeq });
  return newestSeq;
}
