/**
 * Compares an assistant message that a route has passed back with the answer that Triad streamed
 * for its task, to find out whether the route or the browser has changed it.
 */
import type { Json } from "@triad/protocol";
import { isSameJson } from "@triad/protocol/internal";
import type { TaskRecord } from "../../../rules/state/records/records.ts";
import type { AdapterPorts } from "../../adapter-ports.ts";
import { removeNotices } from "../../chats/regenerated.ts";
import { hideReviewerQuestions } from "../../parts/reviewer-questions.ts";
import { readTaskParts } from "../../parts/task-parts.ts";
import { streamMessageChunks } from "../chunks/answer-message.ts";
import { removeMark } from "../chunks/ui-ids.ts";
import type { SentMessage } from "../ui-messages.ts";

export type Part = SentMessage["parts"][number];

export interface RecordedAnswer {
  /** The answer's text, without white space. */
  readonly text: string;
  /** The reasoning texts that the chat UI has received, also without white space. */
  readonly thoughts: readonly string[];
  /** The tool calls, by their ids in the chat UI, with their unmasked errors. */
  readonly calls: ReadonlyMap<string, Part>;
}

export const condense = (text: string): string => text.replaceAll(/\s+/g, "");
export const getCallId = ({ toolCallId = "" }: Part): string => removeMark(toolCallId);
export const isCall = ({ type }: Part): boolean =>
  type.startsWith("tool-") || type === "dynamic-tool";
export const hasEnded = (call: Part): boolean =>
  call.state?.startsWith("output-") === true && call["preliminary"] !== true;

export const readText = (parts: readonly Part[]): string =>
  condense(
    parts.map(({ type, text = "" }) => (type === "text" ? removeNotices(text) : "")).join(""),
  );

export const readThoughts = (parts: readonly Part[]): string =>
  condense(parts.map(({ type, text = "" }) => (type === "reasoning" ? text : "")).join(""));

/** The UI may have more reasoning than was recorded, because it keeps that of a broken stream. */
export function hasAllThoughts(parts: readonly Part[], thoughts: readonly string[]): boolean {
  const sent = readThoughts(parts);
  return thoughts.every((thought) => sent.includes(thought));
}

export async function readRecordedAnswer(
  ports: AdapterPorts,
  task: string,
): Promise<RecordedAnswer> {
  const parts = hideReviewerQuestions(readTaskParts(task, ports, "sdk"));
  const reader = {
    route: {},
    omitsErrorFields: true,
    mayAnswer: () => false,
    isWithdrawn: () => false,
  };
  const calls = new Map<string, Part>();
  const thoughts: string[] = [];
  let text = "";
  for await (const chunk of streamMessageChunks(parts, { task, mark: "" }, reader)) {
    if (chunk.type === "text-delta") text += chunk.delta;
    if (chunk.type === "reasoning-delta") thoughts.push(condense(chunk.delta));
    if (!("toolCallId" in chunk)) continue;
    const { type, toolCallId } = chunk;
    calls.set(toolCallId, {
      type: "toolName" in chunk ? `tool-${chunk.toolName}` : "",
      toolCallId,
      ...calls.get(toolCallId),
      ...("input" in chunk && { input: chunk.input }),
      ...("inputTextDelta" in chunk && { input: JSON.parse(chunk.inputTextDelta) }),
      ...("output" in chunk && { output: chunk.output }),
      ...("errorText" in chunk && { errorText: chunk.errorText }),
      ...(type.startsWith("tool-output") && { state: type.slice("tool-".length) }),
    });
  }
  return { text: condense(text), thoughts, calls };
}

/**
 * Whether the call was never made, because the model's stream ended in the middle of its input.
 * Triad has no record of such a call.
 */
export const isUnmade = ({ state, input }: Part): boolean =>
  state === "input-streaming" ||
  (state === "output-error" && Object.keys(input ?? {}).length === 0);

/**
 * The UI may lack a call's result, and it has the route's masked message for an error. Neither
 * counts as a change.
 */
export function isSameCall(sent: Part, recorded: Part | undefined): boolean {
  if (recorded === undefined) return false;
  if (!hasEnded(sent) || !hasEnded(recorded)) return true;
  if (![sent.state, recorded.state].includes("output-available")) return true;
  const isSame = (field: string): boolean =>
    isSameJson((sent[field] ?? null) as Json, (recorded[field] ?? null) as Json);
  return recorded.state === sent.state && isSame("input") && isSame("output");
}

/**
 * An answer that was saved before its task ended counts as unchanged if it is a prefix of the
 * recorded answer.
 */
export function isSameAnswer(
  parts: readonly Part[],
  { text, thoughts, calls }: RecordedAnswer,
  { status }: TaskRecord,
): boolean {
  const sentCalls = parts.filter(
    (part) => isCall(part) && (calls.has(getCallId(part)) || !isUnmade(part)),
  );
  if (!sentCalls.every((call) => isSameCall(call, calls.get(getCallId(call))))) return false;
  const answerText = readText(parts);
  const isRunning = status === "running" || status === "queued";
  // The user has written again before the route saved the answer.
  if (isRunning && parts.length === 0) return true;
  const ids = new Set(sentCalls.map(getCallId));
  const recorded = [...calls.keys()];
  // If the saved answer has an open call, it can't have the calls that came later.
  const hasOpenCall = !sentCalls.every(hasEnded);
  const expectedIds = hasOpenCall ? recorded.slice(0, ids.size) : recorded;
  if (!expectedIds.every((id) => ids.has(id))) return false;
  const hasReasoningPrefix =
    (hasOpenCall || status !== "completed") && thoughts.join("").startsWith(readThoughts(parts));
  if (!hasReasoningPrefix && !hasAllThoughts(parts, thoughts)) return false;
  if (hasOpenCall) return text.startsWith(answerText);
  return (
    answerText === text ||
    (status !== "completed" && parts.length > 0 && text.startsWith(answerText))
  );
}

/**
 * After an approval or a browser tool's result, the task continues with its own recorded rounds.
 * Returns a warning for each call that the route has changed, because the model won't see the
 * change.
 */
export async function warnOfChangedCalls(
  ports: AdapterPorts,
  task: string,
  parts: readonly Part[],
): Promise<readonly string[]> {
  const ended = parts.filter((part) => isCall(part) && hasEnded(part));
  if (ended.length === 0) return [];
  const { calls } = await readRecordedAnswer(ports, task);
  return ended
    .filter((call) => !isSameCall(call, calls.get(getCallId(call)) ?? call))
    .map(
      ({ toolCallId }) =>
        `the call ${JSON.stringify(toolCallId)} was changed, but its answer goes on, so the model reads it as Triad has recorded it`,
    );
}
