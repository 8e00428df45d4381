/**
 * `triad down`: ends what `up` started, even after a crash of any part of it. Succeeds if nothing
 * runs.
 */
import { DRAIN_MS, plural } from "@triad/protocol/words";
import { ClusterFiles } from "../../cluster/cluster-files.ts";
import { type Draining, drainWorkers, warnOfAbortedSteps } from "../../cluster/drain.ts";
import { readPlan, writePlan } from "../../cluster/plan.ts";
import { runningProcesses, stopCluster } from "../../cluster/stop-cluster.ts";
import { signal } from "../../processes/cluster-processes.ts";
import { readConfigFile, resolveSettings } from "../../settings/configuration.ts";
import { dataDir, drain } from "../../settings/settings.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json } from "../../terminal/output.ts";
import { withProgress } from "../../terminal/progress.ts";

export async function runDown(flags: {
  readonly dataDir?: string;
  readonly drain?: string;
  readonly json?: boolean;
}): Promise<number> {
  const { json: asJson, ...given } = flags;
  const settings = resolveSettings(
    { dataDir },
    { flags: given, env: process.env, file: await readConfigFile(process.cwd()) },
  );
  // Only the flag counts, so that a cluster with a long drain still stops soon.
  const { drain: drainMs } = resolveSettings({ drain }, { flags: given, env: {}, file: {} });
  const files = new ClusterFiles(settings.dataDir);
  const running = runningProcesses(files);
  let [ended, cut] = [0, 0];
  if (running.length === 0) files.removeRunFiles();
  else
    await withProgress("stopping the cluster", async (say) => {
      if (drainMs !== undefined) cut = await drainAll({ files, drainMs, say });
      ended = Math.max(running.length, await stopCluster(files, say, (steps) => (cut += steps)));
    });
  warnOfAbortedSteps(cut, drainMs ?? DRAIN_MS);
  if (asJson === true) json({ dataDir: files.dataDir, ended, cut });
  else
    data(
      ended === 0
        ? `no cluster is running in ${files.dataDir}`
        : `the cluster in ${files.dataDir} is stopped: ${plural(ended, "process", "processes")} ended`,
    );
  return EXIT.done;
}

/** Drains all workers. The plan is first set to 0 workers, so the supervisor replaces none. */
function drainAll(draining: Draining): Promise<number> {
  const { files } = draining;
  const running = runningProcesses(files);
  for (const supervisor of running.filter(({ role }) => role === "supervisor")) {
    const { next, ...plan } = readPlan(files);
    writePlan(files, { ...plan, workers: 0, ...(next && { next: { ...next, workers: 0 } }) });
    signal(supervisor, "SIGHUP");
  }
  const workers = running.filter(({ role }) => role === "worker");
  return drainWorkers(workers, draining);
}
