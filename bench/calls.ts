/**
 * Measures what a call of another agent costs compared with a hand-off, and how long a fan-out to a
 * hundred agents takes compared with the slowest of them. Runs on a cluster of three coordinators:
 * `scripts/triad bench calls [--rounds 5]`. Checks no limits.
 */
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { parseArgs } from "node:util";
import { TestCluster } from "@triad/testkit";
import { CLUSTER_SIZE, IS_BRIEF } from "./shared/brief.ts";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import { exitWithHelpIfAsked } from "./shared/help.ts";
import { medianAndRange } from "./shared/statistics.ts";
import { READERS } from "./teams/calls.ts";

exitWithHelpIfAsked(import.meta.filename);
cleanUpAtExit();

const { values } = parseArgs({ options: { rounds: { type: "string", default: "5" } } });
const STEPS = IS_BRIEF ? 2 : 30;
const SLOWEST_MS = IS_BRIEF ? 10 : 2_000;

await using cluster = await TestCluster.start({
  ...CLUSTER_SIZE,
  team: join(import.meta.dirname, "teams", "calls.ts"),
});

async function timeOf(skill: string, input: string): Promise<number> {
  const start = performance.now();
  const { task } = await cluster.submit({ input, requires: { [skill]: 1 } });
  const { status, error } = await cluster.outcome(task);
  if (status !== "completed") throw new Error(`${skill}: ${status} ${error?.message}`);
  return performance.now() - start;
}

const [handOffs, calls, fanOuts]: [number[], number[], number[]] = [[], [], []];
// The first round is a warm-up.
for (let round = IS_BRIEF ? 1 : 0; round <= Number(values.rounds); round++) {
  process.stderr.write(`round ${round} of ${values.rounds}\n`);
  const times = [
    await timeOf("ping", `${STEPS}`),
    await timeOf("caller", `${STEPS}`),
    await timeOf("lead", `${SLOWEST_MS}`),
  ] as const;
  if (round === 0) continue;
  handOffs.push(times[0] / STEPS);
  calls.push(times[1] / STEPS);
  fanOuts.push(times[2]);
}

const inHandOffs = calls.map((ms, round) => ms / (handOffs[round] ?? Number.NaN));
const inSlowest = fanOuts.map((ms) => ms / SLOWEST_MS);
console.log(`a hand-off              ${medianAndRange(handOffs, 1)} ms`);
console.log(
  `a call                  ${medianAndRange(calls, 1)} ms, ${medianAndRange(inHandOffs, 1)} hand-offs`,
);
console.log(
  `${READERS} calls at once        ${medianAndRange(fanOuts)} ms until their joined answer, ${medianAndRange(inSlowest, 2)} times the slowest (${SLOWEST_MS} ms)`,
);
