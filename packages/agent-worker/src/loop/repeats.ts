/**
 * Detects a model that is stuck in a loop. A round makes no progress if it was cut off at the
 * output limit, or if its calls and results equal those of an earlier round of the task.
 */
import { hash } from "node:crypto";
import { type ConversationMessage, findParts, getSummary, type MessagePart } from "@triad/protocol";
import type { History } from "./history.ts";

type ToolOutput = Extract<MessagePart, { type: "tool-result" }>["output"];
type Repeated = Extract<MessagePart, { type: "repeated" }>;

const REPEATS_BEFORE_NOTE = 3;
/** The limit for rounds that are cut off. They never help, so there is no option for it. */
const CUTS_MAX = 5;

type Round = readonly ConversationMessage[];

const signatures = { calls: new WeakMap<Round, string>(), results: new WeakMap<Round, string>() };

/** A word of this length is taken for an id, such as that of a task or a request. */
const ID = /[\w-]{20,}/g;

/** An error often names the id of its own try. The same error with another id is no progress. */
function withoutIds(output: ToolOutput | undefined): ToolOutput | string | undefined {
  return output?.type.startsWith("error") ? JSON.stringify(output).replace(ID, "") : output;
}

/** The order of parallel calls does not count. */
function hashRound(round: Round, upTo: "calls" | "results"): string {
  const cached = signatures[upTo].get(round);
  if (cached !== undefined) return cached;
  const results = upTo === "results" ? findParts(round, "tool-result") : [];
  const calls = findParts(round, "tool-call").map(({ toolCallId, toolName, input }) =>
    JSON.stringify([
      toolName,
      input,
      withoutIds(results.find((result) => result.toolCallId === toolCallId)?.output),
    ]),
  );
  const signature = hash("sha256", calls.sort().join(), "base64");
  signatures[upTo].set(round, signature);
  return signature;
}

/** Results are long, so they are hashed only if the calls are equal. */
const isSameRound = (a: Round, b: Round): boolean =>
  hashRound(a, "calls") === hashRound(b, "calls") &&
  hashRound(a, "results") === hashRound(b, "results");

/** Says how many of the task's latest rounds have made no progress. */
export function findLastRepeats({ entries }: History, task: string): Repeated | undefined {
  const last = entries.findLast(
    (entry) => entry.task === task && entry.type === "round" && getSummary(entry) === undefined,
  );
  return findParts(last?.messages ?? [], "repeated")[0];
}

export const isStuck = (
  last: Repeated | undefined,
  repeatsMax: number = Number.POSITIVE_INFINITY,
): boolean =>
  last !== undefined &&
  last.count >= Math.min(repeatsMax, last.isCut === true ? CUTS_MAX : repeatsMax);

/**
 * Whether a provider's tool, such as code execution, is making the calls. A note to the model would
 * end that tool's run.
 */
function isInProvidersTool(messages: readonly ConversationMessage[]): boolean {
  const ended = new Set(findParts(messages, "tool-result").map(({ toolCallId }) => toolCallId));
  return findParts(messages, "tool-call").some(
    ({ providerExecuted, toolCallId }) => providerExecuted === true && !ended.has(toolCallId),
  );
}

/** Undefined if the round has made progress. */
export function detectRepeats(
  round: readonly ConversationMessage[],
  isCut: boolean,
  history: History,
  task: string,
): Repeated | undefined {
  if (
    !isCut &&
    !history.entries.some(
      (entry) =>
        entry.task === task && entry.type === "round" && isSameRound(entry.messages, round),
    )
  )
    return undefined;
  if (
    isInProvidersTool([
      ...history.entries.flatMap((entry) => (entry.task === task ? entry.messages : [])),
      ...round,
    ])
  )
    return undefined;
  const count = (findLastRepeats(history, task)?.count ?? 0) + 1;
  const what = isCut
    ? "were cut off at the output limit, or repeated earlier ones"
    : "repeated earlier calls, with the same results";
  const text = `The last ${count} rounds ${what}. Unless you wait for a change, try something else, or answer the user.`;
  return {
    type: "repeated",
    count,
    ...(isCut ? { isCut } : {}),
    ...(count < REPEATS_BEFORE_NOTE ? {} : { text }),
  };
}
