/** Hashes and counts the description of a tool, once for all rounds. */
import { hash } from "node:crypto";
import { countTokens } from "../../core/index.ts";
import { inputSchemaText } from "../calls/input-schema.ts";
import type { ToolSpec } from "../model.ts";

export interface Described {
  readonly digest: string;
  readonly tokens: number;
}

/** By the schema, which is the same object in every round. */
const described = new WeakMap<object, Map<string, Described>>();
const NO_SCHEMA = {};
const DESCRIPTIONS_KEPT = 256;

export async function describe({ name, description, inputSchema, more }: ToolSpec): Promise<Described> {
  const schema = (inputSchema ?? NO_SCHEMA) as object;
  const byWords = described.get(schema) ?? new Map<string, Described>();
  const words = JSON.stringify([name, description, more?.["id"], more?.["args"]]);
  let known = byWords.get(words);
  if (known === undefined) {
    const text = `${words} ${(await inputSchemaText(inputSchema)) ?? ""}`;
    known = { digest: hash("sha256", text, "hex"), tokens: countTokens(text) };
    if (byWords.size >= DESCRIPTIONS_KEPT) byWords.clear();
    described.set(schema, byWords.set(words, known));
  }
  return known;
}
