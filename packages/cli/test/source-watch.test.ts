import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import { afterEach, beforeEach, expect, it } from "vitest";
import { SourceWatch } from "../src/files/source-watch.ts";
import { eventually } from "./eventually.ts";

let folder = "";
let sources: SourceWatch;
let code: string[] = [];
const changed = new Set<string>();
const ignored: string[] = [];

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "triad-sources-"));
  for (const name of ["team.ts", "agents/writer.ts", "prompts/writer.md"]) save(name);
  code = ["team.ts", "agents/writer.ts"].map((name) => pathToFileURL(join(folder, name)).href);
  changed.clear();
  ignored.length = 0;
  sources = new SourceWatch({
    team: join(folder, "team.ts"),
    files: [join(folder, ".env")],
    code: () => new Map(code.map((url) => [url, ""])),
    changed: (files) => {
      for (const file of files) changed.add(relative(folder, file));
    },
    ignored: (file) => ignored.push(relative(folder, file)),
    unwatched: (where) => ignored.push(where),
  });
});
afterEach(() => {
  sources[Symbol.dispose]();
  rmSync(folder, { recursive: true });
});

function save(name: string): void {
  mkdirSync(dirname(join(folder, name)), { recursive: true });
  writeFileSync(join(folder, name), String(Math.random()));
}

async function reactsTo(...names: readonly string[]): Promise<void> {
  for (const name of names) save(name);
  await eventually(`a change of ${names.join(", ")}`, () =>
    names.every((name) => changed.has(name)),
  );
}

/**
 * Saves the files, and then others in the same folders that count. When those were noticed, these
 * would have been too.
 */
async function ignores(names: readonly string[], then: readonly string[]): Promise<void> {
  for (const name of names) save(name);
  for (const name of then) changed.delete(name);
  await reactsTo(...then);
  expect(names.filter((name) => changed.has(name))).toEqual([]);
}

it("the watch reacts to code that the team has loaded, and to text files next to it or one folder below", async () => {
  await reactsTo("agents/writer.ts", "agents/prompt.md", "prices.json", "prompts/writer.md");
  await ignores(["other.ts", "agents/draft.ts", "picture.png"], ["team.ts", "agents/writer.ts"]);
});

it("the watch still reacts to a folder that was removed and made again", async () => {
  rmSync(join(folder, "agents"), { recursive: true });
  await reactsTo("agents/writer.ts");
  await new Promise((resolve) => setTimeout(resolve, 300));
  changed.clear();
  await reactsTo("agents/writer.ts");
});

it("the watch reacts to all code while the team can't be loaded", async () => {
  code = [];
  sources.refresh();
  await reactsTo("agents/missing.ts");
  await reactsTo("src/tools/missing.ts");
  await reactsTo("agents/tools/missing.ts");
});

it("the watch reacts when a folder with code is renamed", async () => {
  renameSync(join(folder, "agents"), join(folder, "staff"));
  await expect.poll(() => changed).toContain("agents/writer.ts");
});

it("the watch follows a named file that is a symbolic link", async () => {
  save(".secrets/shared.env");
  symlinkSync(".secrets/shared.env", join(folder, ".env"));
  sources.refresh();
  await expect.poll(() => changed).toContain(".env");
  changed.clear();
  await reactsTo(".env");
});

it("the watch ignores the results of a batch, and files that change all the time", async () => {
  save("results.jsonl.run");
  await ignores(["results.jsonl"], ["team.ts"]);
  for (let line = 0; ignored.length === 0; line++) {
    expect(line).toBeLessThan(150);
    appendFileSync(join(folder, "log.txt"), `${line}\n`);
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  expect(ignored).toEqual(["log.txt"]);
  changed.clear();
  await ignores(["log.txt"], ["team.ts"]);
});
