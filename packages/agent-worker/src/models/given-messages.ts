/**
 * Reads the `messages` that a step passes to `turn.generate`: checks what every provider checks,
 * and converts them to JSON for the log.
 */
import { type Json, TriadError } from "@triad/protocol";
import type { GenerateOptions } from "../authoring/turn.ts";

type Messages = NonNullable<GenerateOptions["messages"]>;

/**
 * Pictures and files become base64 text, or the text of their URL.
 * @throws TriadError TRIAD_STEP_INVALID
 */
export function messagesAsJson(messages: Messages): readonly Json[] {
  checkResults(messages);
  return JSON.parse(jsonTextOf(messages)) as readonly Json[];
}

/** As JSON text, with bytes as base64. */
export function jsonTextOf(value: unknown): string {
  return JSON.stringify(
    value,
    function (this: Readonly<Record<string, unknown>>, name, converted: unknown) {
      // `converted` is what `toJSON` returned. A Buffer would be a list of numbers.
      const given = this[name];
      if (ArrayBuffer.isView(given))
        return Buffer.from(given.buffer, given.byteOffset, given.byteLength).toString("base64");
      if (given instanceof ArrayBuffer) return Buffer.from(given).toString("base64");
      return name === "data" && isUrl(given) ? String(given.url) : converted;
    },
  );
}

/** The SDK's other form of a URL, which it reads only with a URL object. */
const isUrl = (value: unknown): value is { readonly url: unknown } =>
  typeof value === "object" &&
  value !== null &&
  "type" in value &&
  value.type === "url" &&
  "url" in value;

/** Providers refuse a conversation in which a tool call has no result, or a result no call. */
function checkResults(messages: Messages): void {
  const open = new Map<string, string>();
  const missing = (): void => {
    for (const [id, tool] of open)
      throw invalid(`the call "${id}" of the tool "${tool}" has no result right after it`);
  };
  for (const { role, content } of messages) {
    if (role === "user" || role === "system") missing();
    for (const part of typeof content === "string" ? [] : content) {
      if (part.type === "tool-call" && part.providerExecuted !== true)
        open.set(part.toolCallId, part.toolName);
      if (role === "tool" && part.type === "tool-result" && !open.delete(part.toolCallId))
        throw invalid(
          `the result "${part.toolCallId}" of the tool "${part.toolName}" belongs to no call before it`,
        );
    }
  }
  missing();
}

const invalid = (message: string): TriadError =>
  new TriadError("TRIAD_STEP_INVALID", `turn.generate: in \`messages\`, ${message}`);
