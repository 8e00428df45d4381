/**
 * Decides which tools of the AI SDK the worker runs, and rejects those that it could not record.
 */
import { TriadError } from "@triad/protocol";
import type { Tool } from "../authoring/turn.ts";

/** Functions of a tool that the SDK calls, besides `execute`. None of them does the tool's work. */
const HELPERS: ReadonlySet<string> = new Set([
  ...[
    "description",
    "inputSchema",
    "outputSchema",
    "contextSchema",
    "needsApproval",
    "toModelOutput",
    "supportsDeferredResults",
  ],
  ...["onInputStart", "onInputDelta", "onInputAvailable", "id", "certain", "undo", "limits"],
]);

/**
 * False for tools that run at the provider, and for those whose calls the SDK hands back to the
 * step.
 * @throws TriadError TRIAD_STEP_INVALID for a tool of an unknown framework, which would run
 *   unrecorded, and again in a replay
 */
export function isExecuted(name: string, tool: Tool): boolean {
  if (typeof tool?.execute === "function") return true;
  if (typeof tool === "object" && tool !== null) {
    if (String(tool.type).startsWith("provider") || tool.type === "hosted_tool") return false;
    const unknownMethod = Object.entries(tool).find(
      ([option, value]) => typeof value === "function" && !HELPERS.has(option),
    );
    if ("inputSchema" in tool && unknownMethod === undefined) return false;
  }
  const advice =
    "its calls can't be recorded. Use a tool of the AI SDK, or leave it out of `turn.tools` and call `turn.effect` in it";
  throw new TriadError(
    "TRIAD_STEP_INVALID",
    `turn.tools: the tool "${name}" has no \`execute\`, so ${advice}`,
  );
}
