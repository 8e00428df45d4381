/**
 * Measures the time from `kill -9` of the leader to the next commit:
 * `scripts/triad bench failover [CHECKOUT…] [--repeats 3] [--kills 5]`. Other bootstrapped
 * checkouts take turns with this one. Checks no limits.
 */
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { TestCluster } from "@triad/testkit";
import { measureFailover } from "./path/failover.ts";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import { exitWithHelpIfAsked } from "./shared/help.ts";
import { progressLine } from "./shared/progress-line.ts";
import { medianAndRange } from "./shared/statistics.ts";

exitWithHelpIfAsked(import.meta.filename);
cleanUpAtExit();
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { repeats: { type: "string", default: "3" }, kills: { type: "string", default: "5" } },
});
const checkouts = [join(import.meta.dirname, ".."), ...positionals].map((folder) => ({
  folder: resolve(folder),
  samplesMs: [] as number[],
}));

for (let repeat = 0; repeat < Number(values.repeats); repeat++) {
  for (const { folder, samplesMs } of checkouts) {
    await using cluster = await TestCluster.start({
      main: join(folder, "packages", "cli", "src", "main.ts"),
      team: join(folder, "bench", "shared", "noop-team.ts"),
      workers: 1,
    });
    const failover = await measureFailover(cluster, Number(values.kills), 0, progressLine);
    samplesMs.push(...failover.samplesMs);
  }
}
for (const { folder, samplesMs } of checkouts)
  console.log(`${folder}: ${medianAndRange(samplesMs)} ms, in ${samplesMs.length} kills`);
