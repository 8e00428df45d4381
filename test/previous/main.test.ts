import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";
import { compareRuns } from "./compare.ts";
import { generatePrograms } from "./generate.ts";
import { CHECKOUT, Version } from "./version.ts";

it("fails for 0.9.0 and 1.0.0, which gave older teams other idempotency keys", () => {
  const { status, stdout } = spawnSync(process.execPath, [join(import.meta.dirname, "main.ts")], {
    env: { ...process.env, FROM: "b6b20b4d", TO: "cdcf2acc", SEED: "1", COUNT: "20" },
    encoding: "utf8",
  });
  expect(stdout).toMatch(/^SEED=\d+, defaults 0\.9, observation \d+: request\.key of "effect/m);
  expect(status).toBe(1);
});

it("gets the same trace from a program, whatever has run before it", async () => {
  using version = new Version(CHECKOUT);
  for (const program of generatePrograms(1, 8, await version.listDefaults())) {
    const runs = { program, before: await version.run(program), after: await version.run(program) };
    expect(compareRuns(runs, []).difference).toBeUndefined();
  }
});
