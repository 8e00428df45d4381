/**
 * Warns that a model reads imported tool results in full. The coordinator that imports an existing
 * chat does not have the tools, so it can't apply their `toModelOutput`.
 */
import { CLUSTER_VOICE, findParts } from "@triad/protocol";
import type { Turn } from "../authoring/turn.ts";
import type { History } from "./history.ts";
import type { ToolSet } from "./round-context.ts";

/** Only the task that has imported the calls warns. */
export function warnOfImportedResults(turn: Turn, { entries }: History, tools: ToolSet): void {
  const imported = entries.filter(({ task, by }) => task === turn.task && by === CLUSTER_VOICE);
  const results = imported.flatMap(({ messages }) =>
    findParts(
      messages.filter(({ by }) => by === "assistant"),
      "tool-result",
    ),
  );
  for (const name of new Set(results.map(({ toolName }) => toolName))) {
    if (tools[name]?.toModelOutput !== undefined) {
      turn.log.warn(
        `an imported result of "${name}" has skipped \`toModelOutput\`, so the model reads all of it; shorten it in the route, or use \`defineChatAgent\``,
      );
    }
  }
}
