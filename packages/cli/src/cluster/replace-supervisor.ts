/**
 * Moves a running cluster to this installation of Triad, for `triad restart --from-here`. Processes
 * load code from the disk long after their start, so an installation must not change while they
 * run. A new release is therefore installed beside the old one. The new release's supervisor takes
 * over the running processes, and starts their successors.
 */
import { existsSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import { isAlive, PROC_AVAILABLE } from "@triad/coordinator/process-identity";
import { TriadError } from "@triad/protocol/words";
import { readEnvironment, readParentCommand, signal } from "../processes/cluster-processes.ts";
import { readState, type SupervisorState } from "../supervisor/state-file.ts";
import { checkTeam } from "./check-team.ts";
import type { ClusterFiles } from "./cluster-files.ts";
import { readJoiners } from "./joiners.ts";
import { recordCurrentVersion, storeVersionCode } from "./kept-versions.ts";
import { startSupervisor } from "./launch.ts";
import { readPlan, writePlan } from "./plan.ts";
import { chooseVersionToRun } from "./rolled-back.ts";
import { acquireDataDirLock } from "./up-lock.ts";

const POLL_MS = 50;

/** @param team the team's file in this installation's project */
export async function replaceSupervisor(files: ClusterFiles, team: string): Promise<void> {
  using _lock = acquireDataDirLock(files.lockFile);
  const { supervisor, children } = readSteadyState(files);
  if (!existsSync(team))
    throw new TriadError("TRIAD_TEAM_NOT_FOUND", `there is no team file ${team}`);
  // A setting that this command lacks, such as the API's token, must not get lost.
  for (const [name, value] of readEnvironment(supervisor.pid)) process.env[name] ??= value;
  const teamCode = await checkTeam(team);
  if (chooseVersionToRun(files, teamCode) !== teamCode)
    throw new TriadError(
      "TRIAD_USAGE",
      `${team} has version ${teamCode.version}, which was rolled back or failed to deploy; fix the file, or try it again with \`triad deploy\`. Nothing was restarted`,
    );
  storeVersionCode(files, teamCode);
  recordCurrentVersion(files, teamCode.version);
  const plan = { ...readPlan(files), team, teamVersion: teamCode.version };

  // SIGKILL, because any other signal would make the old supervisor stop its processes.
  signal(supervisor, "SIGKILL");
  while (isAlive(supervisor)) await pause(POLL_MS);
  writePlan(files, plan);
  const newSupervisor = startSupervisor(plan, files, ["--adopt"]);
  while ((newSupervisor.exitCode ?? newSupervisor.signalCode) === null) {
    const state = readState(files.stateFile);
    if (state?.supervisor.pid === newSupervisor.pid && state?.children.length === children.length)
      return;
    await pause(POLL_MS);
  }
  const message = `the new supervisor did not start (log: ${files.logFile("supervisor")}). The cluster still runs, but nobody restarts its processes; run \`triad down\` and \`triad up\``;
  throw new TriadError("TRIAD_UP_FAILED", message);
}

function readSteadyState(files: ClusterFiles): SupervisorState {
  const state = readState(files.stateFile);
  const refuse = (reason: string): TriadError =>
    new TriadError("TRIAD_USAGE", `${reason}; nothing was restarted`);
  if (state === undefined || state.stopping) throw refuse("the cluster is stopping");
  if (!PROC_AVAILABLE)
    throw refuse("--from-here needs Linux. Run `triad down`, and `triad up` here");
  if (readParentCommand(state.supervisor.pid).includes("up"))
    throw refuse(
      "`triad up` runs without --detach, and would end with its supervisor. Stop it, and start it here",
    );
  const { next, teamVersion } = readPlan(files);
  const isLeaving = state.children.some(
    ({ stopping, surplus, group = teamVersion }) => stopping || surplus || group !== teamVersion,
  );
  if (next !== undefined || isLeaving || readJoiners(files).length > 0)
    throw refuse("a deployment or another change of the cluster is under way. Finish it first");
  return state;
}
