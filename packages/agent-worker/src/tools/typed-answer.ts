/**
 * Asks for an answer by schema, and reads it. The schema is also described in words, for models
 * that do not support schemas.
 */

import { type Checked, checkBySchema, schemaText } from "../authoring/answer-schema.ts";
import type { AnswerSchema } from "../authoring/turn.ts";
import { withoutThoughts } from "../core/index.ts";

/** The instruction that is added to the system prompt. */
export function askedFor(schema: AnswerSchema<unknown>): string {
  const text = schemaText(schema);
  return `Answer with JSON alone, without any other words${text === undefined ? "" : `. It fits this JSON Schema: ${text}`}`;
}

export async function readAnswer(text: string, schema: AnswerSchema<unknown>): Promise<Checked> {
  let problem = "";
  for (const json of readings(text)) {
    let said: unknown;
    try {
      said = JSON.parse(json);
    } catch (error) {
      problem ||= `it is not JSON: ${error instanceof Error ? error.message : String(error)}`;
      continue;
    }
    const checked = await checkBySchema(said, schema);
    const within = "value" in checked ? undefined : unwrapped(said);
    const inner = within === undefined ? checked : await checkBySchema(within, schema);
    return "value" in inner ? inner : checked;
  }
  return { problem };
}

/**
 * The only field of the object in which a provider gets a list, a choice or a union, because it
 * accepts only objects.
 */
export const WRAPPER = "answer";

function unwrapped(said: unknown): unknown {
  if (typeof said !== "object" || said === null || !(WRAPPER in said)) return undefined;
  return Object.keys(said).length === 1 ? said[WRAPPER] : undefined;
}

/** The JSON of an answer that is one Markdown block. Any other text stays as it is. */
export const withoutFence = (text: string): string =>
  /^\s*```\w*\s*\n([\s\S]*?)\n?\s*```\s*$/.exec(text)?.[1] ?? text;

/**
 * Parts of the answer that may be the JSON. Many models think aloud first, use a Markdown block, or
 * add a friendly sentence.
 */
function readings(text: string): readonly string[] {
  const said = withoutThoughts(text);
  const blocks = [...said.matchAll(/^\s*```\w*\s*\n([\s\S]*?)\n?\s*```\s*$/gm)].map(
    ([, block = ""]) => block,
  );
  const object = /[{[][\s\S]*[}\]]/.exec(said)?.[0];
  return [
    text,
    said,
    ...(blocks.length === 1 ? blocks : []),
    ...(object === undefined ? [] : [object]),
  ];
}
