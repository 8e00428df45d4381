/**
 * Cancels a task whose called agents all wait for a simulated model, on three coordinators:
 * `scripts/triad bench fan-out [--calls 1000] [--repeats 3]`. With `--finish`, the model answers
 * instead. Checks no limits.
 */
import { join } from "node:path";
import { parseArgs } from "node:util";
import { eventually, freePorts, TestCluster } from "@triad/testkit";
import { SimulatedModel } from "./agents/simulated-model.ts";
import { CLUSTER_SIZE } from "./shared/brief.ts";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import { exitWithHelpIfAsked } from "./shared/help.ts";
import { cpuUs } from "./shared/processes.ts";
import { medianAndRange } from "./shared/statistics.ts";

exitWithHelpIfAsked(import.meta.filename);
cleanUpAtExit();
const { values } = parseArgs({
  options: {
    calls: { type: "string", default: "1000" },
    repeats: { type: "string", default: "3" },
    finish: { type: "boolean", default: false },
  },
});
const calls = Number(values.calls);
const withinMs = 300_000;

using model = new SimulatedModel();
await using cluster = await TestCluster.start({
  ...CLUSTER_SIZE,
  team: join(import.meta.dirname, "teams", "fan-out.ts"),
  env: { BENCH_MODEL_URL: await model.listen(await freePorts(1)) },
});
const readCpuMs = (): number =>
  cluster.processes().reduce((sum, pid) => sum + cpuUs(pid) / 1_000, 0);

const { term } = await cluster.steady();
const trials: { result: string; endMs: number; cpuMs: number }[] = [];
for (let repeat = 0; repeat < Number(values.repeats); repeat++) {
  const release = Promise.withResolvers<void>();
  model.script = () => ({ text: "notes ".repeat(150), heldUntil: release.promise });
  const cpuMsBefore = readCpuMs();
  const { task } = await cluster.submit({ to: "lead", input: values.calls });
  await eventually("all calls wait for the model", () => model.open === calls, { withinMs });
  const sinceMs = performance.now();
  if (values.finish) release.resolve();
  // The cancel is sent only once, so that a 503 shows.
  const { status } = values.finish
    ? await cluster.outcome(task, withinMs)
    : await fetch(`${cluster.info.http[repeat % CLUSTER_SIZE.coordinators]}/v1/tasks/${task}`, {
        method: "DELETE",
      });
  await eventually("all calls have ended", () => model.open === 0, { withinMs });
  trials.push({
    result: String(status),
    endMs: performance.now() - sinceMs,
    cpuMs: (readCpuMs() - cpuMsBefore) / calls,
  });
}
console.log(`results                   ${trials.map(({ result }) => result).join(", ")}`);
console.log(`elections                 ${(await cluster.steady()).term - term}`);
console.log(`ms until all calls end    ${medianAndRange(trials.map(({ endMs }) => endMs))}`);
console.log(
  `processor ms a call       ${medianAndRange(
    trials.map(({ cpuMs }) => cpuMs),
    1,
  )}`,
);
