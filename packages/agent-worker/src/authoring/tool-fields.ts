/** Checks the fields of a tool. */
import type { Tool } from "./turn.ts";

/** Tool options that are passed on to the provider unchanged. */
export const TOLD = [
  "title",
  "strict",
  "inputExamples",
  "providerOptions",
  "outputSchema",
] as const;
/** Tool options that are used here. `metadata` is left to the author. */
const USED = [
  "description",
  "inputSchema",
  "execute",
  "needsApproval",
  "toModelOutput",
  "onDoubt",
  "onError",
  "id",
  "certain",
  "limits",
  "effect",
  "undo",
  "readOnly",
];
const TOOL_OPTIONS: ReadonlySet<string> = new Set([...TOLD, ...USED, "type", "metadata", "_meta"]);

/** Such as `openai.tools.webSearch()`. Without `execute`, the provider also runs it. */
export const isOfProvider = (tool: Tool): boolean => tool.type === "provider" && "args" in tool;

/** A chat page runs it, as in the AI SDK. */
export const isOfPage = (tool: Tool): boolean =>
  tool.execute === undefined && tool.inputSchema !== undefined && !isOfProvider(tool);

/**
 * @param isLoop the tool is for an agent with instructions, which may have tools of its provider
 *   and of the page
 */
export function toolProblem(name: string, tool: Tool, isLoop: boolean): string | undefined {
  if (isLoop && isOfProvider(tool)) return undefined;
  if (isLoop && isOfPage(tool)) {
    const option = (["needsApproval", "undo", "limits"] as const).find(
      (field) => tool[field] !== undefined && tool[field] !== false,
    );
    if (option !== undefined)
      return `the tool "${name}" has no \`execute\`, so it runs in the page, and can't have \`${option}\``;
  } else if (typeof tool.execute !== "function") {
    const advice = isLoop
      ? "make it with `defineTool`, or with `tool` of the AI SDK"
      : "for tools that the provider runs, use the SDK's generateText with `turn.model`";
    return `the tool "${name}" has no \`execute\`; ${advice}`;
  }
  const unknown = Object.entries(tool).find(
    ([option, value]) => value !== undefined && !TOOL_OPTIONS.has(option),
  );
  return unknown && `the tool "${name}" has \`${unknown[0]}\`, which is not supported here`;
}
