/**
 * Tells a chat agent's model that a call has reused the idempotency key of an earlier one. The
 * history may lack that call, and the model would then take its payment for a second one. The note
 * is added only to the model's request, so the application and the browser get the tool's own result.
 */
import type { LanguageModelV4CallOptions, LanguageModelV4Message } from "@ai-sdk/provider";
import type { KeyNote } from "@triad/protocol/internal";
import { addNote, describeChanges } from "../tools/result-notes.ts";
import { scopeCallId } from "./running-tool.ts";

const EARLIER_CALL = "An earlier equal call in this conversation may have happened.";

export class SharedKeyNotes {
  /** By the scoped id of the call. */
  private readonly notes = new Map<string, string>();

  /** Call this when a call begins. Returns the function to which the call reports its key. */
  watchCall(toolCallId: string): (keyNotes: readonly KeyNote[]) => void {
    const id = scopeCallId(toolCallId);
    // Some models use an id again.
    this.notes.delete(id);
    return (keyNotes) => {
      const note = describeChanges({ keyNotes });
      if (note !== undefined) this.notes.set(id, `${EARLIER_CALL} ${note}`);
    };
  }

  /** Adds each note to the last result with its call's id. */
  addToRequest(request: LanguageModelV4CallOptions): LanguageModelV4CallOptions {
    if (this.notes.size === 0) return request;
    const unused = new Map(this.notes);
    const annotate = (message: LanguageModelV4Message): LanguageModelV4Message => {
      if (message.role !== "tool") return message;
      const content = message.content.map((part) => {
        if (part.type !== "tool-result") return part;
        const id = scopeCallId(part.toolCallId);
        const output = addNote(part.output, unused.get(id)) as typeof part.output;
        unused.delete(id);
        return { ...part, output };
      });
      return { ...message, content };
    };
    return { ...request, prompt: request.prompt.toReversed().map(annotate).reverse() };
  }
}
