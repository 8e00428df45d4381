/**
 * Lists the chats of all users, for the cluster and for each tenant (`space`). Searches and
 * removals go by their last use. Exports go by their last change, because a rating may come weeks
 * after the use. Temporary chats are only in a list of their own, from which the leader deletes
 * them.
 */

import { spaceOf } from "@triad/protocol";
import type { ChatEntry, ChatRecord } from "../../records/chat-records.ts";
import { keys } from "../../records/keys.ts";
import type { Key } from "../../records/tables.ts";
import type { Transaction } from "../../store/transaction.ts";

const LISTED_PER_TICK = 256;

type Entry = readonly [Key<"used" | "changed" | "temporary">, ChatEntry];

function listEntries(chat: ChatRecord): readonly Entry[] {
  const { key, updatedAt, version, open, head } = chat;
  if (chat.isTemporary) return [[keys.temporaryChat(updatedAt, key), { key, at: updatedAt }]];
  return [...new Set(["", spaceOf(head)])].flatMap((space): Entry[] => [
    [
      keys.chatBy("used", space, updatedAt, key),
      { key, at: updatedAt, ...(open > 0 && { isOpen: true }) },
    ],
    [keys.chatBy("changed", space, version, key), { key, at: version }],
  ]);
}

export function addToLists(tx: Transaction, chat: ChatRecord): void {
  for (const [key, entry] of listEntries(chat)) tx.put(key, entry);
}

export function removeFromLists(tx: Transaction, chat: ChatRecord): void {
  for (const [key] of listEntries(chat)) tx.remove(key);
}

/**
 * A state of level 6 has no such lists, and may have millions of chats. So ticks add the chats to
 * the lists in batches.
 */
export function listSomeChats(tx: Transaction): void {
  const { unlistedChatsAfter, ...meta } = tx.meta();
  if (unlistedChatsAfter === undefined) return;
  const chats = tx.first(keys.chats, LISTED_PER_TICK, unlistedChatsAfter);
  for (const chat of chats.values()) addToLists(tx, chat);
  const last = [...chats.keys()][LISTED_PER_TICK - 1];
  tx.put(keys.meta, last === undefined ? meta : { ...meta, unlistedChatsAfter: last });
}
