/**
 * Builds the step index of a task from before feature level 4, and of the tasks that it has called.
 * The index says which steps have work to undo and which facts they have set (step-index.ts). A
 * long task needs several commands for this, so the position is stored when the budget runs out.
 */
import { CHECK_STEP } from "@triad/protocol";
import { keys } from "../../records/keys.ts";
import type { WorkBudget } from "../../records/long-task-records.ts";
import type { TaskRecord } from "../../records/records.ts";
import { indexCalledFacts } from "../../store/called-facts.ts";
import { isIndexed, readSearch } from "../../store/step-index.ts";
import type { Transaction } from "../../store/transaction.ts";
import { markUndoable, unmarkUndoable } from "../../store/undo-index.ts";
import { hasUndo } from "../undo/undoable.ts";
import { countMembers } from "./members.ts";

/** Continues to build the task's index, and returns whether the index is complete. */
export function indexSteps(tx: Transaction, task: TaskRecord, budget: WorkBudget): boolean {
  if (isIndexed(tx, task)) return true;
  let next = readSearch(tx, task.id)?.next ?? CHECK_STEP;
  while (next <= task.steps + 1 && budget.records > 0 && indexStep(tx, task, next, budget)) next++;
  const isDone = next > task.steps + 1;
  tx.put(keys.search(task.id), { next, isDone });
  return isDone;
}

/** Indexes one step. Returns false if the budget ran out inside a task that the step has called. */
function indexStep(tx: Transaction, task: TaskRecord, n: number, budget: WorkBudget): boolean {
  const effects = Array.from({ length: countMembers(task) }, (_, k) =>
    tx.effects(task.id, n, k),
  ).flat();
  for (const { call } of effects) {
    const called = call === undefined ? undefined : tx.task(call);
    if (called !== undefined && !indexSteps(tx, called, budget)) return false;
  }
  budget.records -= countMembers(task) + effects.length;
  if (effects.some(({ undone }) => undone === true)) unmarkUndoable(tx, task.id, n, true);
  if (effects.some((effect) => hasUndo(tx, effect))) markUndoable(tx, task.id, n);
  if (n !== CHECK_STEP && n <= task.steps) indexCalledFacts(tx, task, n);
  return true;
}
