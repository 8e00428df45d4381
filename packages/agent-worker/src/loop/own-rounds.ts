/**
 * The rounds of an agent since it got the running task, and the steps that the author's hooks see
 * of them.
 */
import { type ConversationMessage, type Dispatch, partsIn, textIn } from "@triad/protocol";
import type { LoopStep } from "../authoring/loop-controls.ts";
import type { Entry, History } from "./history.ts";

export interface OwnRounds {
  /** How many of them a summary covers. */
  readonly covered: number;
  /** The others, oldest first. */
  readonly entries: readonly Entry[];
}

export function ownRounds(
  { entries, summary }: History,
  { task, agent }: Pick<Dispatch, "task" | "agent">,
): OwnRounds {
  const own = entries.filter(
    (entry) => entry.task === task && entry.type !== "observed" && entry.type !== "ended",
  );
  const before = own.findLastIndex(
    ({ type, by, messages }) =>
      type !== "round" || by !== agent || partsIn(messages, "handoff").length > 0,
  );
  const isOfModel = ({ messages }: Entry): boolean =>
    partsIn(messages, "summary").length + partsIn(messages, "checked").length === 0;
  return {
    covered: before === -1 && summary?.task === task ? (summary.rounds ?? 0) : 0,
    entries: own.slice(before + 1).filter(isOfModel),
  };
}

/** Copies, because a thread keeps the history. */
export function stepOf(messages: readonly ConversationMessage[]): LoopStep {
  const toolCalls = partsIn(messages, "tool-call").map(
    ({ toolCallId, toolName, input, used = input }) => ({
      type: "tool-call",
      toolCallId,
      toolName,
      input: structuredClone(used),
    }),
  );
  const ends = partsIn(messages, "tool-result").map(
    ({ toolCallId, toolName, output: { type, value } }) => {
      const call = {
        toolCallId,
        toolName,
        input: toolCalls.find((one) => one.toolCallId === toolCallId)?.input,
      };
      if (!type.startsWith("error"))
        return { ...call, type: "tool-result", output: structuredClone(value) };
      return {
        ...call,
        type: "tool-error",
        error: (value as { readonly error?: unknown } | null)?.error ?? value,
      };
    },
  );
  const text = textIn(messages);
  const toolResults = ends.flatMap((end) =>
    "output" in end ? [{ ...end, output: end.output }] : [],
  );
  return {
    text,
    toolCalls,
    toolResults,
    content: [...(text === "" ? [] : [{ type: "text", text }]), ...toolCalls, ...ends],
  };
}

export const stepsOf = ({ covered, entries }: OwnRounds): readonly LoopStep[] => [
  ...Array.from({ length: covered }, () => stepOf([])),
  ...entries.map(({ messages }) => stepOf(messages)),
];
