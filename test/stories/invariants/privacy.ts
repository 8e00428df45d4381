/**
 * Privacy: no marker reaches another space or user, or passes a guardrail. Deletion leaves
 * nothing.
 */
import { unlessRefused } from "../people/requests.ts";
import { type Play, USER } from "../play.ts";
import { FORBIDDEN } from "../world/contract.ts";

const MARKERS = new RegExp(`space\\d+x|secret-of-(ada|bob)|${FORBIDDEN}`, "g");

export function checkPrivacy({ world, tasks, trace, access }: Play): void {
  for (const { body, user, at } of world.model.requests) {
    const markers = JSON.stringify(body.messages).match(MARKERS) ?? [];
    const foreign = markers.find(
      (marker) => marker !== access.space && marker !== `secret-of-${user}`,
    );
    if (foreign) trace.fail("privacy/leak", `${foreign} in line ${at}`);
  }
  for (const { call, user, receipt } of world.bank.ledger) {
    const root = tasks.listChain(call.task).at(-1);
    if (root && root.user !== user) trace.fail("privacy/paid-for-another-user", receipt);
  }
}

export async function checkDeletion({ client, tasks, trace, story }: Play): Promise<void> {
  await tasks.refresh();
  for (const row of tasks.rows) trace.fail("privacy/task-left", tasks.describe(row));
  for (const id of new Set([...tasks.known.values()].map((row) => row.conversation)))
    if (await unlessRefused(client.conversation(id), "TRIAD_CONVERSATION_NOT_FOUND"))
      trace.fail("privacy/conversation-left", id);
  for await (const id of client.users.conversations(USER))
    trace.fail("privacy/conversation-left", id);
  if (story.channel === "storedChat") {
    const { chats } = await client.chats.list({ user: USER });
    if (chats.length > 0) trace.fail("privacy/chat-left", JSON.stringify(chats));
  }
  if (story.isGuarded) {
    const memory = JSON.stringify(await client.users.get(USER));
    if (/job\d|receipt/.test(memory)) trace.fail("privacy/memory-left", memory);
  }
}
