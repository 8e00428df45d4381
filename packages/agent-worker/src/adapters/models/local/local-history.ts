/** Converts a request to the chat history that node-llama-cpp takes. */
import type { Json } from "@triad/protocol";
import type { ModelRequest } from "../../../model.ts";
import { type Output, readOutputContent } from "../../../models/output-size.ts";
import type { ToolRound } from "../../../tool-round.ts";
import type { LlamaFunctions, LlamaHistoryCall, LlamaHistoryItem } from "./llama-package.ts";

/** A message of the AI SDK. Files are left out. */
interface Message {
  readonly role: string;
  readonly content: string | readonly Part[];
}

interface Part {
  readonly type: string;
  readonly text?: string;
  readonly toolCallId?: string;
  readonly toolName?: string;
  readonly input?: Json;
  readonly output?: Json;
}

/**
 * The library expects a last item for the answer: empty, or with what the model has said and called
 * so far.
 */
export function historyOf(
  { system, prompt, messages, rounds = [] }: ModelRequest,
  functions: LlamaFunctions,
): readonly LlamaHistoryItem[] {
  const items: LlamaHistoryItem[] = system === undefined ? [] : [{ type: "system", text: system }];
  /** The model's rounds since the last message of anybody else. */
  let pendingRounds: ToolRound[] = [];
  const flushRounds = (): void => {
    items.push({ type: "model", response: toResponseItems(pendingRounds, functions) });
    pendingRounds = [];
  };
  const history = (messages ?? [{ role: "user", content: prompt }]) as readonly Message[];
  for (const [i, message] of history.entries()) {
    if (message.role === "assistant") pendingRounds.push(toToolRound(message, history[i + 1]));
    else if (message.role !== "tool") {
      if (pendingRounds.length > 0) flushRounds();
      items.push({ type: message.role === "system" ? "system" : "user", text: joinText(message) });
    }
  }
  if (pendingRounds.at(-1)?.calls.length === 0) flushRounds();
  for (const round of rounds) {
    pendingRounds.push(round);
    if (round.reply === undefined) continue;
    flushRounds();
    items.push({ type: "user", text: round.reply });
  }
  flushRounds();
  return items;
}

const listParts = (message: Message | undefined): readonly Part[] =>
  typeof message?.content === "object" ? message.content : [];

const joinText = ({ content }: Message): string =>
  typeof content === "string" ? content : content.map(({ text = "" }) => text).join("");

function toToolRound(message: Message, next: Message | undefined): ToolRound {
  const calls = listParts(message).flatMap(
    ({ type, toolCallId: id = "", toolName: name = "", input = null }) =>
      type === "tool-call" ? [{ id, name, input }] : [],
  );
  const outputs = calls.map(
    ({ id }) => listParts(next).find(({ toolCallId }) => toolCallId === id)?.output ?? null,
  );
  return { text: joinText(message), calls, results: [], outputs };
}

/** What the model said and called before, as the beginning of the answer that it continues. */
function toResponseItems(
  rounds: readonly ToolRound[],
  functions: LlamaFunctions,
): readonly (string | LlamaHistoryCall)[] {
  return rounds.flatMap(({ text, calls, results, outputs }) => [
    ...(text === "" ? [] : [text]),
    ...calls.map(
      ({ name, input, sent = input }, i): LlamaHistoryCall => ({
        type: "functionCall",
        name,
        description: functions[name]?.description ?? "",
        params: sent,
        result: toResultText(outputs?.[i]) ?? results[i] ?? null,
        startsNewChunk: i === 0,
      }),
    ),
  ]);
}

/** A tool's own version for the model, if it has one. Local models see no files. */
function toResultText(output: Json | undefined): Json | undefined {
  if (output === undefined || output === null) return undefined;
  const { text, files } = readOutputContent(output as unknown as Output);
  return files === 0
    ? text
    : `${text}\n[Pictures or files (${files}), which you can't see]`.trimStart();
}
