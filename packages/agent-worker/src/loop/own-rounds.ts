/**
 * Finds the rounds that an agent has made since it got the running task, and converts them to the
 * `steps` that the author's hooks see.
 */
import { type ConversationMessage, type Dispatch, findParts, joinTextParts } from "@triad/protocol";
import type { LoopStep } from "../authoring/loop-controls.ts";
import type { Entry, History } from "./history.ts";

export interface OwnRounds {
  /** How many of them a summary covers. */
  readonly covered: number;
  /** The others, oldest first. */
  readonly entries: readonly Entry[];
}

export function findOwnRounds(
  { entries, summary }: History,
  { task, agent }: Pick<Dispatch, "task" | "agent">,
): OwnRounds {
  const taskEntries = entries.filter(
    (entry) => entry.task === task && entry.type !== "observed" && entry.type !== "ended",
  );
  const boundaryIndex = taskEntries.findLastIndex(
    ({ type, by, messages }) =>
      type !== "round" || by !== agent || findParts(messages, "handoff").length > 0,
  );
  const isModelRound = ({ messages }: Entry): boolean =>
    findParts(messages, "summary").length + findParts(messages, "checked").length === 0;
  return {
    covered: boundaryIndex === -1 && summary?.task === task ? (summary.rounds ?? 0) : 0,
    entries: taskEntries.slice(boundaryIndex + 1).filter(isModelRound),
  };
}

/**
 * Returns copies of the values, because the thread caches the history.
 * @param liveResults by the id of a call: its tool's result, in place of the stored one
 */
export function toLoopStep(
  messages: readonly ConversationMessage[],
  liveResults: ReadonlyMap<string, unknown> = new Map(),
): LoopStep {
  const {
    finishReason = "other",
    tokensIn = 0,
    tokensOut = 0,
    results = {},
  } = messages.at(-1)?.hookData ?? {};
  const toolCalls = findParts(messages, "tool-call").map(
    ({ toolCallId, toolName, input, used = input }) => ({
      type: "tool-call",
      toolCallId,
      toolName,
      input: structuredClone(used),
    }),
  );
  const outcomes = findParts(messages, "tool-result").map(
    ({ toolCallId, toolName, output: { type, value } }) => {
      const { input } = toolCalls.find((call) => call.toolCallId === toolCallId) ?? {};
      if (type.startsWith("error")) {
        const error = (value as { readonly error?: unknown } | null)?.error ?? value;
        return { type: "tool-error" as const, toolCallId, toolName, input, error };
      }
      const stored = Object.hasOwn(results, toolCallId) ? results[toolCallId] : value;
      const output = liveResults.get(toolCallId) ?? structuredClone(stored);
      return { type: "tool-result" as const, toolCallId, toolName, input, output };
    },
  );
  const text = joinTextParts(messages);
  return {
    text,
    toolCalls,
    toolResults: outcomes.filter((outcome) => outcome.type === "tool-result"),
    content: [...(text === "" ? [] : [{ type: "text", text }]), ...toolCalls, ...outcomes],
    finishReason,
    usage: { inputTokens: tokensIn, outputTokens: tokensOut, totalTokens: tokensIn + tokensOut },
  };
}

export const toLoopSteps = ({ covered, entries }: OwnRounds): readonly LoopStep[] => [
  ...Array.from({ length: covered }, () => toLoopStep([])),
  ...entries.map(({ messages }) => toLoopStep(messages)),
];
