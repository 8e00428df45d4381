/** Shows a task's input to people. */

import { type ActorMessage, describeAddress } from "../tasks/actors.ts";
import { parsedJson } from "../text/json-beginning.ts";

interface TaskInput {
  readonly input: string;
  readonly reportOf?: readonly string[] | undefined;
  readonly startedBy?: unknown;
  readonly actor?:
    | { readonly name: string; readonly key: string; readonly handler?: string }
    | undefined;
  readonly timer?: string | undefined;
}

/**
 * The input of a report, a background task, a timer or an actor gets a label, so that nobody takes it
 * for the user's words.
 */
export function labelInput({ input, reportOf, startedBy, actor, timer }: TaskInput): string {
  if (reportOf !== undefined) return `[report] ${input}`;
  if (actor !== undefined)
    return `[${describeAddress(actor)}] ${describeMessage(input, actor.handler)}`;
  if (timer !== undefined) return `[timer] ${input}`;
  return startedBy === undefined ? input : `[background] ${input}`;
}

/** A list cuts a long message, which then is no JSON and is shown as it is. */
function describeMessage(text: string, handler: string | undefined): string {
  const message: Partial<ActorMessage> = Object(parsedJson(text));
  if (handler === undefined || message.handler !== handler) return text;
  return `${handler} ${JSON.stringify(message.input) ?? ""}`.trimEnd();
}
