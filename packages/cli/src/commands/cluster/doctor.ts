/**
 * `triad doctor`: checks this machine and its cluster, and says for each problem what to do. Exits
 * with 1 if a check fails. Changes nothing.
 */
import { messageOf } from "@triad/protocol/words";
import { ClusterFiles } from "../../cluster/cluster-files.ts";
import { withLogs } from "../../cluster/known-logs.ts";
import { natsUrlFor, readPlan } from "../../cluster/plan.ts";
import { runningProcesses } from "../../cluster/stop-cluster.ts";
import { isDataDirLocked } from "../../cluster/up-lock.ts";
import { checkBinary, checkServers } from "../../doctor/bus.ts";
import { judgeCluster, probeCoordinator } from "../../doctor/cluster.ts";
import { checkDisk } from "../../doctor/disk.ts";
import { type Finding, fail, ok } from "../../doctor/finding.ts";
import {
  checkClock,
  checkMemory,
  checkOpenFiles,
  checkPorts,
  checkProcessors,
} from "../../doctor/machine.ts";
import { checkRuntime } from "../../doctor/runtime.ts";
import { withOwnCredentials } from "../../nats/own-credentials.ts";
import { apiToken, readConfigFile, resolveSettings } from "../../settings/configuration.ts";
import { coordinators, dataDir, host, http, nats, portOf, url } from "../../settings/settings.ts";
import { readState } from "../../supervisor/state-file.ts";
import { EXIT } from "../../terminal/exit-code.ts";
import { data, json, type Style, styled } from "../../terminal/output.ts";

export interface DoctorFlags {
  readonly nats?: string;
  readonly dataDir?: string;
  readonly url?: string;
  readonly http?: string;
  readonly json?: boolean;
}

export async function runDoctor(flags: DoctorFlags): Promise<number> {
  const { json: asJson, ...settingFlags } = flags;
  const layers = {
    flags: settingFlags,
    env: process.env,
    file: await readConfigFile(process.cwd()),
  };
  const settings = resolveSettings({ nats, dataDir, url, http, host, coordinators }, layers);
  const files = new ClusterFiles(settings.dataDir);
  const localState = readLocalState(files, settings.url);
  const [servers, clock, cluster, ports] = await Promise.all([
    settings.nats !== undefined
      ? checkServers(
          await withOwnCredentials(settings.nats, "client", settings.dataDir),
          "from your settings",
        )
      : localState.natsUrl !== undefined
        ? checkServers(localState.natsUrl, "the cluster's own")
        : [checkBinary()],
    checkClock(),
    checkCluster(localState, files),
    localState.running || isDataDirLocked(files.lockFile)
      ? ok("ports", "the running cluster uses its ports")
      : checkPorts(settings.host, listPorts(settings, localState)),
  ]);
  // The disk check runs after the network checks: its syncs block this process, which would look
  // like a slow network.
  const findings = [
    checkRuntime(),
    ...servers,
    ...checkDisk(settings.dataDir),
    clock,
    checkOpenFiles(),
    checkMemory(),
    checkProcessors(),
    ports,
    ...cluster,
  ];
  return report(
    findings.filter((finding) => finding !== undefined),
    asJson === true,
  );
}

/** Where a cluster may be. Nothing has been asked over the network yet. */
interface LocalState {
  readonly urls: readonly string[];
  /** The user gave the address, so a coordinator should answer there. */
  readonly named: boolean;
  /** Processes of the data directory's cluster run on this machine. */
  readonly running: boolean;
  /**
   * No process runs, but the state file is still there, which `down` would have removed: the
   * cluster crashed.
   */
  readonly died: boolean;
  readonly natsUrl?: string;
  readonly problem?: string;
}

function readLocalState(files: ClusterFiles, explicitUrl: string | undefined): LocalState {
  try {
    const running = runningProcesses(files).length > 0;
    const urls =
      explicitUrl !== undefined
        ? [explicitUrl]
        : (files.readIdentity()?.coordinators.map((one) => one.http) ?? []);
    const died = !running && readState(files.stateFile) !== undefined;
    return {
      urls,
      named: explicitUrl !== undefined,
      running,
      died,
      ...(running ? { natsUrl: natsUrlFor(readPlan(files), "client") } : {}),
    };
  } catch (error) {
    return {
      urls: explicitUrl === undefined ? [] : [explicitUrl],
      named: explicitUrl !== undefined,
      running: false,
      died: false,
      problem: messageOf(error),
    };
  }
}

const HTTP_DEFAULT = 7_070;
const COORDINATORS_DEFAULT = 3;

function listPorts(
  settings: { readonly http: number | undefined; readonly coordinators: number | undefined },
  { urls, named }: LocalState,
): number[] {
  if (settings.http === undefined && !named && urls.length > 0) return urls.map(portOf);
  return Array.from(
    { length: settings.coordinators ?? COORDINATORS_DEFAULT },
    (_, index) => (settings.http ?? HTTP_DEFAULT) + index,
  );
}

const DOWN = "the cluster is stopped; `triad up` starts it";
const DIED =
  "the cluster's processes ended without `triad down`, for example because the machine stopped or ran out of memory";

async function checkCluster(
  { urls, named, running, died, problem }: LocalState,
  files: ClusterFiles,
): Promise<Finding[]> {
  if (problem !== undefined) return [fail("cluster", problem, "choose another --data-dir")];
  if (urls.length === 0)
    return [ok("cluster", "no cluster was started here yet; `triad up` starts one")];
  const token = apiToken();
  let probes = await Promise.all(urls.map((one) => probeCoordinator(one, token)));
  // If the user named only one coordinator, it knows the addresses of the others.
  const [firstProbe] = probes;
  if (
    probes.length === 1 &&
    firstProbe?.view !== undefined &&
    firstProbe.view.coordinators.length > 1
  )
    probes = await Promise.all(
      firstProbe.view.coordinators.map((one) => probeCoordinator(one.http, token)),
    );
  if (!running && probes.every(({ problem: silent }) => silent !== undefined) && !named)
    return [
      died
        ? fail(
            "cluster",
            DIED,
            "run `triad up` to start it again; everything it had accepted is kept",
          )
        : ok("cluster", DOWN),
    ];
  return judgeCluster(
    probes.map((probe) =>
      probe.view === undefined ? probe : { ...probe, view: withLogs(probe.view, files) },
    ),
  );
}

const STYLES: Readonly<Record<Finding["status"], Style>> = {
  ok: "green",
  warn: "yellow",
  fail: "red",
};

function report(findings: readonly Finding[], asJson: boolean): number {
  const count = (status: Finding["status"]): number =>
    findings.filter((finding) => finding.status === status).length;
  const failed = count("fail");
  if (asJson)
    json({ ok: failed === 0, warnings: count("warn"), failures: failed, checks: findings });
  else {
    const width = Math.max(...findings.map(({ check }) => check.length));
    for (const { status, check, found, advice } of findings) {
      data(`${styled(STYLES[status], status.padEnd(4))}  ${check.padEnd(width)}  ${found}`);
      if (advice !== undefined) data(`${" ".repeat(width + 8)}→ ${advice}`);
    }
    data(
      `\n${findings.length} checks: ${count("ok")} ok, ${count("warn")} with warnings, ${failed} failed`,
    );
  }
  return failed === 0 ? EXIT.done : EXIT.failed;
}
