/** Describes the rounds of a model for people. The page and the terminal use the same words. */
import type { StepView } from "./api-types.ts";
import { textOf } from "./effect-kinds.ts";
import type { Json } from "./json.ts";
import { jsonBeginning, parsedJson } from "./json-beginning.ts";

/** The author of what the cluster itself tells a conversation, in an `observed` event with a step. No agent can have this name. */
export const CLUSTER_VOICE = "[triad]";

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

/** An event's text may be only the beginning, so any field may be missing. */
interface Stored {
  readonly summary?: string;
  readonly text?: string;
  readonly calls?: readonly { readonly name?: string; readonly input?: Json }[];
  readonly results?: readonly Json[];
  readonly outputs?: readonly ({ readonly value?: Json } | null)[];
  readonly failed?: readonly number[];
  readonly reply?: string;
}

/** @param json the text of a `round` event */
export function roundWords(json: string): RoundWords {
  const {
    summary,
    text = "",
    calls = [],
    results,
    outputs,
    failed = [],
    reply,
  } = (parsedJson(json) ?? jsonBeginning(json) ?? {}) as Stored;
  const words = calls.map(({ name = "", input = {} }, i): CallWords => {
    const told = outputs?.[i]?.value ?? results?.[i];
    const hasFailed = failed.includes(i);
    const result = hasFailed ? ((told as { readonly error?: Json } | null | undefined)?.error ?? told) : told;
    return { tool: name, input, result: result === undefined ? "" : textOf(result), hasFailed };
  });
  return { isSummary: summary !== undefined, text: summary ?? text, calls: words, reply };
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
