/** Reads the recorded chunks of a chat agent's answer. */
import { loadOutcome, type StoredBody } from "@triad/protocol";
import { CHAT_ANSWER_NOTE } from "@triad/protocol/internal";
import type { StateReader } from "../../rules/state/store/state-reader.ts";

interface RecordedAnswer {
  /** The fence of the last start that has reached its end, or 0 if none has. */
  readonly fence: number;
  /** See ChunkLines. */
  readonly lines: readonly string[];
}

export async function readChatAnswer(
  state: StateReader,
  task: string,
  readBody: (body: StoredBody) => Promise<string>,
): Promise<RecordedAnswer> {
  const notes = state
    .effects(task, 1, 0)
    .filter(({ name, kind }) => name === CHAT_ANSWER_NOTE && kind === "note");
  const fence = notes.at(-1)?.fence ?? 0;
  let text = "";
  for (const { outcome } of notes.filter((note) => note.fence === fence)) {
    if (outcome?.kind !== "returned") {
      break;
    }
    text += JSON.parse((await loadOutcome(outcome, readBody)).value);
  }
  return { fence, lines: text.split("\n").slice(0, -1) };
}
