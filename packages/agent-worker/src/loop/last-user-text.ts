/**
 * Finds the text of the user's last message. It serves as the `prompt` of a request that has
 * messages, which simulated models and tests read.
 */
import type { Json } from "@triad/protocol";
import type { GenerateOptions } from "../authoring/turn.ts";

type Messages = NonNullable<GenerateOptions["messages"]>;

export function findLastUserText(messages: Messages | readonly Json[]): string {
  const { content = "" } = (messages as Messages).findLast(({ role }) => role === "user") ?? {};
  if (typeof content === "string") return content;
  return content
    .map((part) => ("text" in part && typeof part.text === "string" ? part.text : ""))
    .join("");
}
