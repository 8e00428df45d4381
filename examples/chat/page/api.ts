/** The routes of `chatHandler`. The page stores nothing itself. */
import type { RemoteThreadListAdapter } from "@assistant-ui/react";
import { DefaultChatTransport, type UIMessage } from "ai";
import type { ChatChanges, ChatList, ChatView, OpenedChat } from "triad/client";

export type Opened = OpenedChat<UIMessage>;

export class NotFound extends Error {}

async function request<T>(path: string, init: RequestInit = {}): Promise<T> {
  const response = await fetch(`/api/chat${path}`, init);
  if (response.ok) return response.json();
  if (response.status === 401) location.reload();
  throw response.status === 404
    ? new NotFound("This chat does not exist.")
    : new Error("The chats can't be reached just now.");
}

const pathOf = (id: string): string => `/${encodeURIComponent(id)}`;

export const openChat = (
  id: string,
  query: Record<string, string> = {},
  signal: AbortSignal | null = null,
): Promise<Opened> => request(`${pathOf(id)}?${new URLSearchParams(query)}`, { signal });

export async function changeChat(id: string, changes: ChatChanges): Promise<void> {
  await request(pathOf(id), {
    method: "PATCH",
    headers: { "content-type": "application/json" },
    body: JSON.stringify(changes),
  });
}

/** Closing the connection would leave the task running. */
export const stopChat = (id: string): Promise<Response> =>
  fetch(`/api/chat${pathOf(id)}/stop`, { method: "POST" });

export const fileAddress = (id: string, file: string): string =>
  `/api/chat${pathOf(id)}/files/${encodeURIComponent(file)}`;

/**
 * Sends only the new message. assistant-ui gives an edited message a new id, so `parentId` says
 * where it stands.
 */
export const transport = new DefaultChatTransport<UIMessage>({
  prepareSendMessagesRequest: ({ id, messages, trigger }) => ({
    body: { id, trigger, message: messages.at(-1), parentId: messages.at(-2)?.id ?? null },
  }),
});

const newIds = new Map<string, string>();

/** The id of a chat that has no message yet. */
export function newChatId(thread: string): string {
  const id = newIds.get(thread) ?? crypto.randomUUID();
  newIds.set(thread, id);
  return id;
}

const threadOf = ({ id, title, archived, updatedAt }: ChatView) =>
  ({
    remoteId: id,
    title,
    status: archived ? "archived" : "regular",
    lastMessageAt: new Date(updatedAt),
  }) as const;

/** Triad has two lists. A page of the sidebar has the next page of each. */
async function listChats(
  cursors: readonly (string | null)[],
): ReturnType<RemoteThreadListAdapter["list"]> {
  const pages = await Promise.all(
    cursors.map((after, n): ChatList | Promise<ChatList> =>
      after === null ? { chats: [] } : request(`?archived=${n === 1}${after && `&after=${after}`}`),
    ),
  );
  const next = pages.map((page) => page.next ?? null);
  return {
    threads: pages.flatMap(({ chats }) => chats.map(threadOf)),
    nextCursor: next.some(Boolean) ? JSON.stringify(next) : undefined,
  };
}

export const threadList: RemoteThreadListAdapter = {
  list: (page) => listChats(page?.after === undefined ? ["", ""] : JSON.parse(page.after)),
  fetch: async (id) => threadOf(await openChat(id, { limit: "1" })),
  // Its first message makes the chat.
  initialize: async (thread) => ({ remoteId: newChatId(thread) }),
  rename: (id, title) => changeChat(id, { title }),
  archive: (id) => changeChat(id, { archived: true }),
  unarchive: (id) => changeChat(id, { archived: false }),
  delete: (id) => request(pathOf(id), { method: "DELETE" }),
  // Triad writes the title. The list is read again when it changes (followed-chat.ts).
  generateTitle: async () => new ReadableStream({ start: (stream) => stream.close() }),
};
