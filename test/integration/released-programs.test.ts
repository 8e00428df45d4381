/**
 * Runs the programs of each release with today's code, by the release's own tests. A comparison of
 * names and types can't see a change of behaviour. The manual and the examples that start a cluster
 * take minutes, so they run only in `scripts/test released`.
 */
import { spawnSync } from "node:child_process";
import { globSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, describe, expect, it } from "vitest";
import { RELEASES, ReleasedPrograms } from "../released/programs/released-programs.ts";

const QUICK = ["examples/*/test/*.test.ts"];
const SLOW = ["examples/*/test/integration/*.test.ts", "test/integration/examples.test.ts"];
const TESTS = process.env["TRIAD_TEST_RELEASED"] === "all" ? [...QUICK, ...SLOW] : QUICK;

describe.each(RELEASES)("the programs of %s", (release) => {
  const programs = new ReleasedPrograms(release);
  afterAll(() => programs[Symbol.dispose]());

  it("pass the tests that `triad init` wrote", () => {
    const ran = spawnSync(process.execPath, ["--test-reporter=tap", "team.test.ts"], {
      cwd: programs.project,
      encoding: "utf8",
    });
    expect(ran).toMatchObject({ status: 0, stdout: expect.stringMatching(/^# pass [1-9]/m) });
  });

  // A file declares its tests when it is imported.
  describe.each(globSync(TESTS, { cwd: programs.folder }).sort())("%s", async (file) => {
    await import(pathToFileURL(join(programs.folder, file)).href);
  });
});
