/** Finds the Triad checkout that this package is part of. */
import { existsSync } from "node:fs";
import { dirname, join } from "node:path";
import { readJson } from "./durable-file.ts";

/**
 * Returns undefined outside a checkout. A user's own project may be a workspace too, and an
 * installed package has the same name.
 */
export function checkoutRoot(): string | undefined {
  for (let at = import.meta.dirname; at !== dirname(at); at = dirname(at)) {
    const manifest = readJson(join(at, "package.json"));
    const isTriad =
      typeof manifest === "object" &&
      manifest !== null &&
      "name" in manifest &&
      manifest.name === "triad";
    if (isTriad && existsSync(join(at, "pnpm-workspace.yaml"))) return at;
  }
  return undefined;
}
