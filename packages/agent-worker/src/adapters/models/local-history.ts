/** A request as the history that node-llama-cpp takes. */
import type { Json } from "@triad/protocol";
import type { ModelRequest, ToolRound } from "../../model.ts";
import type { LlamaFunctions, LlamaHistoryItem } from "./llama-package.ts";
import { saidBefore } from "./local-tools.ts";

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
  let open: ToolRound[] = [];
  const close = (): void => {
    items.push({ type: "model", response: saidBefore(open, functions) });
    open = [];
  };
  const said = (messages ?? [{ role: "user", content: prompt }]) as readonly Message[];
  for (const [i, message] of said.entries()) {
    if (message.role === "assistant") open.push(roundOf(message, said[i + 1]));
    else if (message.role !== "tool") {
      if (open.length > 0) close();
      items.push({ type: message.role === "system" ? "system" : "user", text: textOf(message) });
    }
  }
  if (open.at(-1)?.calls.length === 0) close();
  for (const round of rounds) {
    open.push(round);
    if (round.reply === undefined) continue;
    close();
    items.push({ type: "user", text: round.reply });
  }
  close();
  return items;
}

const partsOf = (message: Message | undefined): readonly Part[] =>
  typeof message?.content === "object" ? message.content : [];

const textOf = ({ content }: Message): string =>
  typeof content === "string" ? content : content.map(({ text = "" }) => text).join("");

function roundOf(message: Message, next: Message | undefined): ToolRound {
  const calls = partsOf(message).flatMap(
    ({ type, toolCallId: id = "", toolName: name = "", input = null }) =>
      type === "tool-call" ? [{ id, name, input }] : [],
  );
  const outputs = calls.map(
    ({ id }) => partsOf(next).find(({ toolCallId }) => toolCallId === id)?.output ?? null,
  );
  return { text: textOf(message), calls, results: [], outputs };
}
