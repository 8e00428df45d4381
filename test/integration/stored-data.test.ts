/**
 * Tests that this version can open and continue everything that a released version stored. Each archive in test/released/store is one cluster's folder, and
 * check.ts does the checks. They run in parallel, because they mostly wait for deadlines.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, globSync } from "node:fs";
import { join, resolve } from "node:path";
import { eventually, freePorts, KEEP_COMPILED_CODE, marked, markedEnvironment, strike } from "@triad/testkit";
import { afterAll, describe, expect, it } from "vitest";
import { unmeant } from "../released/store/meant.ts";
import { START_MS } from "./support/orders-cluster.ts";

const root = resolve(import.meta.dirname, "../..");
const store = join(root, "test/released/store");
const archives = globSync("*.tar.zst", { cwd: store }).toSorted();
/** More data of the second release, which may lie beside the checkout. `scripts/test released` opens all of it. */
const beside = resolve(root, "../shared/release");
const isWhole = process.env["TRIAD_TEST_RELEASE"] !== undefined;
const MORE = ["released-b9559bf-a.tar.zst", ...(isWhole ? [] : ["--only", "dev"])] as const;
/**
 * In that release, `triad dev` ignored the settings for retention. So its folders would lose their keys after a day, and their tasks after a week. The check
 * removes variables of Triad from the environment, so each process sets them itself.
 */
const KEEP_ALL = "--import=data:text/javascript,process.env.TRIAD_RETENTION=process.env.TRIAD_KEY_TTL='3650d'";
/** Otherwise one archive of each release. */
const opened = archives.filter((name) => isWhole || (name.startsWith("work-") && (!existsSync(beside) || !name.includes("b9559bf"))));
/** By the mark of their processes. */
const checks = new Map<string, ChildProcess>();

afterAll(async () => {
  for (const [mark, check] of checks) {
    // An interrupted check stops its cluster itself. Processes that remain after it are killed by pid.
    if (check.exitCode === null && check.kill("SIGTERM")) {
      await eventually("the check ends", () => check.exitCode !== null).catch(() => undefined);
    }
    for (const pid of marked(mark)) strike(pid, "SIGKILL");
  }
}, START_MS);

/** The check's output, and the processes that it left behind. */
async function saidOf(
  folder: string,
  archive: string,
  ...more: readonly string[]
): Promise<{ readonly said: string; readonly left: readonly number[] }> {
  const mark = randomUUID();
  const args = [join(folder, "check.ts"), root, join(folder, archive), ...more, "--http", `${await freePorts(5)}`];
  const env = markedEnvironment(
    mark,
    folder === beside ? { ...KEEP_COMPILED_CODE, NODE_OPTIONS: `${process.env["NODE_OPTIONS"] ?? ""} ${KEEP_ALL}` } : {},
  );
  const child = spawn(process.execPath, args, { env, stdio: ["ignore", "pipe", "inherit"] });
  checks.set(mark, child);
  let said = "";
  for await (const text of child.stdout.setEncoding("utf8")) said += text;
  return { said, left: marked(mark) };
}

describe("the stored data of a released version", () => {
  it("exists for at least two versions", () => expect(archives.length).toBeGreaterThanOrEqual(2));

  it.concurrent.each(opened)("can be opened and continued: %s", async (archive) => {
    expect(await saidOf(store, archive)).toEqual({ said: expect.stringMatching(/^\d{2,} passed, 0 failed\n$/), left: [] });
  });

  it.runIf(existsSync(beside)).concurrent("can be opened and continued, with calls, schedules and questions", async () => {
    const { said, left } = await saidOf(beside, ...MORE);
    expect([said, unmeant(said), left]).toEqual([expect.stringMatching(/^\d{2,} passed, \d+ failed$/m), [], []]);
  });
});
