/**
 * The version from this package's manifest, which lies beside `src` in a checkout and beside `dist`
 * in an installed package.
 */
import { join } from "node:path";
import { TriadError } from "@triad/protocol/words";
import { readJson } from "./files/durable-file.ts";

export function packageVersion(): string {
  const manifest = readJson(join(import.meta.dirname, "..", "package.json"));
  if (
    typeof manifest === "object" &&
    manifest !== null &&
    "version" in manifest &&
    typeof manifest.version === "string"
  )
    return manifest.version;
  throw new TriadError(
    "TRIAD_INTERNAL",
    "this installation of @triad/cli has no package.json with a version",
  );
}
