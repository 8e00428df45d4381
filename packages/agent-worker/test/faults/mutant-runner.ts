/** Runs passing-faults.test.ts with the mutant of this process. Its virtual time needs vitest. */
import { spawnSync } from "node:child_process";
import { EXIT_KILLED, EXIT_SURVIVED } from "@triad/testkit";

const [changedFile = ""] = process.argv.slice(2);
// A process that never loads the changed file reports that the mutant was not applied.
await import(new URL(`../../../../${changedFile}`, import.meta.url).href);

const { stdout, stderr } = spawnSync(
  "node_modules/.bin/vitest",
  ["run", "faults/passing-faults.test.ts"],
  {
    encoding: "utf8",
    env: { ...process.env, NO_COLOR: "1", NODE_OPTIONS: process.execArgv.join(" ") },
  },
);
const [failure] = /Property failed.*/.exec(stderr) ?? [];
process.stdout.write(failure ?? stdout + stderr);
if (failure !== undefined) process.exitCode = EXIT_KILLED;
else process.exitCode = /Tests +1 passed/.test(stdout) ? EXIT_SURVIVED : 1;
