/**
 * What commands must know about all steps of a task, without reading thousands of rounds: which steps may have work to undo, and which facts a called task has set.
 * A task from before level 4 has no such records, so its steps are read.
 */
import { CHECK_STEP, type FactsDelta } from "@triad/protocol";
import { keys } from "./keys.ts";
import type { CalledFactsRecord, UndoPage } from "./long-task-records.ts";
import type { TaskRecord } from "./records.ts";
import type { StateReader } from "./state-reader.ts";
import type { Transaction } from "./transaction.ts";

const PAGE_STEPS = 256;

const pageOf = (step: number): number => Math.floor((step - 1) / PAGE_STEPS);
const stepsAt = (tx: StateReader, key: string): readonly number[] => (tx.get(key) as UndoPage | undefined)?.steps ?? [];

/** The step has a call with an undo. The steps that have called its task can then be undone too. */
export function noteUndoable(tx: Transaction, task: string, step: number): void {
  const key = keys.undoPage(task, pageOf(step));
  const steps = stepsAt(tx, key);
  if (steps.includes(step)) return;
  if (step !== CHECK_STEP) tx.put(key, { steps: [...steps, step].sort((a, b) => a - b) });
  const parent = tx.task(task)?.parent;
  if (parent !== undefined && tx.task(parent.task) !== undefined) noteUndoable(tx, parent.task, parent.step);
}

/** The steps up to `last` that may have work to undo. The open step and the check of the message always count. */
export function* undoableSteps(tx: StateReader, task: TaskRecord, last: number, order: "oldestFirst" | "newestFirst"): Generator<number> {
  const pages = pageOf(last) + 1;
  if (order === "oldestFirst") yield CHECK_STEP;
  for (let i = 0; i < pages; i++) {
    const page = order === "oldestFirst" ? i : pages - 1 - i;
    const first = page * PAGE_STEPS + 1;
    const length = Math.min(PAGE_STEPS, last - first + 1);
    const noted = task.isIndexed === true ? new Set([...stepsAt(tx, keys.undoPage(task.id, page)), task.steps + 1]) : undefined;
    const steps = Array.from({ length }, (_, k) => first + k).filter((step) => noted?.has(step) ?? true);
    yield* order === "oldestFirst" ? steps : steps.reverse();
  }
  if (order === "newestFirst") yield CHECK_STEP;
}

function factsOfSteps(tx: StateReader, { id, steps }: TaskRecord): FactsDelta {
  const facts: Record<string, FactsDelta[string]> = {};
  for (let n = 1; n <= steps; n++) Object.assign(facts, tx.step(id, n)?.facts);
  return facts;
}

/** All that the steps of a called task have set. */
export function calledFacts(tx: StateReader, task: TaskRecord): FactsDelta {
  if (task.isIndexed !== true) return factsOfSteps(tx, task);
  return (tx.get(keys.calledFacts(task.id)) as CalledFactsRecord | undefined)?.facts ?? {};
}

/** A step is committed with these facts. Without them, the task has lost its last steps. */
export function noteFacts(tx: Transaction, task: TaskRecord, facts?: FactsDelta): void {
  if (task.parent === undefined || task.isIndexed !== true || (facts !== undefined && Object.keys(facts).length === 0)) return;
  tx.put(keys.calledFacts(task.id), { facts: facts === undefined ? factsOfSteps(tx, task) : { ...calledFacts(tx, task), ...facts } });
}

/** Call it for each step of a removed task, from the last to the first. */
export function removeIndex(tx: Transaction, task: string, step: number): void {
  const own = [...(step % PAGE_STEPS === 1 ? [keys.undoPage(task, pageOf(step))] : []), ...(step === 1 ? [keys.calledFacts(task)] : [])];
  for (const key of own) if (tx.get(key) !== undefined) tx.remove(key);
}
