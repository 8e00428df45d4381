/** The built-in tools for a team with `memory`: `tools: { remember, recall }`. */
import { canonicalLength, isFactName, type Json, limits, utf8Length } from "@triad/protocol";
import { z } from "zod";
import { defineTool } from "./define-tool.ts";
import type { MemoryTurn } from "./loop-turn.ts";
import type { AnyTool } from "./turn.ts";

const { USER_FACT_PREFIX: PREFIX, USER_FACTS_BYTES_MAX: BYTES_MAX } = limits;

/** Does not read the fact's old value, because the new one would then conflict with other tasks. */
function hasRoom(facts: Readonly<Record<string, Json>>, fact: string, value: Json): boolean {
  const others = Object.keys(facts).filter((name) => name.startsWith(PREFIX) && name !== fact);
  const own = [...others.map((name) => [name, facts[name]!] as const), [fact, value] as const];
  const bytes = own.reduce(
    (sum, [name, value]) => sum + utf8Length(name) + canonicalLength(value as never),
    0,
  );
  return own.length <= limits.FACT_NAMES_MAX && bytes <= BYTES_MAX;
}

/**
 * Lets a model set a fact of the task's user. Each later conversation of that user begins with it.
 * The team needs `memory`.
 * @example
 * defineAgent({ name: "desk", instructions, tools: { remember } });
 */
export const remember: AnyTool = defineTool({
  description:
    "Keeps something that the user has said about themselves for their later conversations, such as a preference. " +
    "The same name replaces the earlier value. An empty value forgets it.",
  inputSchema: z.object({
    name: z.string().min(1).max(60).describe("Short, such as diet"),
    value: z.string().max(1_000),
  }),
  execute({ name, value }, { facts, turn }) {
    (turn as unknown as MemoryTurn).needsToRemember();
    const fact = name.startsWith(PREFIX) ? name : PREFIX + name;
    if (!isFactName(fact)) throw new Error("This name is not possible. Choose a plain one.");
    if (value.trim() === "") {
      delete facts[fact];
      return "Forgotten.";
    }
    if (!hasRoom(facts, fact, value))
      throw new Error("There is no room for more. Forget something first.");
    facts[fact] = value;
    return "Remembered.";
  },
});

/**
 * Lets a model search the earlier conversations of the task's user. The team needs `memory`.
 * @example
 * defineAgent({ name: "desk", instructions, tools: { recall } });
 */
export const recall: AnyTool = defineTool({
  description:
    "Searches your earlier conversations with this user. Returns the messages that fit best.",
  inputSchema: z.object({
    query: z.string().min(1).max(1_000).describe("Words that the messages may have"),
  }),
  readOnly: true,
  async execute({ query }, { turn }) {
    const found = await turn.recall(query, { of: "user" });
    return found.map(({ event: { at, by, text } }) => ({
      date: new Date(at).toISOString().slice(0, 10),
      by,
      text,
    }));
  },
});
