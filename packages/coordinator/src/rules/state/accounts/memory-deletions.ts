/**
 * Records when a user's memory, or one of its facts, was deleted, so that a step that was waiting
 * meanwhile does not bring it back. Only the user's tasks need these times, so the record is removed
 * with the user's last conversation.
 */
import { limits, utf8Bytes } from "@triad/protocol";
import { type ChangeTime, compareTimes } from "../records/fact-records.ts";
import { keys } from "../records/keys.ts";
import type { MemoryDeletionsRecord } from "../records/user-records.ts";
import type { Application } from "../store/application.ts";
import type { StateReader } from "../store/state-reader.ts";
import type { Transaction } from "../store/transaction.ts";

const DIGEST_LENGTH = 16;

export const getCommandTime = ({ at, seq }: Application): ChangeTime => [
  at,
  seq * limits.FENCE_STRIDE,
];

/** The prefix under which the person's conversations are listed. */
function getWriterList(person: string): string {
  const [name = "", space = ""] = person.split(" ");
  return keys.written(name, space);
}

export const readDeletions = (tx: StateReader, person: string): MemoryDeletionsRecord =>
  tx.get(keys.memoryDeletions(getWriterList(person))) ?? { facts: [] };

const digestName = (app: Application, name: string): string =>
  app.sha256(utf8Bytes(name)).slice(0, DIGEST_LENGTH);

/** Returns false if the person has no conversation, so that nothing needs to be stored. */
function putDeletions(tx: Transaction, person: string, record: MemoryDeletionsRecord): boolean {
  const list = getWriterList(person);
  if (tx.first(list, 1).size === 0) return false;
  tx.put(keys.memoryDeletions(list), record);
  return true;
}

export const noteMemoryDeleted = (app: Application, person: string): boolean =>
  putDeletions(app.tx, person, { all: getCommandTime(app), facts: [] });

export function noteFactsDeleted(
  app: Application,
  person: string,
  names: readonly string[],
  getTime: (name: string) => ChangeTime = () => getCommandTime(app),
): void {
  if (names.length === 0) return;
  const record = readDeletions(app.tx, person);
  const added = new Map(names.map((name) => [digestName(app, name), getTime(name)]));
  const facts = [...record.facts.filter(([digest]) => !added.has(digest)), ...added];
  putDeletions(app.tx, person, { ...record, facts: facts.slice(-limits.FACT_NAMES_MAX) });
}

export function isFactDeletedAfter(
  app: Application,
  person: string,
  name: string,
  time: ChangeTime,
): boolean {
  const { all, facts } = readDeletions(app.tx, person);
  const single = new Map(facts).get(digestName(app, name));
  return [all, single].some((deleted) => deleted !== undefined && compareTimes(deleted, time) > 0);
}

/** Call this when a conversation has left one of the lists of owners.ts. */
export function removeUnneededDeletions(tx: Transaction, list: string): void {
  const key = keys.memoryDeletions(list);
  if (tx.get(key) !== undefined && tx.first(list, 1).size === 0) tx.remove(key);
}
