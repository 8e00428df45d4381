/** A person approves a tool call with "yes", or with `{ arguments }` if the tool must get other arguments than the model chose. */
import type { Json } from "./json.ts";

/** Undefined for any other answer. */
export function changedArguments(answer: unknown): Json | undefined {
  const isChange = typeof answer === "object" && answer !== null && "arguments" in answer && Object.keys(answer).length === 1;
  return isChange ? (answer.arguments as Json) : undefined;
}
