/**
 * Writes what a release offers to programs into a folder with its name. A test compares each later
 * version with it:
 *
 *     node test/released/surface/write.ts CHECKOUT
 *
 * CHECKOUT is the release, after its scripts/bootstrap and `node_modules/.bin/tsc -b`.
 */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { readSurface } from "./read/surface.ts";
import { typesOf } from "./types/assertions.ts";

const [given] = process.argv.slice(2);
if (given === undefined) throw new Error("usage: write.ts CHECKOUT");
const checkout = resolve(given);
const release = execFileSync("git", ["-C", checkout, "rev-parse", "--short", "HEAD"], {
  encoding: "utf8",
}).trim();
const folder = join(import.meta.dirname, release);
const { declarations, assertions } = typesOf(checkout, release);
mkdirSync(folder, { recursive: true });
writeFileSync(join(folder, "declarations.d.ts"), declarations);
writeFileSync(join(folder, "kept-types.ts"), assertions);
writeFileSync(join(folder, "surface.json"), textOf(await readSurface(checkout)));
console.log(`wrote ${folder}`);

/** One line per named item, so that changes are readable in a diff. */
function textOf(surface: object): string {
  const lines = (value: object, depth: number): string =>
    Object.entries(value)
      .map(
        ([name, item]) =>
          `${JSON.stringify(name)}: ${depth > 0 ? `{\n${lines(item, depth - 1)}\n}` : JSON.stringify(item)}`,
      )
      .join(",\n");
  const parts = Object.entries(surface).map(
    ([name, part]) => `${JSON.stringify(name)}: {\n${lines(part, name === "http" ? 1 : 0)}\n}`,
  );
  return `{\n${parts.join(",\n")}\n}\n`;
}
