/**
 * Loads a large input from the store before the step's code runs, because `turn.input` is not a
 * promise.
 */

import type { Dispatch } from "@triad/protocol";
import type { ConversationMemory } from "./conversation-memory.ts";

/** The inputs of hand-offs as they were sent. The code of one dispatch may run several times. */
const sentInputs = new WeakMap<Dispatch, string>();

/** A hand-off passes a string as JSON, in quotes (effects/journal/input-notes.ts). */
const unquote = (sent: string): string => (sent.startsWith('"') ? JSON.parse(sent) : sent);

/** For an agent without a `step`: the latest input that a hand-off has passed, or the task's. */
export async function loadPassedInput(
  { input, passedInput }: Dispatch,
  memory: Pick<ConversationMemory, "readBody">,
): Promise<string> {
  if (passedInput?.kind !== "returned") return input;
  const { value, body } = passedInput;
  return unquote(body === undefined ? value : await memory.readBody(body));
}

function setInput(dispatch: Dispatch, text: string): void {
  if (dispatch.inputFromStep === undefined) {
    Object.assign(dispatch, { input: text });
    return;
  }
  const sent = sentInputs.get(dispatch) ?? text;
  sentInputs.set(dispatch, sent);
  Object.assign(dispatch, { input: unquote(sent) });
}

/**
 * Puts the full texts into the dispatch, which all parts of the turn share. Returns undefined if
 * nothing has to be loaded.
 */
export function loadRequest(
  dispatch: Dispatch,
  memory: Pick<ConversationMemory, "readBody">,
): Promise<void> | undefined {
  const { inputBody, check } = dispatch;
  if (inputBody === undefined) setInput(dispatch, dispatch.input);
  if (inputBody === undefined && !check?.observations.some(({ body }) => body)) return undefined;
  const load = async (): Promise<void> => {
    if (inputBody !== undefined) setInput(dispatch, await memory.readBody(inputBody));
    if (check === undefined) return;
    const observations = await Promise.all(
      check.observations.map(async ({ by, text, body }) => ({
        by,
        text: body === undefined ? text : await memory.readBody(body),
      })),
    );
    Object.assign(dispatch, { check: { ...check, observations } });
  };
  return load();
}
