/**
 * Stores the committed steps of a task in pages, each step as a list without field names. A step's
 * output and facts are stored once, in its event of the transcript, which is kept at least as long
 * as the task. So a step adds one record to the state. Steps from before feature level 2 keep their
 * own records.
 */
import type { TranscriptEvent } from "@triad/protocol";
import { keys } from "./keys.ts";
import type { RareParts, StepRecord as Step, StepPage, StepRow } from "./step-records.ts";
import type { Key, RecordAt } from "./tables.ts";

/** The methods of a transaction that this file needs. */
interface RecordStore {
  get<K extends string>(key: K): RecordAt<K> | undefined;
  put(key: Key<"steps">, page: StepPage): void;
  remove(key: string): void;
}

const PAGE_STEPS = 8;

/**
 * Positions in a `StepRow`. RARE_PARTS holds the fields that most steps lack, and TERMS the
 * parameters with which the agent's context vector is updated.
 */
const STEP_NUMBER = 0;
const VERSION = 15;
const RARE_PARTS = 16;
const TERMS = 17;

/** An actor with handlers has no transcript. Its steps store their outputs, and not their facts. */
const NO_EVENT = { text: "", facts: {} };

const getPageKey = (task: string, n: number): Key<"steps"> =>
  keys.stepPage(task, Math.floor((n - 1) / PAGE_STEPS));
const readPage = (state: Pick<RecordStore, "get">, key: Key<"steps">): StepPage | undefined =>
  state.get(key);

/** @param event the step's event in the transcript of `conversation`: its number and text */
export function addStep(
  tx: RecordStore,
  task: string,
  conversation: string,
  event: Pick<TranscriptEvent, "seq" | "text">,
  step: Step,
): void {
  const {
    n,
    agent,
    worker,
    attempt,
    start,
    fences,
    outcome,
    requires,
    routing,
    agreement,
    usage,
    view,
    output,
    members,
    verdict,
    inputEffect,
    inputStep,
  } = step;
  const optionalFields: RareParts | null =
    output === event.text &&
    members === null &&
    verdict === undefined &&
    (inputEffect ?? inputStep) === undefined
      ? null
      : {
          ...(output === event.text ? {} : { output }),
          members,
          ...(verdict === undefined ? {} : { verdict }),
          ...(inputEffect === undefined ? {} : { inputEffect }),
          ...(inputStep === undefined ? {} : { inputStep }),
        };
  const usageTuple = [usage.tokensIn, usage.tokensOut, usage.costUsd] as const;
  const { startedAt, finishedAt, version = null, terms = null } = step;
  const row: StepRow = [
    n,
    event.seq,
    agent,
    worker,
    attempt,
    start,
    fences,
    outcome,
    requires,
    routing,
    agreement,
    usageTuple,
    view,
    startedAt,
    finishedAt,
    version,
    optionalFields,
    terms,
  ];
  const key = getPageKey(task, n);
  const earlier = n % PAGE_STEPS === 1 ? [] : (readPage(tx, key)?.rows ?? []);
  tx.put(key, { conversation, rows: [...earlier, row] });
}

export function readStep(
  state: Pick<RecordStore, "get">,
  task: string,
  n: number,
): Step | undefined {
  const page = n < 1 ? undefined : readPage(state, getPageKey(task, n));
  const row = page?.rows.find((one) => one[STEP_NUMBER] === n);
  if (page === undefined || row === undefined)
    return state.get(keys.step(task, n)) as Step | undefined;
  const [
    ,
    seq,
    agent,
    worker,
    attempt,
    start,
    fences,
    outcome,
    requires,
    routing,
    agreement,
    usageTuple,
    view,
    startedAt,
    finishedAt,
  ] = row;
  const event =
    seq === 0
      ? NO_EVENT
      : (state.get(keys.event(page.conversation, seq)) as TranscriptEvent | undefined);
  if (event === undefined)
    throw new Error(`step ${n} of task ${task} has no event in its transcript`);
  const usage = { tokensIn: usageTuple[0], tokensOut: usageTuple[1], costUsd: usageTuple[2] };
  const { text: output, facts } = event;
  const step: { -readonly [K in keyof Step]: Step[K] } = {
    n,
    agent,
    worker,
    attempt,
    start,
    fences,
    outcome,
    output,
    facts,
    requires,
    routing,
    agreement,
    usage,
    view,
    startedAt,
    finishedAt,
    members: null,
  };
  if (row[VERSION] !== null) step.version = row[VERSION];
  if (row[TERMS]) step.terms = row[TERMS];
  return row[RARE_PARTS] === null ? step : { ...step, ...row[RARE_PARTS] };
}

/** The latest step up to `n` whose hand-off has passed an input. */
export function findInputStep(
  state: Pick<RecordStore, "get">,
  task: string,
  n: number,
): number | undefined {
  const page = n < 1 ? undefined : readPage(state, getPageKey(task, n));
  const parts = page?.rows.find((row) => row[STEP_NUMBER] === n)?.[RARE_PARTS];
  return parts?.inputEffect === undefined ? parts?.inputStep : n;
}

/** The number of steps before the page of this one. */
export const countStepsBeforePage = (n: number): number =>
  Math.floor((n - 1) / PAGE_STEPS) * PAGE_STEPS;

export const getPageEnd = (n: number): number => countStepsBeforePage(n) + PAGE_STEPS;

/**
 * Removes the steps from `first` to `last`. `last` must be the last step of its page. Returns the
 * outputs of the removed steps, so that the caller can release their chunks.
 */
export function removeSteps(
  tx: RecordStore,
  task: string,
  first: number,
  last: number,
): readonly RareParts[] {
  const removed: RareParts[] = [];
  for (let n = first; n <= last; ) {
    const key = getPageKey(task, n);
    const page = readPage(tx, key);
    const removedRows = page?.rows.filter((row) => row[STEP_NUMBER] >= first) ?? [];
    for (const row of removedRows) removed.push(row[RARE_PARTS] ?? {});
    if (page?.rows.length === removedRows.length) tx.remove(key);
    else if (page !== undefined)
      tx.put(key, { ...page, rows: page.rows.filter((row) => row[STEP_NUMBER] < first) });
    for (const end = Math.min(last, getPageEnd(n)); n <= end; n++) {
      const unpagedStep = removedRows.some((row) => row[STEP_NUMBER] === n)
        ? undefined
        : (tx.get(keys.step(task, n)) as Step | undefined);
      if (unpagedStep === undefined) continue;
      removed.push(unpagedStep);
      tx.remove(keys.step(task, n));
    }
  }
  return removed;
}
