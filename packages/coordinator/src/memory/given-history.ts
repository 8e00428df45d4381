/**
 * For `triad replay`: gives an in-memory leader the conversation with which a recorded task began.
 */
import type { RecordedCall, Recording, StoredBody } from "@triad/protocol";
import { factsAfter } from "../api/views/recording.ts";
import { storeFacts } from "../rules/state/conversations/facts.ts";
import { Application } from "../rules/state/store/application.ts";
import { createConversation } from "../rules/state/tasks/lifecycle/open-task.ts";
import type { MemoryLeader } from "./memory-leader.ts";

/**
 * Writes the recorded history. The events keep their times, so that they get the same ids.
 * @param store stores a text that is too large for an event
 */
export function placeHistory(
  leader: MemoryLeader,
  recording: Pick<Recording, "conversation" | "history" | "lastAgent"> &
    Pick<RecordedCall, "inherited">,
  store: (text: string) => StoredBody,
): void {
  leader.edit((app) => {
    let conversation = {
      ...createConversation(recording.conversation),
      lastAgent: recording.lastAgent ?? null,
    };
    // Each fact gets its own step number, which preserves the order of the facts.
    for (const [step, [name, value]] of Object.entries(factsAfter(recording.history)).entries()) {
      const fact = { value, version: 1, task: "", step, agent: "" };
      const stored = storeFacts(app, conversation, [{ name, fact, replaced: null }], fact);
      conversation = stored?.conversation ?? conversation;
    }
    for (const { at, whole: fullText, ...event } of recording.history) {
      const stored = fullText === undefined ? undefined : store(fullText);
      const body = stored && {
        body: { ref: stored.ref, bytes: stored.bytes, chunks: stored.chunks },
      };
      conversation = new Application(app.tx, at, app.seq, app.sha256).append(conversation, {
        ...event,
        ...body,
      });
    }
    // `inherited` counts the first events that come from a shared history.
    const history = { id: recording.conversation, events: recording.inherited ?? 0 };
    app.putConversation({ ...conversation, ...(history.events > 0 && { inherits: { history } }) });
  });
}
