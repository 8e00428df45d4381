/**
 * Measures how long the dashboard takes to open a large run in Chromium, and how long another
 * request waits meanwhile: `scripts/triad bench run-tree [--calls 10000] [--repeats 5]`. One run has
 * that many effects, and one as many subagents with an effect each. Checks no limits.
 */
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import { TestCluster } from "@triad/testkit";
import { openPage, startBrowser } from "../test/integration/support/page-browser.ts";
import { cleanUpAtExit } from "./shared/clean-exit.ts";
import { exitWithHelpIfAsked } from "./shared/help.ts";
import { cpuUs } from "./shared/processes.ts";
import { medianAndRange } from "./shared/statistics.ts";

exitWithHelpIfAsked(import.meta.filename);
cleanUpAtExit();
const { values } = parseArgs({
  options: {
    calls: { type: "string", default: "10000" },
    repeats: { type: "string", default: "5" },
  },
});
const WITHIN_MS = 1_200_000;
const PROBE_EVERY_MS = 20;

await using cluster = await TestCluster.start({
  team: join(import.meta.dirname, "teams", "many-calls.ts"),
  coordinators: 1,
  workers: 1,
});
await using browser = await startBrowser();
const url = cluster.info.http[0] as string;
const coordinator = cluster.info.pids.coordinators[0] as number;

async function measureOpeningMs(conversation: string): Promise<number> {
  await using one = await openPage(browser, `${url}/#/tasks`);
  const link = one.page.locator(`.col-input a[href*="${conversation}"]`);
  await link.waitFor();
  const begunAt = performance.now();
  await link.dispatchEvent("click");
  await one.page.waitForFunction(() => document.querySelector("[role=treeitem]"));
  return performance.now() - begunAt;
}

async function measureLongestWaitMs(task: string): Promise<number> {
  let isRead = false;
  const reading = fetch(`${url}/v1/tasks/${task}/tree`)
    .then((response) => response.arrayBuffer())
    .finally(() => {
      isRead = true;
    });
  let longestMs = 0;
  while (!isRead) {
    const begunAt = performance.now();
    await (await fetch(`${url}/healthz`)).text();
    longestMs = Math.max(longestMs, performance.now() - begunAt);
    await pause(PROBE_EVERY_MS);
  }
  await reading;
  return longestMs;
}

for (const to of ["effects", "fan-out"]) {
  process.stderr.write(`${to}: making ${values.calls} calls\n`);
  const { task, conversation } = await cluster.submit({ to, input: values.calls });
  const { error } = await cluster.outcome(task, WITHIN_MS);
  if (error !== undefined) throw new Error(error.message);
  const openingMs: number[] = [];
  const waitMs: number[] = [];
  const cpuMs: number[] = [];
  for (let repeat = 0; repeat < Number(values.repeats); repeat++) {
    openingMs.push(await measureOpeningMs(conversation));
    const before = cpuUs(coordinator);
    waitMs.push(await measureLongestWaitMs(task));
    cpuMs.push((cpuUs(coordinator) - before) / 1_000);
  }
  console.log(
    `${to}: opens in ${medianAndRange(openingMs)} ms; a read takes ${medianAndRange(cpuMs)} ms of processor time; another request waits at most ${medianAndRange(waitMs)} ms`,
  );
}
