/** What the scripts of tests return in place of a model. */
import type { ModelAnswer, ToolCall } from "@triad/protocol";
import type { Asked, ModelRequest } from "./model.ts";

/** A text, or an answer with tool calls. A call needs only its `name`. */
export type ScriptedAnswer =
  | string
  | (Partial<Omit<ModelAnswer, "calls">> & {
      readonly calls?: readonly (Partial<ToolCall> & Pick<ToolCall, "name">)[];
    });

/** A `ModelScript` whose list has only texts. */
export type ScriptedModel =
  | readonly string[]
  | ((
      request: ModelRequest,
    ) => string | Partial<ModelAnswer> | Promise<string | Partial<ModelAnswer>>);

/**
 * Adds `rounds` to the request of an ensemble's member. Release 0.5.0 had them, and a script may
 * count them.
 */
export function getScriptRequest({ request, released, isMember }: Asked): ModelRequest {
  const rounds = isMember === true ? released?.().rounds : undefined;
  return rounds === undefined ? request : { ...request, rounds };
}
