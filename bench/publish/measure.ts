/** Runs the benchmarks one after the other, each on a quiet machine, and stores their results. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { cpus, tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { messageOf } from "@triad/protocol";
import { readVersion } from "../agents/triad-files.ts";
import { cleanUpAtExit } from "../shared/clean-exit.ts";
import { describeMachine } from "../shared/machine.ts";
import { getResultFile, type Origin, RUNS, type RunName } from "./runs.ts";

type Projects = Readonly<Record<"NEW" | "OLD", string>>;

const MAIN = join(import.meta.dirname, "../main.ts");
/** Of one core. */
const OTHER_WORK_MAX = 0.15;
const SAMPLE_MS = 2_000;
const SAMPLES_MAX = 15;

/** Goes on after a failed run, and throws at the end. */
export async function measureRuns(names: readonly RunName[], projects: Projects): Promise<void> {
  cleanUpAtExit();
  const versions = { NEW: readVersion(projects.NEW), OLD: readVersion(projects.OLD) };
  // Before a result is written, which git would report as a change.
  const machine = describeMachine();

  const failed: RunName[] = [];
  for (const [at, name] of names.entries()) {
    console.error(`\n${name}, run ${at + 1} of ${names.length}`);
    await waitForQuiet([...failed, ...names.slice(at)]);
    try {
      const origin: Origin = { command: `bench ${RUNS[name]}`, versions, machine };
      const result = { ...(await run(name, projects)), ...origin };
      writeFileSync(getResultFile(name), `${JSON.stringify(result, undefined, 1)}\n`);
    } catch (error) {
      console.error(`${name}: ${messageOf(error)}`);
      failed.push(name);
    }
  }
  if (failed.length > 0) {
    throw new Error(`the page is unchanged. Repeat the failed runs: ${failed.join(" ")}`);
  }
}

const readBusyMs = (): number =>
  cpus().reduce((all, { times }) => all + times.user + times.nice + times.sys, 0);

async function waitForQuiet(left: readonly RunName[]): Promise<void> {
  for (let n = 0; n < SAMPLES_MAX; n++) {
    const beforeMs = readBusyMs();
    await pause(SAMPLE_MS);
    if ((readBusyMs() - beforeMs) / SAMPLE_MS <= OTHER_WORK_MAX) {
      return;
    }
  }
  throw new Error(
    `other work takes more than ${100 * OTHER_WORK_MAX} % of a core. End it, and name the runs that are left: ${left.join(" ")}`,
  );
}

async function run(name: RunName, projects: Projects): Promise<object> {
  const file = join(tmpdir(), `${name}.json`);
  const folders = new Map(Object.entries(projects));
  const args = RUNS[name].split(" ").map((word) => folders.get(word) ?? word);
  const child = spawn(process.execPath, [MAIN, ...args, "--json", file], { stdio: "inherit" });
  const stop = (): boolean => child.kill();
  process.prependListener("exit", stop);
  const [code, signal] = await once(child, "exit");
  process.off("exit", stop);
  if (code !== 0) {
    throw new Error(`the benchmark has ended with ${code ?? signal}`);
  }

  // The results name no folder of this machine.
  const versions = new Map<unknown, string>(
    Object.values(projects).map((one) => [one, readVersion(one)]),
  );
  const result = JSON.parse(readFileSync(file, "utf8"), (_key, value: unknown) =>
    value === file ? undefined : (versions.get(value) ?? value),
  );
  const failure =
    result.peers?.why ?? result.series?.find((one: object) => "failure" in one)?.failure;
  if (failure !== undefined) {
    throw new Error(`a peer has no result: ${failure}`);
  }
  return result;
}
