/** Describes the rounds of a model for people. The page and the terminal use the same words. */
import type { StepView } from "./api-types.ts";
import { messagesOf, partsIn, textIn } from "./conversation/index.ts";
import { textOf } from "./effect-kinds.ts";
import type { Json } from "./json.ts";

export interface CallWords {
  readonly tool: string;
  readonly input: Json;
  /** What the model was told. Empty if the event is cut before it. */
  readonly result: string;
  readonly hasFailed: boolean;
}

export interface RoundWords {
  readonly isSummary: boolean;
  /** What the model said, or the summary. */
  readonly text: string;
  readonly calls: readonly CallWords[];
  /** Why the model had to answer again. */
  readonly reply: string | undefined;
}

/** @param json the text of a `round` event, or its beginning */
export function roundWords(json: string): RoundWords {
  const messages = messagesOf({ type: "round", by: "", text: json });
  const results = partsIn(messages, "tool-result");
  const calls = partsIn(messages, "tool-call").map(({ toolCallId, toolName = "", input = {}, used = input }): CallWords => {
    const { type = "", value } = results.find((result) => result.toolCallId === toolCallId)?.output ?? {};
    const hasFailed = type.startsWith("error");
    const result = hasFailed ? ((value as { readonly error?: Json } | null | undefined)?.error ?? value) : value;
    return { tool: toolName, input: used, result: result === undefined ? "" : textOf(result), hasFailed };
  });
  const [summary] = partsIn(messages, "summary");
  return { isSummary: summary !== undefined, text: summary?.text ?? textIn(messages), calls, reply: partsIn(messages, "again")[0]?.text };
}

/** Such as `One moment. find({"id":7}) → LH 400`. */
export function roundLine({ text, calls, reply }: RoundWords): string {
  const called = calls.map(
    ({ tool, input, result, hasFailed }) => `${tool}(${JSON.stringify(input)}) ${hasFailed ? "failed:" : "→"} ${result}`,
  );
  return [text, called.join("; "), reply === undefined ? "" : `(was told: ${reply})`].filter((one) => one !== "").join(" ");
}

/** Such as "3", or "3–12" for joined rounds. */
export function stepNumbers({ n, joined }: Pick<StepView, "n" | "joined">): string {
  return joined === undefined ? String(n) : `${joined.from}–${n}`;
}

export const refusalWords = (refusal: "input" | "output"): string =>
  `A guardrail refused the ${refusal === "input" ? "message" : "answer"}.`;
