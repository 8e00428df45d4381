/** Starts a cluster with the version of the team that it should run, and records that version. */
import { TriadError } from "@triad/protocol/words";
import { connectCluster } from "../connection/connect.ts";
import { note } from "../terminal/output.ts";
import type { ClusterFiles } from "./cluster-files.ts";
import { findRunningVersion } from "./deployment.ts";
import {
  addTentativeVersion,
  listVersionHistory,
  recordCurrentVersion,
  type StoredTeamVersion,
} from "./kept-versions.ts";
import { type Launched, type LaunchOptions, launch } from "./launch.ts";
import type { ClusterPlan } from "./plan.ts";
import { chooseVersionToRun, describeKeptRollback, followClusterRollbacks } from "./rolled-back.ts";

/** @param file the team file's version, which `plan` names */
export async function launchTeam(
  plan: ClusterPlan,
  file: StoredTeamVersion,
  files: ClusterFiles,
  options: LaunchOptions,
): Promise<Launched & { readonly plan: ClusterPlan }> {
  let chosen = file;
  let chosenPlan = plan;
  let forgetChosen = (): void => undefined;
  const choose = (): ClusterPlan => {
    chosen = chooseVersionToRun(files, file);
    forgetChosen = addTentativeVersion(files, chosen);
    chosenPlan = { ...plan, team: chosen.team, teamVersion: chosen.version };
    return chosenPlan;
  };
  const choosePlan: LaunchOptions["choosePlan"] = (versions) => {
    followClusterRollbacks(files, versions);
    return choose();
  };

  // Only a cluster that has had several versions can have rolled one back by itself.
  const asksCluster = listVersionHistory(files).length > 1;
  try {
    const launched = asksCluster
      ? await launch(plan, files, { ...options, choosePlan })
      : await launch(choose(), files, options);
    if (asksCluster) await endInterruptedCanary(files, launched);
    recordCurrentVersion(files, chosen.version);
    if (chosen.version !== file.version) note(describeKeptRollback(file, chosen));
    return { ...launched, plan: chosenPlan };
  } catch (error) {
    forgetChosen();
    if (chosen.version === file.version || !(error instanceof TriadError)) throw error;
    const message = `${error.message}. This was version ${chosen.version}, because the version in ${file.team} was rolled back; after any edit, that file counts as a new version`;
    throw new TriadError(error.code, message, error.details, { cause: error });
  }
}

/** Only one version runs now, but the cluster would still wait for the workers of the other. */
async function endInterruptedCanary({ dataDir }: ClusterFiles, { state }: Launched): Promise<void> {
  const client = await connectCluster({ dataDir });
  try {
    // Saved code without a `defaults` line has another version than an earlier release gave it.
    const version = findRunningVersion(await client.cluster(), state.children);
    if (version === undefined) return;
    const { share = 1 } = (await client.versions()).find((one) => one.version === version) ?? {};
    if (share < 1) await client.shareVersion(version, 1);
  } finally {
    await client.close();
  }
}
