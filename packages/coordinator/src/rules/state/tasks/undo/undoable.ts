/**
 * A task that fails or is cancelled undoes its calls in reverse order, as a saga does. This
 * searches its recorded calls (effects) for the next step with something to undo, also inside the
 * tasks that it has called. undo.ts runs that step.
 */

import { CHECK_STEP, effectKind, SEQS_APART } from "@triad/protocol";
import { claimUndo, holdsWrite, ownsUndo } from "../../ledger/holders.ts";
import type { EffectRecord } from "../../records/effect-records.ts";
import { mayHaveHappened } from "../../records/effects/stored.ts";
import type { Member, OpenStep, TaskRecord } from "../../records/records.ts";
import type { Application } from "../../store/application.ts";
import { isCompletedMessage } from "../../store/callers.ts";
import type { StateReader } from "../../store/state-reader.ts";
import type { Transaction } from "../../store/transaction.ts";
import { isMarkedUndoable, listUndoableSteps, unmarkUndoable } from "../../store/undo-index.ts";
import { findWorkState, needsItsWork } from "../call-history/work-states.ts";
import { countMembers, createMember } from "../execution/members.ts";

/**
 * The newest step with work that can be undone. Of an ensemble, one member undoes its work at a
 * time, and the others count as finished.
 */
export function findStepToUndo(
  tx: StateReader,
  task: TaskRecord,
  newest: number = task.steps + 1,
): OpenStep | undefined {
  const memberCount = countMembers(task);
  for (const n of listUndoableSteps(tx, task, newest, "newestFirst")) {
    // An undo opens each step with a shared write once, to find out whether that is still needed.
    const isNew = task.undoing === undefined || (!task.undoing.mayAsk && n < newest);
    for (let memberIndex = memberCount - 1; memberIndex >= 0; memberIndex--) {
      const { putOffStart } = tx.journal(task.id, n, memberIndex) ?? {};
      // A step that was put off comes in the second pass (undo-passes.ts).
      const isDue =
        putOffStart === undefined
          ? hasWorkToUndo(tx, task, n, memberIndex, isNew ? hasUndo : mustUndo)
          : task.undoing?.mayAsk === true;
      if (!isDue) continue;
      const {
        agent = null,
        attempt = 1,
        start = 1,
        deaths,
      } = findMember(tx, task, n, memberIndex) ?? {};
      const others = Array.from(
        { length: memberIndex },
        (_, i): Member => ({ ...createMember(i, null), state: "finished" }),
      );
      return {
        n,
        requires: null,
        named: agent,
        // `deaths` counts the workers that died at this step. It is kept, because the undo may
        // repeat the call that killed them.
        members: [
          ...others,
          {
            ...createMember(memberIndex, agent),
            attempt,
            start: putOffStart ?? start,
            ...(deaths && { deaths }),
          },
        ],
      };
    }
  }
  return undefined;
}

function hasWorkToUndo(
  tx: StateReader,
  task: TaskRecord,
  step: number,
  member: number,
  counts: typeof hasUndo,
): boolean {
  const journal = tx.journal(task.id, step, member);
  if (journal === undefined) return false;
  // A subagent with work to undo marks the step that called it. So if this step is not marked, its
  // subagents, which may be thousands, need not be read.
  const skipsSubagents =
    journal.fanOut !== undefined &&
    task.isIndexed === true &&
    step !== CHECK_STEP &&
    !isMarkedUndoable(tx, task.id, step);
  return tx
    .effects(task.id, step, member)
    .some((effect) => (!skipsSubagents || effect.undo === true) && counts(tx, effect));
}

/**
 * Call this when a step is committed. If all its calls with an undo have failed, the step is
 * unmarked, so that no search needs to read it.
 */
export function settleUndoable(tx: Transaction, task: TaskRecord, n: number): void {
  if (!isMarkedUndoable(tx, task.id, n)) return;
  const effects = Array.from({ length: countMembers(task) }, (_, memberIndex) =>
    tx.effects(task.id, n, memberIndex),
  ).flat();
  // A called task from before level 4 has no index, so searching it could take too long.
  const isOld = ({ call }: EffectRecord): boolean =>
    call !== undefined && tx.task(call)?.isIndexed !== true;
  if (!effects.some((effect) => isOld(effect) || hasUndo(tx, effect)))
    unmarkUndoable(tx, task.id, n, false);
}

type MemberHistory = Pick<Member, "agent" | "attempt" | "start" | "deaths">;

/**
 * Who ran step `n`, and how often. CHECK_STEP runs the input guardrails, and has no step record.
 */
export function findMember(
  tx: StateReader,
  { id, step, check }: TaskRecord,
  n: number,
  memberIndex: number,
): MemberHistory | undefined {
  if (step?.n === n) return step.members[memberIndex];
  if (n === CHECK_STEP)
    return { agent: check?.agent ?? null, ...findLatestStart(tx.effects(id, n, memberIndex)) };
  const record = tx.step(id, n);
  const member = record?.members?.find((one) => one.member === memberIndex);
  return member === undefined
    ? record
    : { agent: member.agent, ...findLatestStart(tx.effects(id, n, memberIndex)) };
}

/** The latest attempt, and the number of the latest run (`start`), that recorded these effects. */
export function findLatestStart(
  effects: readonly EffectRecord[],
): Pick<Member, "attempt" | "start"> {
  // Each run of the step's code numbers its results in its own range of 2 * SEQS_APART.
  const starts = effects.map(({ seq = 0 }) => Math.floor(seq / (2 * SEQS_APART)));
  return {
    attempt: Math.max(1, ...effects.map(({ attempt }) => attempt)),
    start: Math.max(1, ...starts),
  };
}

/** Whether the call has work that can be undone. Another task may still need that work. */
export function hasUndo(tx: StateReader, record: EffectRecord): boolean {
  const { undo, undone, undoes, call } = record;
  // Most effects have no undo, and need not be read further.
  if ((undo ?? call) === undefined || undone || undoes !== undefined) return false;
  if (call === undefined) return holdsWrite(tx, record);
  if (!mayHaveHappened(record)) return false;
  const called = tx.task(call);
  return undo === true || (called !== undefined && hasCalledWorkToUndo(tx, called));
}

/** A message that an actor has completed is never rolled back. Only its handler's `undo` counts. */
export function hasCalledWorkToUndo(tx: StateReader, called: TaskRecord): boolean {
  if (isCompletedMessage(called)) return called.parent?.undo !== undefined;
  return called.undoing !== undefined || findStepToUndo(tx, called) !== undefined;
}

/** For a step whose undo has begun: whether that includes this call. */
export const mustUndo = (tx: StateReader, record: EffectRecord): boolean =>
  hasUndo(tx, record) && ownsUndo(tx, record);

/** Call this when a step is opened for its undo. It gets the shared writes that nobody else needs. */
export function claimUndos(app: Application, task: TaskRecord, step: number): void {
  const { tx } = app;
  const taskStates = {
    needsItsWork: (other: TaskRecord) => needsItsWork(tx, other),
    isUndoing: (other: TaskRecord) => findWorkState(tx, other) === "undoing",
  };
  for (let member = 0; member < countMembers(task); member++) {
    const place = { task: task.id, step, member };
    for (const effect of tx.effects(task.id, step, member))
      if (effect.undo) claimUndo(app, { task, place, effect }, taskStates);
  }
}

export const isExternalCall = (effect: EffectRecord): boolean =>
  effectKind(effect).work === "deed" || effect.call !== undefined;
