/**
 * Chooses the folder in which Node keeps compiled sources between runs: one under the nearest
 * node_modules that can be written. Node would warn about any other.
 */
import { accessSync, constants, existsSync, mkdirSync } from "node:fs";
import { dirname, join } from "node:path";

/**
 * Creates the folder and returns it. Undefined if no writable node_modules lies above this file.
 */
export function compileCacheFolder(): string | undefined {
  for (let at = import.meta.dirname; at !== dirname(at); at = dirname(at)) {
    const modules = join(at, "node_modules");
    // The package's own node_modules holds only links, so the cache goes into the one at the top of
    // the checkout.
    if (!existsSync(join(modules, "@triad", "cli")) && !at.endsWith("node_modules")) continue;
    const folder = join(at.endsWith("node_modules") ? at : modules, ".cache", "triad-compile");
    try {
      mkdirSync(folder, { recursive: true });
      accessSync(folder, constants.W_OK);
      return folder;
    } catch {
      return undefined; // a read-only checkout only starts more slowly
    }
  }
  return undefined;
}

/**
 * This package's entry file, with which further processes are started. They run the release that is
 * installed at their start.
 */
export const ENTRY_FILE: string = join(
  import.meta.dirname,
  import.meta.filename.endsWith(".ts") ? "main.ts" : "../dist/main.js",
);
