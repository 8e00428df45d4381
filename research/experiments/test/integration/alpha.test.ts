/** Tests `experiment alpha --quick`, as a user runs it. */
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { REPOSITORY_ROOT } from "@triad/testkit";
import { afterAll, expect, test } from "vitest";
import { readRows } from "../../harness/raw-rows.ts";
import type { Result } from "../../harness/result.ts";

const running = new Set<ChildProcess>();
const folder = mkdtempSync(join(tmpdir(), "triad alpha "));
afterAll(async () => {
  for (const child of running) {
    child.kill("SIGINT");
    await once(child, "close");
  }
  rmSync(folder, { recursive: true, force: true });
});

interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

function alpha(args: readonly string[]): Promise<Ended> {
  const child = spawn(
    process.execPath,
    [join(REPOSITORY_ROOT, "research/experiments/main.ts"), "alpha", ...args, "--out", folder],
    {
      cwd: folder,
    },
  );
  running.add(child);
  let [stdout, stderr] = ["", ""];
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    stdout += text;
  });
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    stderr += text;
  });
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("close", (code) => {
      running.delete(child);
      resolve({ code, stdout, stderr });
    });
  });
}

test("the quick profile passes all checks, and a second run gives the same output", async () => {
  const { code, stdout, stderr } = await alpha(["--quick", "--json"]);
  expect(code, stderr).toBe(0);
  const result = JSON.parse(stdout) as Result;
  expect(result.summary.checks.filter(({ holds }) => !holds)).toEqual([]);
  expect(result.summary.figures["graphs"]).toBeGreaterThanOrEqual(20);
  expect(result.summary.sentence).toContain("1/(2L)");
  const rows = readRows(join(folder, result.raw));
  expect(rows).toHaveLength(result.rows);
  for (const row of rows)
    expect(row).toMatchObject({ model: "none", where: "core", clock: "virtual" });
  expect(readFileSync(join(folder, "alpha.svg"), "utf8")).toContain("2/L");
  // All rows exist, so nothing runs again and the output is the same.
  const again = await alpha(["--quick", "--json"]);
  expect([again.code, again.stdout]).toEqual([0, stdout]);
});

test("a wrong flag exits with 2 and names the allowed values", async () => {
  const { code, stderr } = await alpha(["--seeds", "0"]);
  expect(code).toBe(2);
  expect(stderr).toContain("--seeds must be a whole number from 1");
});
