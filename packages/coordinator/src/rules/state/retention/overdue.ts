/**
 * Predicts whether the team's retention settings would remove a chat or a user's memory at a later
 * time than the state's log time. After a restart, the leader uses this to hold log time still
 * until the team has registered (leader/duties/team-wait.ts).
 */
import { addRetention, readRetentionRecord } from "../features/chats/chat-retention.ts";
import { readChat } from "../features/chats/chat-store.ts";
import type { ChatRecord } from "../records/chat-records.ts";
import { keys } from "../records/keys.ts";
import type { StateReader } from "../store/state-reader.ts";

const PAGE_SIZE = 1_000;

/**
 * Whether a chat or a user's memory would be removed at `at`. If too many records are due to read
 * them all, the answer is yes.
 */
export function hasOverdueRecords(tx: StateReader, at: number): boolean {
  const due = listDue(tx, at);
  return (
    due.length === PAGE_SIZE ||
    due.some(({ kind, overdueChat }) => kind === "user" || kind === "oldChats" || overdueChat)
  );
}

/** Whether a task that waits for the user of its chat could expire at `at`. */
export const hasOverdueWait = (tx: StateReader, at: number): boolean =>
  listDue(tx, at).some(({ overdueChat }) => overdueChat !== undefined && overdueChat.open > 0);

interface Due {
  readonly kind: string;
  readonly overdueChat: ChatRecord | undefined;
}

/** The first page of what is due at `at`. */
function listDue(tx: StateReader, at: number): readonly Due[] {
  if ((tx.meta().nextExpiry ?? Number.POSITIVE_INFINITY) > at) return [];
  // "own" is the expiry index (expiries.ts). Each of its ids is a kind, a space and a key.
  const due = [...tx.first(keys.dues("own"), PAGE_SIZE).values()].filter((one) => one.at <= at);
  return due.map(({ id }) => {
    const [kind = "", key = ""] = id.split(" ");
    const chat = kind === "chat" ? readChat(tx, key) : undefined;
    return { kind, overdueChat: chat && isPastRetention(tx, chat, at) ? chat : undefined };
  });
}

const isPastRetention = (tx: StateReader, { updatedAt, open }: ChatRecord, at: number): boolean =>
  addRetention(tx, updatedAt, open > 0 ? "wait" : "chat") <= at;

/**
 * Counts the chats that would be removed at `at`, by reading all chats. A chat with an open task is
 * not removed.
 */
export function countOverdueChats(tx: StateReader, at: number): number {
  const { reachesAllFrom = Number.POSITIVE_INFINITY } = readRetentionRecord(tx) ?? {};
  let count = 0;
  for (let page = tx.first(keys.chats, PAGE_SIZE); page.size > 0; ) {
    for (const chat of page.values()) {
      // A chat is checked at its own `dueAt`, or by the sweep of idle chats from `reachesAllFrom`
      // on.
      const isChecked = Math.min(chat.dueAt, reachesAllFrom) <= at;
      if (chat.open === 0 && isChecked && isPastRetention(tx, chat, at)) {
        count++;
      }
    }
    page = tx.first(keys.chats, PAGE_SIZE, [...page.keys()].at(-1));
  }
  return count;
}
