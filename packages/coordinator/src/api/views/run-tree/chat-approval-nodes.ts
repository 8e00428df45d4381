/**
 * A chat agent asks for an approval in its answer, and its task then ends. The user's reply begins
 * another task. Without a row for the question, the tree would show a call that was never made.
 */
import { beginning } from "../tasks/task-row.ts";
import type { TreeNode } from "./nodes.ts";
import type { StepPart } from "./step-parts.ts";

interface ToolChunk {
  readonly type: string;
  readonly toolCallId?: string;
  readonly toolName?: string;
  readonly input?: unknown;
  readonly isAutomatic?: boolean;
}

/** @param lines the recorded chunks of the answer. The line of a text's next piece is no object */
export function listChatApprovals(lines: readonly string[], part: StepPart): readonly TreeNode[] {
  const chunks = lines
    .filter((line) => line.startsWith("{") && line.includes('"toolCallId"'))
    .map((line) => JSON.parse(line) as ToolChunk);
  const calls = new Map(
    chunks
      .filter(({ type }) => type === "tool-input-available")
      .map((one) => [one.toolCallId, one]),
  );
  const at = part.endedAt ?? part.startedAt;
  return chunks
    .filter(({ type, isAutomatic }) => type === "tool-approval-request" && isAutomatic !== true)
    .map(({ toolCallId }, i, all) => {
      const { toolName = "a tool", input } = calls.get(toolCallId) ?? {};
      return {
        kind: "question",
        // Rows without an effect are told apart by their names.
        name: `approval ${all.length > 1 ? `${i + 1} ` : ""}of ${toolName}`,
        text: beginning(JSON.stringify(input) ?? ""),
        state: "done",
        place: part.place,
        startedAt: at,
        endedAt: at,
        failures: 0,
        note: "asked in the chat; a reply begins a new task",
      };
    });
}
