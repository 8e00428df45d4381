/**
 * Copies the only chat of a state that is not open. The copies are spread over a year, in another
 * order than their ids, so a removal is scattered over the file as with random ids. Like the chats of
 * the previous release, they are in no list of all chats yet.
 */

import { setImmediate } from "node:timers/promises";
import { zstdCompressSync } from "node:zlib";
import { encodeCanonical } from "@triad/protocol";
import {
  decodeRecord,
  expandRecord,
} from "../../packages/coordinator/src/log/disk/record-compression.ts";
import { openDatabase } from "../../packages/coordinator/src/log/disk/state-file.ts";
import { readRecords } from "../../packages/coordinator/src/log/disk/state-store.ts";
import type { ChatRecord } from "../../packages/coordinator/src/rules/state/records/chat-records.ts";
import type { SentUsesRecord } from "../../packages/coordinator/src/rules/state/records/effect-records.ts";
import { keys } from "../../packages/coordinator/src/rules/state/records/keys.ts";
import type { TaskRecord } from "../../packages/coordinator/src/rules/state/records/records.ts";

export const YEAR_MS: number = 365 * 86_400_000;
const COPIES_PER_COMMIT = 500;
/** A prime number, which shuffles the copies. */
const STRIDE = 1_000_003;
/** Retention has removed these records from a chat that is older than a week. */
const SHORT_LIVED = /^(?:due|key|ended|used|changed)\//;

/** Counts only what a checkpoint has written. */
export function countEndedTasks(folder: string): number {
  const tasks = [...readRecords(folder, keys.task("")).values()] as TaskRecord[];
  return tasks.filter(({ phase }) => phase === "ended").length;
}

/** The first copy was last used at `firstUseAt`. */
export async function copyChats(folder: string, count: number, firstUseAt: number): Promise<void> {
  const [chat] = readRecords(folder, keys.chats).values() as Iterable<ChatRecord>;
  if (chat === undefined) throw new Error("the state has no chat to copy");
  const tasks = [...readRecords(folder, keys.task("")).values()] as TaskRecord[];
  const ids = tasks.flatMap(({ id, conversation, requests = [] }) => [
    id,
    conversation,
    ...requests,
  ]);
  const idPattern = new RegExp([...new Set([...ids, chat.key, chat.list])].join("|"), "g");
  const db = openDatabase(folder, false, true);
  const put = (key: string, record: object): void =>
    void db.putSync(key, encodeCanonical(record as never));
  const all = [...db.getRange()];
  const own = all
    .filter(
      ({ key }) => key.search(idPattern) >= 0 && !SHORT_LIVED.test(key) && !/^chats?\//.test(key),
    )
    .map(({ key, value }) => ({
      key,
      value,
      text: Buffer.from(expandRecord(value)).toString("latin1"),
    }));

  const addCopy = (n: number): void => {
    // An id keeps its length, so the encoded records stay valid.
    const number = String(n).padStart(8, "0");
    const rename = (text: string): string =>
      text.replace(idPattern, (id) => id.slice(0, 2) + number + id.slice(10));
    for (const { key, value, text } of own) {
      const renamed = rename(text);
      const bytes = renamed === text ? value : Buffer.from(renamed, "latin1");
      db.putSync(rename(key), bytes.length > value.length ? zstdCompressSync(bytes) : bytes);
    }
    const updatedAt = firstUseAt + Math.floor((((n * STRIDE) % count) * YEAR_MS) / count);
    const copy: ChatRecord = {
      ...JSON.parse(rename(JSON.stringify(chat))),
      updatedAt,
      dueAt: Number.MAX_SAFE_INTEGER,
    };
    put(keys.chat(copy.key), copy);
    put(keys.listedChat(copy), { key: copy.key });
  };
  for (let from = 0; from < count; from += COPIES_PER_COMMIT) {
    db.transactionSync(() => {
      for (let n = from; n < Math.min(count, from + COPIES_PER_COMMIT); n++) addCopy(n);
    });
    await setImmediate();
  }
  for (const { key, value } of all) {
    if (key === keys.meta) put(key, { ...decodeRecord(value), unlistedChatsAfter: keys.chats });
    if (key.startsWith(keys.sentUses("")))
      put(key, { uses: (decodeRecord(value) as SentUsesRecord).uses * (count + 1) });
  }
  await db.close();
}
