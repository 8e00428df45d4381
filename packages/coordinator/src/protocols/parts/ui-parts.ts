/**
 * The extra details about tool calls that a chat UI (`page`) gets, beyond the parts that all
 * readers of a task get.
 */
import type { TaskError } from "@triad/protocol";
import { type AnyPart, type Json, type MessagePart, textOf } from "@triad/protocol";

/**
 * How much detail the UI gets. `sdk` adds which tools are dynamic, and the calls that a provider
 * runs, as `streamText` does. `route`, for `client.streamChat`, also adds usage, streamed tool
 * inputs, and the fields of errors.
 */
export type UiDetail = "sdk" | "route";

interface FromProvider {
  /**
   * Set if the provider runs the tool: the provider's metadata. The call's id is the provider's
   * too.
   */
  readonly provider?: Readonly<Record<string, Readonly<Record<string, Json>>>>;
}

export interface SharedId {
  /** The call id that the model and the tool see, if the UI of a `streamChat` route gets it too. */
  readonly sharedId?: string;
}

export interface UiCall extends Extract<AnyPart, { type: "call" }>, FromProvider, SharedId {
  readonly needsApproval?: true;
  /** Triad has rejected the call, so the browser must not run it. */
  readonly isRefused?: true;
  /** The call's position in the model's order. The calls of a step may begin in another order. */
  readonly place?: number;
  readonly dynamic?: true;
  /** What the agent's `toolApproval` has decided. */
  readonly verdict?: { readonly type: string; readonly reason?: string };
}

export interface UiResult extends Extract<AnyPart, { type: "result" }>, FromProvider {
  /** For the route: the name and the fields of what the tool has thrown. */
  readonly thrown?: object;
}

export type UiPart = Exclude<AnyPart, { type: "call" | "result" }> | UiCall | UiResult;

/** Converts a call or result of a provider-executed tool. Returns nothing for any other part. */
export function showProviderPart(part: MessagePart, step: number): readonly (UiCall | UiResult)[] {
  if (part.type !== "tool-call" && part.type !== "tool-result") return [];
  const commonFields = { step, id: part.toolCallId, provider: part.providerOptions ?? {} };
  if (part.type === "tool-call")
    return part.providerExecuted
      ? [{ type: "call", ...commonFields, tool: part.toolName, input: part.input }]
      : [];
  const { type, value = null } = part.output;
  return [
    {
      type: "result",
      ...commonFields,
      ...(type.startsWith("error") ? { error: textOf(value) } : { output: value }),
    },
  ];
}

/** Splits a model's text, and inserts the provider-executed calls at their positions. */
export function withProviderCalls(
  text: string,
  parts: readonly MessagePart[],
  step: number,
): readonly (string | UiCall | UiResult)[] {
  const items: (string | UiCall | UiResult)[] = [];
  let [from, to] = [0, 0];
  for (const part of parts) {
    if (part.type === "text") to = Math.max(to, text.indexOf(part.text, to) + part.text.length);
    for (const providerPart of showProviderPart(part, step)) {
      items.push(text.slice(from, to), providerPart);
      from = to;
    }
  }
  return [...items, text.slice(from)];
}

/** The names of transient data parts that `client.streamChat` consumes and does not pass on. */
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
