/**
 * Reads the `messages` that a step passes to `turn.generate`: checks what every provider checks,
 * and converts them to JSON for the log.
 */
import { type Json, TriadError } from "@triad/protocol";
import type { GenerateOptions } from "../authoring/turn.ts";
import { stringifyWithBytes } from "../tools/json-value.ts";

type Messages = NonNullable<GenerateOptions["messages"]>;

/**
 * Pictures and files become base64 text, or the text of their URL.
 * @throws TriadError TRIAD_STEP_INVALID
 */
export function serializeMessages(messages: Messages): readonly Json[] {
  checkResults(messages);
  return JSON.parse(stringifyWithBytes(messages)) as readonly Json[];
}

/** Providers reject a conversation in which a tool call has no result, or a result has no call. */
function checkResults(messages: Messages): void {
  const openCalls = new Map<string, string>();
  const assertNoOpenCalls = (): void => {
    for (const [id, tool] of openCalls)
      throw invalid(`the call "${id}" of the tool "${tool}" has no result right after it`);
  };
  for (const { role, content } of messages) {
    if (role === "user" || role === "system") assertNoOpenCalls();
    for (const part of typeof content === "string" ? [] : content) {
      if (part.type === "tool-call" && part.providerExecuted !== true)
        openCalls.set(part.toolCallId, part.toolName);
      if (role === "tool" && part.type === "tool-result" && !openCalls.delete(part.toolCallId))
        throw invalid(
          `the result "${part.toolCallId}" of the tool "${part.toolName}" belongs to no call before it`,
        );
    }
  }
  assertNoOpenCalls();
}

const invalid = (message: string): TriadError =>
  new TriadError("TRIAD_STEP_INVALID", `turn.generate: in \`messages\`, ${message}`);
