/**
 * Tests the layers that the pages for contributors list: a folder may import only from folders
 * further down in the table.
 */
import { globSync, readFileSync } from "node:fs";
import { dirname, join, normalize, resolve } from "node:path";
import { describe, expect, it } from "vitest";

const root = resolve(import.meta.dirname, "..");

/** The first column of the table under this heading of a page, from top to bottom. */
function orderUnder(heading: string, page: string): readonly string[] {
  const [, section = ""] = readFileSync(join(root, page), "utf8").split(`## ${heading}\n`);
  const [table = ""] = section.split("\n## ");
  return [...table.matchAll(/^\| `([\w.-]+)` \|/gm)].map(([, name = ""]) => name);
}

/** The imports of a file that lead to a folder which is not below its own. */
function upward(file: string, source: string, order: readonly string[]): readonly string[] {
  const own = file.split("/")[0] ?? "";
  return [...source.matchAll(/(?:from|import\() ?"(\.[^"]+)"/g)].flatMap(([, path = ""]) => {
    const [folder = ""] = normalize(join(dirname(file), path)).split("/");
    const isOutside = folder === ".." || (folder.endsWith(".ts") && !order.includes(folder));
    return isOutside || folder === own || order.indexOf(folder) > order.indexOf(own)
      ? []
      : [`${file} imports ${path}`];
  });
}

describe.each([
  { heading: "Folders of a coordinator", folder: "packages/coordinator/src", glob: "*/**/*.ts" }, // the files directly in src/ serve all folders
  { heading: "Folders of a worker", folder: "packages/agent-worker/src", glob: "*/**/*.ts" },
  { heading: "Measurements", folder: "bench", glob: "*/**/*.ts" }, // the files directly in bench/ may import from any folder
  { heading: "Folders", folder: "research", page: "research/README.md" },
])(
  "the layers of $folder",
  ({ heading, folder, glob = "**/*.ts", page = "docs/internals/README.md" }) => {
    const order = orderUnder(heading, page);
    const files = globSync(glob, { cwd: join(root, folder) });

    it("list every folder exactly once", () => {
      const folders = new Set(files.map((file) => file.split("/")[0] ?? ""));
      expect(order.toSorted()).toEqual([...folders].sort());
    });

    it("import only from folders further down in the table", () => {
      expect(
        files.flatMap((file) =>
          upward(file, readFileSync(join(root, folder, file), "utf8"), order),
        ),
      ).toEqual([]);
    });
  },
);

it("an import from a folder further up in the table is found", () => {
  const source =
    'import type { A } from "../top/a.ts";\nimport { b } from "../low/b.ts";\nimport { c } from "../../core/c.ts";';
  expect(upward("middle/file.ts", source, ["top", "middle", "low"])).toEqual([
    "middle/file.ts imports ../top/a.ts",
  ]);
});
