/** Hashes the definition of a tool and counts its tokens, once for all rounds. */

import { hash } from "node:crypto";
import { parsedJson } from "@triad/protocol";
import { ExpiringMap } from "@triad/protocol/internal";
import { countTokens } from "../core/index.ts";
import type { ToolSpec } from "../model.ts";
import { stringifyInputSchema } from "../tools/input-schema.ts";

export interface Described {
  readonly digest: string;
  readonly tokens: number;
  /** The definition as JSON, for people to read. */
  readonly json: string;
}

/** The cache is keyed by the schema, which is the same object in every round. */
const cacheBySchema = new WeakMap<object, ExpiringMap<Described>>();
const NO_SCHEMA = {};
const DESCRIPTIONS_KEPT = 256;

/**
 * Hashes the tool definitions and settings that a model gets. The recorded input of a call has only
 * the tools' names. Returns undefined if there are neither tools nor settings.
 */
export async function hashSetup(
  tools: readonly ToolSpec[],
  settings: object = {},
): Promise<string | undefined> {
  if (tools.length + Object.keys(settings).length === 0) return undefined;
  // If a schema can't be described, the model's adapter says so, with the name of the tool.
  const all = await Promise.allSettled(tools.map(describeTool));
  return hashBriefly([
    settings,
    all.map((one, i) => (one.status === "fulfilled" ? one.value.digest : tools[i]?.description)),
  ]);
}

export const hashBriefly = (value: unknown): string =>
  hash("sha256", JSON.stringify(value), "hex").slice(0, 16);

export async function describeTool({
  name,
  description,
  inputSchema,
  more,
}: ToolSpec): Promise<Described> {
  const schema = (inputSchema ?? NO_SCHEMA) as object;
  const cache = cacheBySchema.get(schema) ?? new ExpiringMap<Described>(DESCRIPTIONS_KEPT);
  const serialized = JSON.stringify([name, description, more?.["id"], more?.["args"]]);
  let entry = cache.get(serialized);
  if (entry === undefined) {
    const input = await stringifyInputSchema(inputSchema);
    const text = `${serialized} ${input ?? ""}`;
    const definition =
      more?.["type"] === "provider"
        ? { id: more["id"], args: more["args"] }
        : { description, inputSchema: parsedJson(input ?? "") };
    entry = {
      digest: hash("sha256", text, "hex"),
      tokens: countTokens(text),
      json: JSON.stringify({ name, ...definition }),
    };
    cache.set(serialized, entry, 1);
    cacheBySchema.set(schema, cache);
  }
  return entry;
}
