/**
 * Tests that this version can open and continue everything that a released version stored. Each
 * archive in test/released/store is one cluster's folder, and check.ts does the checks. They run in
 * parallel, because they mostly wait for deadlines.
 */
import { type ChildProcess, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, globSync } from "node:fs";
import { join, resolve } from "node:path";
import { FEATURE_LEVEL } from "@triad/protocol";
import {
  eventually,
  freePorts,
  KEEP_COMPILED_CODE,
  killMarked,
  marked,
  markedEnvironment,
} from "@triad/testkit";
import { afterAll, describe, expect, it } from "vitest";
import { START_MS } from "./support/orders-cluster.ts";

const root = resolve(import.meta.dirname, "../..");
const store = join(root, "test/released/store");
const archives = globSync("*.tar.zst", { cwd: store }).toSorted();
/**
 * More data of each release, which may lie beside the checkout. `scripts/test released` opens all
 * of it.
 */
const beside = resolve(root, "../shared/release");
const isWhole = process.env["TRIAD_TEST_RELEASED"] !== undefined;
/** The archive, the program and the further arguments of each check there. */
const MORE: readonly (readonly [string, string, ...string[]])[] = isWhole
  ? [
      ["released-a.tar.zst", "check.ts"],
      ["released-b9559bf-a.tar.zst", "check.ts"],
      ["released-833c77cc-a.tar.zst", "check.ts"],
      ["released-c4d135e1-a.tar.zst", "check.ts"],
      ["released-c4d135e1-chats-a.tar.zst", "agents/check.mjs"],
      ["released-9db61c2e-chats-a.tar.zst", "agents/check.mjs"],
      ["released-6bba3ddb-chats-a.tar.zst", "agents/check.mjs"],
      ["released-435af713-chats-a.tar.zst", "agents/check.mjs"],
      ["released-8654363c-chats-a.tar.zst", "agents/check.mjs"],
      ["released-b6b20b4d-chats-a.tar.zst", "agents/check.mjs"],
      ["released-cdcf2acc-chats-a.tar.zst", "agents/check.mjs"],
      ["released-59c93e8c-chats-a.tar.zst", "agents/check.mjs"],
    ]
  : [["released-833c77cc-a.tar.zst", "check.ts", "--only", "dev"]];
/**
 * Its data is opened from beside the checkout. Two copies can't run at once, because they have
 * stored the same port for their nats-server.
 */
const doubled = existsSync(beside) ? `work-${isWhole ? "ebfefac" : "833c77cc"}.tar.zst` : undefined;
/** Otherwise one archive of each release. */
const opened = archives.filter((name) => name !== doubled && (isWhole || name.startsWith("work-")));
/** A check takes a minute or two, but on a busy machine ten. */
const CHECK_MS = 1_200_000;
/** By the mark of their processes. */
const checks = new Map<string, ChildProcess>();

afterAll(async () => {
  for (const [mark, check] of checks) {
    // An interrupted check stops its cluster itself. Processes that remain after it are killed by
    // pid.
    if (check.exitCode === null && check.kill("SIGTERM")) {
      await eventually("the check ends", () => check.exitCode !== null).catch(() => undefined);
    }
    await killMarked(mark);
  }
}, START_MS);

/** The check's output, and the processes that it left behind. */
async function saidOf(
  folder: string,
  archive: string,
  program: string,
  ...more: readonly string[]
): Promise<{ readonly said: string; readonly left: readonly number[] }> {
  const mark = randomUUID();
  const args = [
    join(folder, program),
    root,
    join(folder, archive),
    ...more,
    "--http",
    `${await freePorts(5)}`,
  ];
  const env = markedEnvironment(mark, folder === beside ? KEEP_COMPILED_CODE : {});
  const child = spawn(process.execPath, args, { env, stdio: ["ignore", "pipe", "inherit"] });
  checks.set(mark, child);
  let said = "";
  for await (const text of child.stdout.setEncoding("utf8")) said += text;
  return { said, left: marked(mark) };
}

describe("the stored data of a released version", { timeout: CHECK_MS }, () => {
  it("exists for each released feature level", () =>
    expect(archives.filter((name) => name.startsWith("work-"))).toHaveLength(FEATURE_LEVEL));

  it.concurrent.each(opened)("can be opened and continued: %s", async (archive) => {
    expect(await saidOf(store, archive, "check.ts")).toEqual({
      said: expect.stringMatching(/^\d{2,} passed, 0 failed\n$/),
      left: [],
    });
  });

  it.runIf(existsSync(beside)).concurrent.for(MORE)(
    "can be opened and continued, with work of every kind: %s",
    async (more, test) => {
      // Besides the last line, the check prints one for each part, each folder and each failure.
      const said = test.expect.stringMatching(
        /^(?:(?:router|matrix|week): \d+ passed\n|\w+: \d+ passed, \d+ s\n)+\d{2,} passed, 0 failed\n$/,
      );
      test.expect(await saidOf(beside, ...more)).toEqual({ said, left: [] });
    },
  );
});
