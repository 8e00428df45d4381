/** Loads modules of any checkout. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

/** Untyped, because a type would describe only one version. */
// biome-ignore lint/suspicious/noExplicitAny: only what is looked at is known of it.
export type Any = any;

/**
 * Loads the first of these files that the checkout has, because later versions may have moved one.
 */
export function load(checkout: string, ...files: readonly string[]): Promise<Any> {
  const found = files.map((file) => join(checkout, file)).find((file) => existsSync(file));
  if (found === undefined) throw new Error(`${checkout} has none of ${files.join(", ")}`);
  return import(pathToFileURL(found).href);
}
