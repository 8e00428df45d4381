/**
 * Keeps the provider's prompt cache valid when the tool `remember` stores a fact about the user.
 * Such facts stand at the top of a request, so a new one there would make the cache miss the whole
 * history. So a fact is left out for as long as the model can read the `remember` call that has set
 * it.
 */
import { type Dispatch, findParts, limits } from "@triad/protocol";
import type { History } from "./history.ts";

/** Undefined if all facts stay. */
export function omitFactsInHistory(
  userFacts: NonNullable<Dispatch["userFacts"]>,
  { entries }: History,
): Dispatch["userFacts"] {
  const all = Object.entries(userFacts);
  if (all.length === 0) return undefined;
  const messages = entries.flatMap((entry) => (entry.type === "round" ? entry.messages : []));
  if (findParts(messages, "left-out").length > 0) return undefined;
  const lastValues = new Map<string, unknown>();
  for (const { toolName, input } of findParts(messages, "tool-call")) {
    const { name, value } = Object(input);
    if (toolName === "remember") lastValues.set(limits.USER_FACT_PREFIX + name, value);
  }
  const others = all.filter(([name, value]) => lastValues.get(name) !== value);
  return others.length === all.length ? undefined : Object.fromEntries(others);
}
