/** What a chat page is told of a call, beyond the parts that all readers get. */
import type { TaskError } from "@triad/protocol";
import { type AnyPart, type Json, type MessagePart, textOf } from "@triad/protocol";

/**
 * `sdk`: also which tools are dynamic, and the calls that a provider runs, as `streamText` does.
 * `route`: also usage, the pieces of inputs, and the fields of errors, for `client.streamChat`.
 */
export type PageDetail = "basic" | "sdk" | "route";

export const isLikeSdk = (page: PageDetail | undefined): boolean =>
  page === "sdk" || page === "route";

interface FromProvider {
  /** Set if the provider runs the tool: its own data. The id is the provider's too. */
  readonly provider?: Readonly<Record<string, Readonly<Record<string, Json>>>>;
}

export interface SharedId {
  /** The id that the model and the tool have, if a route's page gets it too. */
  readonly sharedId?: string;
}

export interface PageCall extends Extract<AnyPart, { type: "call" }>, FromProvider, SharedId {
  readonly needsApproval?: true;
  /** Triad has refused it, so the page must not run it. */
  readonly isRefused?: true;
  /** Among the calls of its step, in the model's order. They may begin in another one. */
  readonly place?: number;
  readonly dynamic?: true;
  /** What the agent's `toolApproval` has decided. */
  readonly verdict?: { readonly type: string; readonly reason?: string };
}

export interface PageResult extends Extract<AnyPart, { type: "result" }>, FromProvider {
  /** For the route: the name and the fields of what the tool has thrown. */
  readonly thrown?: object;
}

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

/** Transient data for `client.streamChat` itself, which passes neither of them on. */
export const USAGE_DATA = "triad-usage";
export const INPUT_DATA = "triad-input";

/** The fields for the error that a route's `onError` gets. */
export function describeThrown({ code, details }: Pick<TaskError, "code" | "details">): object {
  const { name = "TriadError", fields, status } = Object(details);
  return {
    name,
    ...(name === "TriadError" && { code }),
    ...(status && { statusCode: status }),
    ...fields,
  };
}
