/**
 * Lets a stream fail in a replay as it did in the first run. The AI SDK retries an error inside a
 * stream by other rules than a rejected request, and it keeps the text that came before the error.
 * The record of a failed call has only its error, so a note has the stream's parts.
 */
import type { LanguageModelV4StreamPart } from "@ai-sdk/provider";
import type { EffectJournal } from "../effects/journal/effect-journal.ts";
import type { PlainCall } from "./plain-model.ts";

type Parts = readonly LanguageModelV4StreamPart[];

const NOTE = "chat.failedStream";

const note = (journal: EffectJournal, recordNumber: number, parts: Parts | null): Parts | null =>
  journal.note(NOTE, () => parts, { kind: "note", id: String(recordNumber) });

/** Does nothing if the call has failed before a stream opened. */
export function recordFailedStream(
  journal: EffectJournal,
  recordNumber: number,
  call: PlainCall,
): void {
  const parts = call.listParts?.();
  if (parts !== undefined) {
    note(journal, recordNumber, parts);
  }
}

/** @param error the call's restored error. Of an Error in the stream, the note has only the message */
export function replayFailedStream(
  journal: EffectJournal,
  recordNumber: number,
  call: PlainCall,
  error: unknown,
): void {
  const parts = journal.listUnclaimed(NOTE).length > 0 ? note(journal, recordNumber, null) : null;
  if (parts !== null) {
    call.showFailed?.(
      parts.map((part) =>
        part.type === "error" && typeof part.error === "string" ? { ...part, error } : part,
      ),
    );
  }
}
