/** Reads the last messages of a chat agent's stored request, without loading the whole chat. */
import type { StoredBody } from "@triad/protocol";
import type { UiChunk } from "@triad/protocol/words";
import { listChatSpans } from "../../rules/state/features/chats/chat-agents.ts";
import type { TaskRecord } from "../../rules/state/records/records.ts";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

interface Ports {
  readonly state: StateReader;
  readonly readBody: (body: StoredBody) => Promise<string>;
}

interface RequestMessage {
  readonly id?: string;
  readonly role: string;
  readonly metadata?: unknown;
  readonly parts: readonly UiChunk[];
}

/** The newest first. Each message is a line of JSON, and the first line is the request's `body`. */
export async function* readMessagesBackwards(
  { state, readBody }: Ports,
  task: TaskRecord,
): AsyncGenerator<RequestMessage, void> {
  const spans = listChatSpans(state, task, state.input(task.id)?.chatRequest) ?? [];
  const packs = new Map<string, string>();
  // The end of a line whose beginning is in an earlier span.
  let rest = "";
  for (const span of spans.toReversed()) {
    if (typeof span !== "string" && !packs.has(span.body.ref)) {
      packs.set(span.body.ref, await readBody(span.body));
    }
    const text =
      typeof span === "string" ? span : packs.get(span.body.ref)?.slice(span.from, span.to);
    const [first = "", ...lines] = text?.split("\n") ?? [];
    for (const line of lines.toReversed()) {
      if (line + rest !== "") {
        yield JSON.parse(line + rest);
      }
      rest = "";
    }
    rest = first + rest;
  }
}
