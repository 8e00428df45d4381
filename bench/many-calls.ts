/**
 * Compares the processor time of a fan-out, a loop and an undo of called agents with that of ten
 * times as many calls: `scripts/triad bench many-calls [--calls 100] [--repeats 3]`. Runs on one
 * coordinator and one worker. Checks no limits.
 */
import { join } from "node:path";
import { parseArgs } from "node:util";
import { TestCluster } from "@triad/testkit";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import { exitWithHelpIfAsked } from "./shared/help.ts";
import { cpuUs } from "./shared/processes.ts";
import { medianAndRange } from "./shared/statistics.ts";

exitWithHelpIfAsked(import.meta.filename);
cleanUpAtExit();
const { values } = parseArgs({
  options: { calls: { type: "string", default: "100" }, repeats: { type: "string", default: "3" } },
});
const FEW = Number(values.calls);
const MANY = 10 * FEW;
const WITHIN_MS = 600_000;
const ENDINGS = { "fan-out": "All are booked.", loop: "All are booked.", undo: "The trip is off." };

await using cluster = await TestCluster.start({
  team: join(import.meta.dirname, "teams", "many-calls.ts"),
  coordinators: 1,
  workers: 1,
});
const pids = cluster.processes();
const readCpuMs = (): number => pids.reduce((sum, pid) => sum + cpuUs(pid) / 1_000, 0);

async function measureCpuMs(to: string, calls: number, ending: string): Promise<number> {
  process.stderr.write(`${to} of ${calls} calls\n`);
  const before = readCpuMs();
  const { task } = await cluster.submit({ to, input: `${calls}` });
  const { output, error } = await cluster.outcome(task, WITHIN_MS);
  const result = error?.message ?? output ?? "";
  if (!result.includes(ending)) throw new Error(`${to} has ended with: ${result}`);
  return readCpuMs() - before;
}

await measureCpuMs("undo", MANY, ENDINGS.undo); // warms up
for (const [to, ending] of Object.entries(ENDINGS)) {
  const fewMs: number[] = [];
  const manyMs: number[] = [];
  for (let repeat = 0; repeat < Number(values.repeats); repeat++) {
    fewMs.push(await measureCpuMs(to, FEW, ending));
    manyMs.push(await measureCpuMs(to, MANY, ending));
  }
  const ratios = manyMs.map((ms, repeat) => ms / (fewMs[repeat] ?? Number.NaN));
  console.log(
    `${to}: ${medianAndRange(fewMs)} ms for ${FEW} calls, and ${medianAndRange(manyMs)} ms for ${MANY}: ${medianAndRange(ratios, 1)} times`,
  );
}
