/**
 * Keeps the index of a large journal, which records a step's calls and waits (effects). A step may
 * have ten thousand effects, and reading all of them for each result would stall the cluster. Small
 * journals have no index, so each reader falls back to a scan.
 *
 * The index is stored as `fanOut`, and has three lists of effect numbers: `asked` for open
 * questions and sleeps, `calling` for open subagent calls, and `news` for results that the step may
 * not have received yet. `lastSeq` is the highest sequence number of a result that the index has
 * seen.
 */

import type { EffectRecord, JournalIndex } from "../records/effect-records.ts";
import type { Member } from "../records/records.ts";
import type { Application } from "./application.ts";
import { type JournalAddress, putJournal, readJournal, readUndeliveredResults } from "./journal.ts";
import type { StateReader } from "./state-reader.ts";

/** A journal gets its index with this many effects, or with its first call of an agent. */
const INDEXED_FROM = 32;

const isOpenCall = ({ call, outcome }: EffectRecord): boolean =>
  call !== undefined && outcome === null;

/** Call this before an effect is added. */
export function ensureIndex(app: Application, address: JournalAddress, callsAgent: boolean): void {
  const journal = readJournal(app.tx, address);
  if (journal.fanOut?.calling !== undefined) return;
  if (journal.count < INDEXED_FROM && !callsAgent) return;
  const effects = app.tx.effects(address.task, address.step, address.member);
  const fanOut: JournalIndex = {
    lastSeq: Math.max(0, ...effects.map(({ seq = 0 }) => seq)),
    asked: effects.filter(({ state }) => state === "asked").map(({ n }) => n),
    calling: effects.filter(isOpenCall).map(({ n }) => n),
  };
  putJournal(app, address, { ...journal, fanOut });
}

function updateIndex(
  app: Application,
  address: JournalAddress,
  change: (index: JournalIndex) => Partial<JournalIndex>,
): void {
  const journal = readJournal(app.tx, address);
  const { fanOut } = journal;
  if (fanOut !== undefined)
    putJournal(app, address, { ...journal, fanOut: { ...fanOut, ...change(fanOut) } });
}

/** Keeps the list in ascending order. */
function addNumber(numbers: readonly number[], n: number): readonly number[] {
  const before = numbers.findLastIndex((other) => other <= n);
  return numbers[before] === n ? numbers : numbers.toSpliced(before + 1, 0, n);
}

function removeNumber(numbers: readonly number[], n: number): readonly number[] {
  const at = numbers.indexOf(n);
  return at === -1 ? numbers : numbers.toSpliced(at, 1);
}

/** Call this whenever an effect gets the state `asked`. */
export function indexOpenWait(app: Application, address: JournalAddress, n: number): void {
  updateIndex(app, address, ({ asked }) => ({ asked: addNumber(asked, n) }));
}

/** The step's own worker has ended this sleep. */
export function unindexEndedSleep(app: Application, address: JournalAddress, n: number): void {
  updateIndex(app, address, ({ asked }) => ({ asked: removeNumber(asked, n) }));
}

/** Call this whenever a subagent call begins or is repeated. */
export function indexOpenCall(app: Application, address: JournalAddress, n: number): void {
  updateIndex(app, address, ({ calling }) => (calling ? { calling: addNumber(calling, n) } : {}));
}

/** A person, a timer or a called task has ended this effect. */
export function noteResult(
  app: Application,
  address: JournalAddress,
  n: number,
  seq: number,
): void {
  updateIndex(app, address, ({ lastSeq, asked, calling, news }) => ({
    lastSeq: Math.max(lastSeq, seq),
    asked: removeNumber(asked, n),
    ...(calling && { calling: removeNumber(calling, n) }),
    ...(news && !news.includes(n) && { news: [...news, n] }),
  }));
}

/** Call this when the step is suspended. Results that this start has received are no longer new. */
export function reindexUndeliveredResults(
  app: Application,
  address: JournalAddress,
  member: Member,
): void {
  updateIndex(app, address, () => ({
    news: readUndeliveredResults(app.tx, address, member).map(({ n }) => n),
  }));
}

/**
 * The ids of the called tasks that have not answered. They are read one by one, so a search can
 * stop early. The newest is the most likely to be still at work.
 */
export function* readOpenCalls(
  tx: StateReader,
  { task, step, member }: JournalAddress,
  order: "oldestFirst" | "newestFirst" = "oldestFirst",
): Generator<string> {
  const numbers =
    tx.journal(task, step, member)?.fanOut?.calling ??
    tx
      .effects(task, step, member)
      .filter(isOpenCall)
      .map(({ n }) => n);
  for (const n of order === "oldestFirst" ? numbers : numbers.toReversed()) {
    const { call, outcome } = tx.effect(task, step, member, n) ?? {};
    if (call !== undefined && outcome === null) yield call;
  }
}

export const hasOpenCalls = (tx: StateReader, address: JournalAddress): boolean =>
  readOpenCalls(tx, address).next().done !== true;
