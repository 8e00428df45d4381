/** Creates the messages that a round adds to its conversation. Pure. */
import {
  type ConversationMessage,
  createToolOutput,
  type Dispatch,
  type HookData,
  hasPrivateCalls,
  isPlainPart,
  type MessagePart,
  type ModelResponse,
} from "@triad/protocol";
import type { AgentDefinition } from "../authoring/definition.ts";
import { countTokens, fits, withoutThoughts } from "../core/index.ts";
import {
  type OutputContent,
  readOutputContent,
  replaceOutputContent,
} from "../models/output-size.ts";
import type { ToolResult } from "../models/run-tools.ts";
import { truncateResults } from "../models/shown-text.ts";
import { findLearnedLimits } from "./build-request.ts";
import type { History } from "./history.ts";
import { hasHooks } from "./hooks.ts";
import { getTaskInput } from "./input-guardrails.ts";
import type { CallRecord, ModelCallResult } from "./model-call.ts";
import { findOwnRounds } from "./own-rounds.ts";

type ResultPart = Extract<MessagePart, { type: "tool-result" }>;

/** The share of the context that the results of one round may fill. */
const RESULTS_SHARE = 1 / 3;
/** If a result is longer, the hooks of later rounds get only the version that the model got. */
export const HOOK_RESULT_LENGTH_MAX = 32_768;
/**
 * How many found tools a summary keeps. Otherwise a long conversation would end up with all tools.
 */
export const FOUND_TOOLS_KEPT = 50;

/**
 * Creates a message from Triad itself.
 * @param model the model that the message concerns
 */
export function createTriadMessage(
  by: string,
  part: MessagePart,
  model?: string,
): ConversationMessage {
  return { role: "triad", by, ...(model !== undefined && { model }), parts: [part] };
}

/**
 * Returns no messages if the answer is plain text and the agent has only one model, because the
 * step's output then has everything.
 */
export function createAnswerMessages(
  agent: AgentDefinition,
  modelCall: ModelCallResult,
): ConversationMessage[] {
  const { response, record } = modelCall;
  const isOnlyText = response.message.parts.every(isPlainPart) && record.less === undefined;
  return isOnlyText && agent.fallbacks === undefined
    ? []
    : createResponseMessages(agent.name, modelCall, []);
}

/** A response with a forged note is not kept. @param reply why the model must answer again */
export function createRetryMessages(
  agent: AgentDefinition,
  modelCall: ModelCallResult,
  reply: string | undefined,
): ConversationMessage[] {
  const { response, record } = modelCall;
  const messages = record.isForged
    ? createLeftOutMessages(agent.name, record)
    : createResponseMessages(agent.name, modelCall, []);
  if (reply !== undefined)
    messages.push(createTriadMessage(agent.name, { type: "again", text: reply }, record.model));
  return hasHooks(agent) ? addHookData(messages, response, []) : messages;
}

/** The response, and the results in the order of its calls. */
export function createToolMessages(
  agent: AgentDefinition,
  modelCall: ModelCallResult,
  toolResults: readonly ToolResult[],
  contextTokens: number,
): ConversationMessage[] {
  const { response } = modelCall;
  const callIds = response.toolCalls.map(({ id }) => id);
  const ordered = toolResults.toSorted(
    (a, b) => callIds.indexOf(a.toolCallId) - callIds.indexOf(b.toolCallId),
  );
  const parts = truncateResultParts(
    ordered.map(toResultPart),
    Math.floor(contextTokens * RESULTS_SHARE),
  );
  const messages = createResponseMessages(agent.name, modelCall, callIds);
  messages.push({ role: "tool", by: agent.name, parts });
  if (!hasHooks(agent)) return messages;
  const altered = ordered.filter(({ value }, i) => value !== parts[i]?.output.value);
  return addHookData(messages, response, altered);
}

/** Marks a round after which the model must answer. */
export function requireAnswer(messages: readonly ConversationMessage[]): ConversationMessage[] {
  return messages.map((message) =>
    message.hookData === undefined
      ? message
      : { ...message, hookData: { ...message.hookData, mustAnswer: true } },
  );
}

const describeRequest = (
  history: History,
  dispatch: Dispatch,
): { request: string; isNote?: true } => ({
  request: getTaskInput(history, dispatch),
  ...(dispatch.isReport && { isNote: true }),
});

/** @param from the first event that the summary does not cover */
export function createSummaryMessages(
  { response, record }: ModelCallResult,
  from: number,
  history: History,
  dispatch: Dispatch,
  foundTools: readonly string[],
): ConversationMessage[] {
  const { agent, user, files } = dispatch;
  const { covered, entries } = findOwnRounds(history, dispatch);
  const summary = createTriadMessage(agent, {
    type: "summary",
    text: `A summary of the earlier conversation: ${response.text}`,
    from,
    ...describeRequest(history, dispatch),
    rounds: covered + entries.filter(({ seq }) => seq < from).length,
    ...(files && { files }),
    ...(foundTools.length > 0 && { foundTools: foundTools.slice(-FOUND_TOOLS_KEPT) }),
    ...(record.isShared && { isShared: true }),
  });
  const isPrivate =
    user !== undefined && record.isShared !== true && hasPrivateCalls(history.entries);
  // Carry the learned token limits over. They would be lost with the events that the summary
  // covers.
  const learnedLimits = [...findLearnedLimits(history)].map(([model, tokens]) =>
    createTriadMessage(agent, { type: "left-out", events: [], tokens }, model),
  );
  return [
    ...learnedLimits,
    ...createLeftOutMessages(agent, record),
    isPrivate ? { ...summary, memoryOf: user } : summary,
  ];
}

/**
 * While this task waited, the summary of another one may have covered its message. Returns that
 * summary again, with this task's message. Undefined if the history has the message.
 */
export function restoreOwnMessage(
  history: History,
  dispatch: Dispatch,
): ConversationMessage[] | undefined {
  const { summary, entries } = history;
  const { task, agent, files } = dispatch;
  if (summary === undefined || summary.task === task) return undefined;
  if (entries.some((entry) => entry.type === "opened" && entry.task === task)) return undefined;
  const { seq, task: _task, files: _files, rounds: _rounds, isNote: _isNote, ...part } = summary;
  const { memoryOf } = entries.find((entry) => entry.seq === seq)?.messages.at(-1) ?? {};
  const request = describeRequest(history, dispatch);
  const message = createTriadMessage(agent, { ...part, ...request, ...(files && { files }) });
  return [memoryOf === undefined ? message : { ...message, memoryOf }];
}

/** Describes what the request has left out because the provider rejected the whole one. */
export function createLeftOutPart({
  less: omitted,
  why = "",
}: CallRecord): Extract<MessagePart, { type: "left-out" }> | undefined {
  const { events = [], summary: _, ...bounds } = omitted ?? {};
  if (events.length === 0 && Object.keys(bounds).length === 0) return undefined;
  return { type: "left-out", events, ...bounds, why };
}

function createLeftOutMessages(by: string, record: CallRecord): ConversationMessage[] {
  const part = createLeftOutPart(record);
  return part === undefined ? [] : [createTriadMessage(by, part, record.model)];
}

/**
 * @param answeredCalls the ids of the calls that have a result. Other calls are left out, because a
 * round's messages never have a call without its result
 */
function createResponseMessages(
  by: string,
  { response, record }: ModelCallResult,
  answeredCalls: readonly string[],
): ConversationMessage[] {
  const isUnanswered = (part: MessagePart): boolean =>
    part.type === "tool-call" &&
    part.providerExecuted !== true &&
    !answeredCalls.includes(part.toolCallId);
  const parts = response.message.parts
    .filter((part) => !isUnanswered(part))
    .map((part) => (part.type === "text" ? { ...part, text: withoutThoughts(part.text) } : part));
  const messages = createLeftOutMessages(by, record);
  if (parts.length > 0) messages.push({ role: "assistant", by, model: record.model, parts });
  return messages;
}

function toResultPart({ call, toolCallId, value, modelOutput }: ToolResult): ResultPart {
  const part = { type: "tool-result", toolCallId, toolName: call.name } as const;
  if (modelOutput === null)
    return { ...part, output: createToolOutput(value, call.error !== undefined) };
  return { ...part, output: modelOutput as ResultPart["output"], isConverted: true };
}

/**
 * The results share the budget. What a short one does not need goes to the others, and a single
 * result may have all of it.
 */
function truncateResultParts(parts: readonly ResultPart[], tokensMax: number): ResultPart[] {
  const contents = parts.map(({ output }) => readOutputContent(output));
  const long = contents.filter(({ text }) => !fits(text, tokensMax / contents.length));
  const short = long.length === 0 ? [] : contents.filter((content) => !long.includes(content));
  const tokensLeft = short.reduce((tokens, { text }) => tokens - countTokens(text), tokensMax);
  const truncated = truncateResults(contents, tokensMax, tokensLeft / Math.max(1, long.length));
  return parts.map((part, i) => {
    const content = truncated[i] as OutputContent;
    if (content === contents[i]) return part;
    return { ...part, output: replaceOutputContent(part.output, content) as ResultPart["output"] };
  });
}

/** @param altered the results that the model got in another form, such as converted or truncated */
function addHookData(
  messages: readonly ConversationMessage[],
  { finishReason, usage }: ModelResponse,
  altered: readonly ToolResult[],
): ConversationMessage[] {
  const kept = altered.filter(
    ({ value }) => JSON.stringify(value).length <= HOOK_RESULT_LENGTH_MAX,
  );
  const hookData: HookData = {
    finishReason,
    tokensIn: usage.tokensIn,
    tokensOut: usage.tokensOut,
    results: Object.fromEntries(kept.map(({ toolCallId, value }) => [toolCallId, value])),
  };
  return messages.map((message) =>
    message === messages.at(-1) ? { ...message, hookData } : message,
  );
}
