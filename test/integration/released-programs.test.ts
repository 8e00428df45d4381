/** Runs the samples, the examples and the template of 1.1.0 with today's code, by that release's own tests. */
import { spawnSync } from "node:child_process";
import { globSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, describe, expect, it } from "vitest";
import { ReleasedPrograms } from "../released/programs/released-programs.ts";

const TESTS = ["examples/*/test/**/*.test.ts", "test/integration/examples.test.ts"];

describe("the programs of 1.1.0", () => {
  const programs = new ReleasedPrograms();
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
