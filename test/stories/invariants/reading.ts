/** Reads a request as a model would. Only this file knows the words of Triad's notes. */
import { readText } from "../world/chat-completions.ts";
import type { ModelRequest, SimulatedModel, ToolCall } from "../world/model.ts";

export type Claim = "done" | "not made" | "undone" | "open";

/** The first that fits counts. */
const CLAIMS: readonly (readonly [RegExp, Claim])[] = [
  [/being undone|unknown|may have/, "open"],
  [/was undone/, "undone"],
  [/not called|(\(|: )failed|fetch failed|abort/i, "not made"],
  [/receipt|(\(|: )done/, "done"],
];

export const readClaim = (statement: string): Claim =>
  CLAIMS.find(([pattern]) => pattern.test(statement))?.[1] ?? "open";

export const tellsOfLostChange = ({ text }: { readonly text: string }, fact: string): boolean =>
  new RegExp(`could not be joined[^:]*: [^.]*${fact}`).test(text);

export const tellsOfConflict = (result: string): boolean => result.includes("TRIAD_FACT_CONFLICT");

export const tellsOfSharedKey = (result: string): boolean => result.includes("count as one");

/** With `once`, a call that has tried the shared key in vain may then get the other call's result. */
export const tellsOfReusedResult = (result: string): boolean =>
  result.includes("so it was not made again. This is its earlier result");

export const tellsOfChangedChatAgent = (error: string): boolean =>
  error.includes("The code of this chat agent has changed during the answer");

export const tellsOfTimeout = (result: string): boolean => result.includes("did not end within");

export function listResults(
  model: SimulatedModel,
  { body }: ModelRequest,
): readonly { readonly call: ToolCall; readonly text: string }[] {
  return body.messages.flatMap((message) => {
    const call = model.calls.get(message.tool_call_id ?? "");
    return call === undefined ? [] : [{ call, text: readText(message) }];
  });
}

/** All that a request says about the calls of a tool, in results and notes, in order. */
export function listStatements({ body }: ModelRequest, tool: string): readonly string[] {
  const calls = body.messages.flatMap((message) => message.tool_calls ?? []);
  const name = `(?:transfer-)?${tool}(?:-v\\d+)?`;
  const inNote = new RegExp(`${name} \\([^)]*\\)|The use of ${name}\\b.*`, "g");
  const statements = body.messages.slice(1).flatMap((message) => {
    const isResult = calls.some(
      (call) => call.id === message.tool_call_id && call.function.name === tool,
    );
    return isResult ? [readText(message)] : (readText(message).match(inNote) ?? []);
  });
  // If a tool's other write stays, a note names the payment's own effect.
  const aboutEffect = statements.filter((one) => /^(?:The use of )?transfer-/.test(one));
  return aboutEffect.length > 0 ? aboutEffect : statements;
}
