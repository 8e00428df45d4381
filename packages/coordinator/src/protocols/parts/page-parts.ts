/** What a chat page is told of a call, beyond the parts that all readers get. */
import { type AnyPart, type Json, type MessagePart, textOf } from "@triad/protocol";

/** `sdk`: also which tools are dynamic, and the calls that a provider runs, as `streamText` does. */
export type PageDetail = "basic" | "sdk";

interface FromProvider {
  /** Set if the provider runs the tool: its own data. The id is the provider's too. */
  readonly provider?: Readonly<Record<string, Readonly<Record<string, Json>>>>;
}

export interface PageCall extends Extract<AnyPart, { type: "call" }>, FromProvider {
  readonly needsApproval?: true;
  /** Among the calls of its step, in the model's order. They may begin in another one. */
  readonly place?: number;
  readonly dynamic?: true;
  /** What the agent's `toolApproval` has decided. */
  readonly verdict?: { readonly type: string; readonly reason?: string };
}

export interface PageResult extends Extract<AnyPart, { type: "result" }>, FromProvider {}

export type PagePart = Exclude<AnyPart, { type: "call" | "result" }> | PageCall | PageResult;

/** Empty for any part of a model's answer but a call or a result of its provider's tool. */
export function showProviderPart(
  part: MessagePart,
  step: number,
): readonly (PageCall | PageResult)[] {
  if (part.type !== "tool-call" && part.type !== "tool-result") return [];
  const about = { step, id: part.toolCallId, provider: part.providerOptions ?? {} };
  if (part.type === "tool-call")
    return part.providerExecuted
      ? [{ type: "call", ...about, tool: part.toolName, input: part.input }]
      : [];
  const { type, value = null } = part.output;
  return [
    {
      type: "result",
      ...about,
      ...(type.startsWith("error") ? { error: textOf(value) } : { output: value }),
    },
  ];
}

/** The text of a model's answer, with the calls of its provider at their places. */
export function withProviderCalls(
  text: string,
  parts: readonly MessagePart[],
  step: number,
): readonly (string | PageCall | PageResult)[] {
  const items: (string | PageCall | PageResult)[] = [];
  let [from, to] = [0, 0];
  for (const part of parts) {
    if (part.type === "text") to = Math.max(to, text.indexOf(part.text, to) + part.text.length);
    for (const shown of showProviderPart(part, step)) {
      items.push(text.slice(from, to), shown);
      from = to;
    }
  }
  return [...items, text.slice(from)];
}
