/**
 * Tests that every class in the page's components has a CSS rule. A class that is renamed in only
 * one place would lose its layout.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";

const PAGE = join(import.meta.dirname, "../page");

/** The joined text of all files with this ending. */
function sources(ending: string): string {
  const files = readdirSync(PAGE, { recursive: true, encoding: "utf8" }).filter((file) =>
    file.endsWith(ending),
  );
  return files.map((file) => readFileSync(join(PAGE, file), "utf8")).join("\n");
}

it("every class in the page's components has a CSS rule", () => {
  const named = [...sources(".tsx").matchAll(/class="([^"]+)"/g)].map(([, names = ""]) => names);
  const styled = new Set(
    [...sources(".css").matchAll(/\.([a-z][a-z0-9-]*)/g)].map(([, name]) => name),
  );
  expect(named).toContain("action-head");
  expect(named.filter((names) => !names.split(/\s+/).some((name) => styled.has(name)))).toEqual([]);
});
