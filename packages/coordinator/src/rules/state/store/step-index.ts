/**
 * An index over a task's steps, in pages of 256. It says which steps have calls to undo, and which
 * facts (named values) a subagent task has set. If only step 7 of 5,000 has booked something, an
 * undo reads 20 pages instead of every step.
 *
 * A task from before feature level 4 gets its index when that is first needed (step-search.ts).
 * Until then, its steps are read. CHECK_STEP runs the input guardrails, and is in no page.
 */
import { CHECK_STEP, type FactsDelta } from "@triad/protocol";
import { keys } from "../records/keys.ts";
import type { CalledFactsRecord, SearchRecord, UndoPage } from "../records/long-task-records.ts";
import type { TaskRecord } from "../records/records.ts";
import type { StateReader } from "./state-reader.ts";
import type { Transaction } from "./transaction.ts";

export const PAGE_STEPS = 256;

const getPageNumber = (step: number): number => Math.floor((step - 1) / PAGE_STEPS);
const readPage = (tx: StateReader, key: string): UndoPage =>
  (tx.get(key) as UndoPage | undefined) ?? { steps: [], undone: [] };

export const readSearch = (tx: StateReader, task: string): SearchRecord | undefined =>
  tx.get(keys.search(task)) as SearchRecord | undefined;

export const isIndexed = (tx: StateReader, task: TaskRecord): boolean =>
  task.isIndexed === true || readSearch(tx, task.id)?.isDone === true;

/** Marks a step that has a call with an undo, and the step of each caller above it. */
export function markUndoable(tx: Transaction, task: string, step: number): void {
  const key = keys.undoPage(task, getPageNumber(step));
  const page = readPage(tx, key);
  if (page.steps.includes(step)) return;
  if (step !== CHECK_STEP) tx.put(key, { ...page, steps: [...page.steps, step] });
  const parent = tx.task(task)?.parent;
  if (parent !== undefined && tx.task(parent.task) !== undefined)
    markUndoable(tx, parent.task, parent.step);
}

export const isMarkedUndoable = (tx: StateReader, task: string, step: number): boolean =>
  readPage(tx, keys.undoPage(task, getPageNumber(step))).steps.includes(step);

/** The step has nothing to undo any more: it was undone, or its calls have failed. */
export function unmarkUndoable(
  tx: Transaction,
  task: string,
  step: number,
  isUndone: boolean,
): void {
  if (step === CHECK_STEP) return;
  const key = keys.undoPage(task, getPageNumber(step));
  const { steps, undone } = readPage(tx, key);
  tx.put(key, {
    steps: steps.filter((n) => n !== step),
    undone: isUndone && !undone.includes(step) ? [...undone, step] : undone,
  });
}

/**
 * The steps up to `last` that may have work to undo. The open step and CHECK_STEP always count.
 * @param lists `steps` for those still to undo, `undone` for those that were undone
 */
export function* listUndoableSteps(
  tx: StateReader,
  task: TaskRecord,
  last: number,
  order: "oldestFirst" | "newestFirst",
  lists: readonly (keyof UndoPage)[] = ["steps"],
): Generator<number> {
  const pageCount = getPageNumber(last) + 1;
  const hasPages = isIndexed(tx, task);
  if (order === "oldestFirst") yield CHECK_STEP;
  for (let i = 0; i < pageCount; i++) {
    const page = order === "oldestFirst" ? i : pageCount - 1 - i;
    const first = page * PAGE_STEPS + 1;
    const length = Math.min(PAGE_STEPS, last - first + 1);
    const record = hasPages ? readPage(tx, keys.undoPage(task.id, page)) : undefined;
    const indexedSteps =
      record && new Set([...lists.flatMap((list) => record[list]), task.steps + 1]);
    const steps = Array.from({ length }, (_, k) => first + k).filter(
      (step) => indexedSteps?.has(step) ?? true,
    );
    yield* order === "oldestFirst" ? steps : steps.reverse();
  }
  if (order === "newestFirst") yield CHECK_STEP;
}

/** What the steps of a page have set, up to step `last`. */
function readPageFacts(tx: StateReader, task: string, last: number): FactsDelta {
  const facts: Record<string, FactsDelta[string]> = {};
  for (let n = getPageNumber(last) * PAGE_STEPS + 1; n <= last; n++)
    Object.assign(facts, tx.step(task, n)?.facts);
  return facts;
}

/**
 * All that the steps of a called task have set. Only a full page counts, so a retry that goes back
 * has no record to correct.
 */
export function readCalledTaskFacts(tx: StateReader, { id, steps }: TaskRecord): FactsDelta {
  const facts: Record<string, FactsDelta[string]> = {};
  for (let page = 0; page <= getPageNumber(steps); page++) {
    const end = (page + 1) * PAGE_STEPS;
    const full =
      end > steps
        ? undefined
        : (tx.get(keys.calledFacts(id, page)) as CalledFactsRecord | undefined);
    Object.assign(facts, full?.facts ?? readPageFacts(tx, id, Math.min(end, steps)));
  }
  return facts;
}

/**
 * Stores the facts of a subagent task's page, if this step fills it. Call it once the step is
 * stored.
 */
export function indexCalledFacts(tx: Transaction, { id, parent }: TaskRecord, step: number): void {
  if (parent !== undefined && step % PAGE_STEPS === 0)
    tx.put(keys.calledFacts(id, getPageNumber(step)), { facts: readPageFacts(tx, id, step) });
}

/** Call it for each step of a removed task, from the last to the first. */
export function removeIndex(tx: Transaction, task: string, step: number): void {
  if (step % PAGE_STEPS !== 1) return;
  const pageKeys = [
    keys.undoPage(task, getPageNumber(step)),
    keys.calledFacts(task, getPageNumber(step)),
    ...(step === 1 ? [keys.search(task)] : []),
  ];
  for (const key of pageKeys) if (tx.get(key) !== undefined) tx.remove(key);
}
