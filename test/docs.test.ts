/**
 * Tests that links in the documents work, that the decisions are complete, and that the files for
 * operators are valid.
 */
import { spawnSync } from "node:child_process";
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, resolve } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { collectSiteFiles } from "../scripts/site/pages.ts";
import { findDeadLinks, listLinks } from "../scripts/suite/page-links.ts";
import { readUserBlocks } from "../scripts/suite/page-samples.ts";

const root = resolve(import.meta.dirname, "..");
const pages = [
  "README.md",
  "CHANGELOG.md",
  "CONTRIBUTING.md",
  "llms.txt",
  "SECURITY.md",
  ...globSync("{docs,examples,research}/**/*.md", { cwd: root, exclude: ["**/node_modules"] }),
];
const decisions = globSync("docs/internals/decisions/[0-9]*.md", { cwd: root }).sort();

const linksOf = (page: string): readonly string[] => listLinks(join(root, page));

describe("the links", () => {
  it.each(pages)("of %s lead to existing files and headings", (page) => {
    expect(findDeadLinks(join(root, page))).toEqual([]);
  });
});

describe("the index of the manual", () => {
  it("lists every page", () => {
    const listed = new Set(linksOf("docs/README.md"));
    expect(
      globSync(["*.md", "!(internals)/*.md"], { cwd: join(root, "docs") }).filter(
        (page) => !listed.has(page),
      ),
    ).toEqual(["README.md"]);
  });
});

describe("the length of the manual, counted as by `wc -w`", () => {
  it.each([
    ["docs/reference/limits.md", 3_500],
    ["docs/{start,agents,steps,connect,production}/*.md", 58_500],
  ])("is for %s below %i words", (pattern, wordsMax) => {
    const words = globSync(pattern, { cwd: root }).flatMap(
      (page) => readFileSync(join(root, page), "utf8").match(/\S+/g) ?? [],
    );
    expect(words.length).toBeGreaterThan(0);
    expect(words.length).toBeLessThan(wordsMax);
  });
});

describe("the samples", () => {
  const samples = readUserBlocks(root).filter(({ language }) => language !== "mermaid");

  it("have at most 80 columns", () => {
    expect(samples.length).toBeGreaterThan(200);
    const wide = samples.flatMap(
      ({ page, text }) => text.match(/^.{81,}/gm)?.map((line) => `${page}: ${line}`) ?? [],
    );
    expect(wide).toEqual([]);
  });

  it("of LangGraph equal the example that `scripts/test frameworks` runs", () => {
    const dropLayout = (code: string): string => code.replaceAll(/\s|,(?=\s*[)}\]])/g, "");
    const excerpts = samples.filter(({ page }) => page.endsWith("coming-from-langgraph.md"));
    expect(excerpts).not.toEqual([]);
    for (const { text } of excerpts) {
      const [, file = "", code = ""] = /^\/\/ (\w+\.ts).*?\n(.*)/s.exec(text) ?? [];
      const source = readFileSync(join(root, "examples/other-frameworks/langgraph", file), "utf8");
      expect(dropLayout(source)).toContain(dropLayout(code));
    }
  });

  it("show assertions only on a page or under a heading about tests", () => {
    const misplaced = samples.filter(({ page, line, text }) => {
      if (!/\bassert\b/.test(text)) return false;
      const before = readFileSync(join(root, page), "utf8").split("\n").slice(0, line);
      return !/test/i.test(page + before.findLast((one) => one.startsWith("##")));
    });
    expect(misplaced.map(({ page, line }) => `${page}:${line}`)).toEqual([]);
  });
});

describe("the site", () => {
  function writeFolder(files: Iterable<readonly [string, string | Buffer]>): string {
    const folder = mkdtempSync(join(tmpdir(), "triad-site-"));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    for (const [path, content] of files) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), content);
    }
    return folder;
  }

  it("has all that its pages link to", () => {
    const site = writeFolder(collectSiteFiles(root));
    const sitePages = globSync("**/*.md", { cwd: site });
    expect(sitePages).toContain("project/CHANGELOG.md");
    expect(readFileSync(join(site, "index.md"), "utf8")).toMatch(/dashboard\.png.*defineTeam/s);
    expect(sitePages.flatMap((page) => findDeadLinks(join(site, page)))).toEqual([]);
  });

  it("hides checks, keeps samples, and links to the repository's code", () => {
    const sample = "```js\nsteps[0](turn); // <!-- stays -->\n```\n";
    const project = writeFolder([
      ["docs/README.md", `${sample}<!-- check\nassert(1);\n-->[code](../a.ts)`],
      ["a.ts", ""],
    ]);
    expect(collectSiteFiles(project).get("index.md")).toBe(`${sample}code`);
    expect(collectSiteFiles(project, "https://git.example").get("index.md")).toBe(
      `${sample}[code](https://git.example/a.ts)`,
    );
  });

  it("shows an example's code as a page if the repository has no address", () => {
    const project = writeFolder([
      ["docs/README.md", "[code](../examples/team.ts)"],
      ["examples/team.ts", "run();\n"],
    ]);
    expect(Object.fromEntries(collectSiteFiles(project))).toEqual({
      "index.md": "[code](./project/examples/team.ts.md)",
      "project/examples/team.ts.md": "# examples/team.ts\n\n~~~tsx\nrun();\n~~~\n",
    });
  });

  it.each(["gone.md", "#gone"])("is not built with a dead link to %s", (target) => {
    const project = writeFolder([["docs/README.md", `[a link](${target})`]]);
    expect(() => collectSiteFiles(project)).toThrow(`docs/README.md has dead links: ${target}`);
  });
});

describe("the decisions", () => {
  it("are listed in their index", () => {
    const index = linksOf("docs/internals/decisions/README.md").filter(
      (link) => !link.startsWith("../"),
    );
    expect([...index].sort()).toEqual(
      decisions.map((file) => file.replace("docs/internals/decisions/", "")),
    );
  });

  it.each(decisions)(
    "%s has all required parts: context, decision, measured or tried, against it, consequences",
    (file) => {
      const text = readFileSync(join(root, file), "utf8");
      for (const part of [
        /\*\*Context\.\*\*/,
        /\*\*Decision\.\*\*/,
        /\*\*(?:Measured|Tried)\b/,
        /\*\*Against it\.\*\*/,
        /\*\*Consequences\.\*\*/,
      ]) {
        expect(text).toMatch(part);
      }
    },
  );
});

describe("the NATS configuration for operators", () => {
  it("is valid for nats-server and listens only on loopback", () => {
    const file = join(root, "deploy/nats/triad.conf");
    const env = {
      ...process.env,
      PATH: [process.env["PATH"], "/usr/sbin", "/usr/local/bin"].join(delimiter),
    };
    const check = spawnSync("nats-server", ["-t", "-c", file], { encoding: "utf8", env });
    expect(check.stderr).toContain("is valid");
    for (const [, address] of readFileSync(file, "utf8").matchAll(/^(?:listen|http): "([^"]+)"/gm))
      expect(address).toMatch(/^127\.0\.0\.1:/);
  });
});

describe("the page of failures (bad-days.md)", () => {
  const escaped = (text: string): string => text.replaceAll(/[.*+?^${}()|[\]\\]/g, "\\$&");
  /** Every `[file](path) "name"`, and further names that follow for the same file. */
  const rows = readFileSync(join(root, "docs/internals/bad-days.md"), "utf8")
    .split("\n")
    .filter((line) => line.startsWith("| "));
  const named = rows.flatMap((row) => {
    let file = "";
    return [...row.matchAll(/\]\((\.\.\/[^)]+\/test\/[^)]+\.ts)\)|"((?:[^"\\]|\\.)+)"/g)].flatMap(
      ([, path, name]) => {
        if (path !== undefined) file = path;
        return name === undefined ? [] : [[file, name] as const];
      },
    );
  });

  it("has a row for every case, and a test in every row", () => {
    expect(rows.filter((row) => row.split("|").length === 5).length).toBeGreaterThanOrEqual(
      2 + 14 - 1,
    );
    expect(rows.filter((row) => !/"|bench/.test(row) && !/case|part|---/.test(row))).toEqual([]);
  });

  it.each(named)("names a test that exists: %s %j", (file, name) => {
    const source = readFileSync(join(root, "docs/internals", file), "utf8");
    const title = new RegExp(
      String.raw`\b(?:it|test)\b[^\n]*(?:\n[^\n]*){0,12}?["'\`]${escaped(name)}["'\`]`,
    );
    expect(source).toMatch(title);
  });
});
