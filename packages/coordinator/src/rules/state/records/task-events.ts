/**
 * Stores the events of a task in pages, each event as a list without field names. A step has two
 * events. With a record for each, they took more than a third of the records that a checkpoint
 * writes. Events from before feature level 2 keep their own records.
 */
import type { EndStatus } from "@triad/protocol";
import { keys } from "./keys.ts";

export interface TaskEventRecord {
  /** Its number among the task's events, from 1. */
  readonly n: number;
  readonly event: "accepted" | "routed" | "step" | "waiting" | "retried" | EndStatus;
  readonly at: number;
  readonly step: number;
  /** Which agent of an ensemble, from 0. Fields that don't apply to an event are 0 or "". */
  readonly member: number;
  readonly agent: string;
  readonly worker: string;
  readonly attempt: number;
  /** The fencing token of the step's assignment to `worker`. */
  readonly fence: number;
  readonly text: string;
  /** For `waiting`, from level 1 on: the number of the effect. */
  readonly effect?: number;
  /**
   * From level 2 on: the question belongs to this task, which the event's task or one of its calls
   * has called.
   */
  readonly called?: { readonly task: string; readonly step: number };
}

/** What this needs of a transaction. */
interface RecordStore {
  get(key: string): unknown;
  put(key: string, page: TaskEventPage): void;
  remove(key: string): void;
}

const PAGE_EVENTS = 16;

type EventRow = readonly [
  n: number,
  event: TaskEventRecord["event"],
  at: number,
  step: number,
  member: number,
  agent: string,
  worker: string,
  attempt: number,
  fence: number,
  text: string,
  effect: number | null,
  called: NonNullable<TaskEventRecord["called"]> | null,
];

export interface TaskEventPage {
  readonly rows: readonly EventRow[];
}

const getPageKey = (task: string, n: number): string =>
  keys.taskEventPage(task, Math.floor((n - 1) / PAGE_EVENTS));
const readRows = (state: Pick<RecordStore, "get">, key: string): readonly EventRow[] =>
  (state.get(key) as TaskEventPage | undefined)?.rows ?? [];

export function addTaskEvent(tx: RecordStore, task: string, record: TaskEventRecord): void {
  const {
    n,
    event,
    at,
    step,
    member,
    agent,
    worker,
    attempt,
    fence,
    text,
    effect = null,
    called = null,
  } = record;
  const key = getPageKey(task, n);
  const earlier = n % PAGE_EVENTS === 1 ? [] : readRows(tx, key).filter((row) => row[0] < n);
  tx.put(key, {
    rows: [
      ...earlier,
      [n, event, at, step, member, agent, worker, attempt, fence, text, effect, called],
    ],
  });
}

export function readTaskEvent(
  state: Pick<RecordStore, "get">,
  task: string,
  n: number,
): TaskEventRecord | undefined {
  const row = readRows(state, getPageKey(task, n)).find((one) => one[0] === n);
  if (row === undefined) return state.get(keys.taskEvent(task, n)) as TaskEventRecord | undefined;
  const [, event, at, step, member, agent, worker, attempt, fence, text, effect, called] = row;
  const record = { n, event, at, step, member, agent, worker, attempt, fence, text };
  return {
    ...record,
    ...(effect === null ? {} : { effect }),
    ...(called === null ? {} : { called }),
  };
}

/** Removes the page with the task's last event. Returns the number of events that are left. */
export function removeLastEvents(tx: RecordStore, task: string, count: number): number {
  const countBeforePage = Math.floor((count - 1) / PAGE_EVENTS) * PAGE_EVENTS;
  for (let n = countBeforePage + 1; tx.get(keys.taskEvent(task, n)) !== undefined; n++)
    tx.remove(keys.taskEvent(task, n));
  tx.remove(getPageKey(task, count));
  return countBeforePage;
}
