/** For a replay: gives an in-memory leader the conversation that a recorded task began with. */
import type { RecordedCall, Recording, StoredBody } from "@triad/protocol";
import { factsAfter } from "../api/views/recording.ts";
import { mergeFacts } from "../rules/state/conversations/facts.ts";
import { Application } from "../rules/state/store/application.ts";
import { createConversation } from "../rules/state/tasks/lifecycle/open-task.ts";
import type { MemoryLeader } from "./memory-leader.ts";

/**
 * The events keep their times, and so their ids.
 * @param store keeps a text that is too large for an event
 */
export function placeHistory(
  leader: MemoryLeader,
  past: Pick<Recording, "conversation" | "history" | "lastAgent"> & Pick<RecordedCall, "inherited">,
  store: (text: string) => StoredBody,
): void {
  leader.edit((app) => {
    let conversation = {
      ...createConversation(past.conversation),
      lastAgent: past.lastAgent ?? null,
    };
    // The steps keep the order of the facts.
    for (const [step, [name, value]] of Object.entries(factsAfter(past.history)).entries())
      conversation =
        mergeFacts(app, conversation, { [name]: value }, { task: "", step, agent: "" }) ??
        conversation;
    for (const { at, whole, ...event } of past.history) {
      const stored = whole === undefined ? undefined : store(whole);
      const body = stored && {
        body: { ref: stored.ref, bytes: stored.bytes, chunks: stored.chunks },
      };
      conversation = new Application(app.tx, at, app.seq, app.sha256).append(conversation, {
        ...event,
        ...body,
      });
    }
    const history = { id: past.conversation, events: past.inherited ?? 0 };
    app.putConversation({ ...conversation, ...(history.events > 0 && { inherits: { history } }) });
  });
}
