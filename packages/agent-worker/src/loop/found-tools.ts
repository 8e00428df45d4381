/**
 * Lists the deferred tools (`deferLoading`) that tool searches have found in a conversation. Pure.
 */
import { findParts } from "@triad/protocol";
import { isToolSearch, readFoundTools } from "../tools/tool-search.ts";
import type { History } from "./history.ts";
import type { ToolSet } from "./round-context.ts";

/** Their names. The one that was found last comes last. */
export function listFoundTools({ summary, entries }: History, tools: ToolSet): readonly string[] {
  const earlier = summary?.foundTools ?? [];
  if (!Object.values(tools).some(isToolSearch)) return earlier;
  const found = entries
    .flatMap(({ messages }) => findParts(messages, "tool-result"))
    .filter(({ toolName }) => isToolSearch(tools[toolName]))
    .flatMap(({ output }) => readFoundTools(output.value));
  return [...new Set([...earlier, ...found].reverse())].reverse();
}
