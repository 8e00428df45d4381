import type { UIMessage } from "ai";
import { chats, db } from "@/lib/db";

export async function saveChat(user: string, id: string, messages: UIMessage[]): Promise<void> {
  await db
    .insert(chats)
    .values({ id: `${user}/${id}`, messages })
    .onConflictDoUpdate({ target: chats.id, set: { messages } });
}
