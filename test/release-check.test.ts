/** Tests `scripts/test release` with mock parts, in a repository of its own. */
import { execFileSync } from "node:child_process";
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it } from "vitest";
import type { Counts, Part } from "../scripts/suite/part.ts";
import { checkRelease } from "../scripts/suite/release.ts";

let root: string;

function commit(): void {
  const author = ["-c", "user.name=Test", "-c", "user.email=test@example.com"];
  execFileSync("git", ["add", "-A"], { cwd: root });
  execFileSync("git", [...author, "commit", "-qm", "Change", "--no-gpg-sign"], { cwd: root });
}

const edit = (text: string): void => writeFileSync(join(root, "code.txt"), text);

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "triad-release-"));
  execFileSync("git", ["init", "-q"], { cwd: root });
  writeFileSync(join(root, ".gitignore"), readFileSync(join(import.meta.dirname, "../.gitignore")));
  commit();
});
afterEach(() => rmSync(root, { recursive: true, force: true }));

const PASSED: Counts = { passed: 3, failed: 0 };
const FAILED: Counts = { passed: 2, failed: 1 };

const mockPart = (name: string, run: () => Counts = () => PASSED): Part => ({
  name,
  does: "",
  run: async () => run(),
});

async function check(
  parts: readonly Part[],
): Promise<{ hasPassed: boolean; ran: readonly string[]; output: string }> {
  const ran: string[] = [];
  let output = "";
  const hasPassed = await checkRelease(parts, {
    root,
    print: (line) => (output += `${line}\n`),
    async run(part, write) {
      ran.push(part.name);
      const counts = await part.run(root);
      write(`${counts.failed} failed\n`);
      return { name: part.name, ...counts, seconds: 1 };
    },
  });
  return { hasPassed, ran, output };
}

it("goes on after a failure, and repeats only the failed part on the same commit", async () => {
  const first = await check([mockPart("a", () => FAILED), mockPart("b")]);
  expect(first).toMatchObject({ hasPassed: false, ran: ["a", "b"] });
  expect(first.output).toMatch(/^failed +a +2 passed +1 failed.*\npassed +b .*\n\n1 of 2 parts/m);

  const second = await check([mockPart("a"), mockPart("b")]);
  expect(second).toMatchObject({ hasPassed: true, ran: ["a"] });
  expect(second.output).toMatch(/^passed before +b +3 passed/m);

  const [log = ""] = globSync(".release/*/a.log", { cwd: root });
  expect(readFileSync(join(root, log), "utf8")).toMatch(/1 failed\n[\s\S]*0 failed\n/);
});

it("runs everything again on another commit", async () => {
  await check([mockPart("a")]);
  edit("new");
  commit();
  expect(await check([mockPart("a")])).toMatchObject({ hasPassed: true, ran: ["a"] });
});

it("does not count a part that can't run as passed", async () => {
  const { output, ...outcome } = await check([{ ...mockPart("a"), leftOut: () => "no data" }]);
  expect(outcome).toEqual({ hasPassed: false, ran: [] });
  expect(output).toMatch(/^can't run +a: no data$/m);
});

it("refuses uncommitted changes", async () => {
  edit("new");
  const { output, ...outcome } = await check([mockPart("a")]);
  expect(outcome).toEqual({ hasPassed: false, ran: [] });
  expect(output).toContain("uncommitted changes");
});

it("keeps no result of a part during which the checkout has changed", async () => {
  const editing = mockPart("a", () => {
    edit("new");
    return PASSED;
  });
  expect(await check([editing, mockPart("b")])).toMatchObject({ hasPassed: false, ran: ["a"] });

  rmSync(join(root, "code.txt"));
  expect((await check([mockPart("a")])).ran).toEqual(["a"]);
});
