/**
 * `triad up`: checks, starts and watches a cluster, in the background with --detach or in the
 * foreground until Ctrl-C.
 */
import { existsSync, rmSync, writeFileSync } from "node:fs";
import { DRAIN_MS, plural, TriadError } from "@triad/protocol/words";
import { addCoordinators } from "../../cluster/add-coordinators.ts";
import { ClusterFiles } from "../../cluster/cluster-files.ts";
import { warnOfAbortedSteps } from "../../cluster/drain.ts";
import type { Launched } from "../../cluster/launch.ts";
import { launchTeam } from "../../cluster/launch-team.ts";
import { type ClusterPlan, countWorkers, natsUrlFor } from "../../cluster/plan.ts";
import {
  COORDINATORS_DEFAULT,
  HTTP_DEFAULT,
  preflight,
  refuseRunning,
  type UpSettings,
} from "../../cluster/preflight.ts";
import { stopCluster } from "../../cluster/stop-cluster.ts";
import { acquireDataDirLock } from "../../cluster/up-lock.ts";
import { redactNatsUrl } from "../../nats/nats-probe.ts";
import { apiToken, readConfigFile, resolveSettings } from "../../settings/configuration.ts";
import { unreadEnvFile, withRetentionOf } from "../../settings/env-file.ts";
import * as settings from "../../settings/settings.ts";
import { readState, type SupervisorState } from "../../supervisor/state-file.ts";
import { EXIT, errorLine, exitCodeOf } from "../../terminal/exit-code.ts";
import { data, json, note } from "../../terminal/output.ts";
import { withProgress } from "../../terminal/progress.ts";
import { ignoreStdoutErrors } from "../../terminal/readers.ts";

export interface UpFlags {
  readonly envFile?: readonly string[];
  readonly team?: string;
  readonly host?: string;
  readonly coordinators?: string;
  readonly workers?: string;
  readonly pools?: string;
  readonly threads?: string;
  readonly http?: string;
  readonly dataDir?: string;
  readonly from?: string;
  readonly nats?: string;
  readonly retention?: string;
  readonly keyTtl?: string;
  readonly holdLevel?: boolean;
  readonly queueWait?: string;
  readonly eraseInterval?: string;
  readonly drain?: string;
  readonly handOver?: string;
  readonly detach?: boolean;
  readonly json?: boolean;
}

/** The shell's exit code for a program that Ctrl-C ended. */
const EXIT_INTERRUPTED = 130;
/**
 * From this number on, the kernel picks ports for outgoing connections and for a `startTriad`
 * without a port.
 */
const KERNEL_PORTS = 32_768;

/**
 * Throws if the stored data's feature level is too old for `--hold-level`. This runs before
 * anything in the data directory is changed.
 */
async function assertHoldable(files: ClusterFiles): Promise<void> {
  const { assertServed } = await import("@triad/coordinator/main");
  for (const { id } of files.readIdentity()?.coordinators ?? [])
    assertServed({ dataDir: files.storeFolder(id), holdLevel: true });
}

export async function runUp(flags: UpFlags): Promise<number> {
  const { files, token, grown: targetCoordinators, ...upSettings } = await readSettings(flags);
  if (flags.envFile === undefined) for (const line of unreadEnvFile(".env")) note(line);
  if (upSettings.holdLevel) await assertHoldable(files);
  const { kept: teamCode, ...preflightResult } = await preflight({ ...upSettings, token }, files);
  let { plan } = preflightResult;
  using interrupted = trapSignals();
  let launched: Launched;
  {
    using _lock = acquireDataDirLock(files.lockFile);
    // Must come before the `try`: its error handling stops the cluster, which may be another
    // command's.
    refuseRunning(files);
    try {
      const started = await withProgress(
        `starting ${plural(plan.identity.coordinators.length, "coordinator")} and ${plural(countWorkers(plan), "worker")}`,
        (say) => launchTeam(plan, teamCode, files, { token, signal: interrupted.signal, say }),
      );
      launched = started;
      plan = started.plan;
      if (plan.identity.coordinators.length < targetCoordinators) {
        plan = await withProgress(
          `adding coordinators until there are ${targetCoordinators}`,
          (say) =>
            addCoordinators(targetCoordinators, plan, files, {
              token,
              signal: interrupted.signal,
              say,
            }),
        );
        launched = { ...launched, state: readState(files.stateFile) ?? launched.state };
      }
    } catch (error) {
      await stopCluster(files, note);
      if (interrupted.signal.aborted) return EXIT_INTERRUPTED;
      throw error instanceof TriadError
        ? error
        : new TriadError(
            "TRIAD_UP_FAILED",
            `${String(error)} (log: ${files.logFile("supervisor")})`,
            undefined,
            { cause: error },
          );
    }
  }
  // The supervisor runs on its own. If a closed stdout ended this process, nobody would stop the
  // cluster.
  if (flags.detach !== true) ignoreStdoutErrors();
  if (lostToken(files, token))
    note(
      "warning: this cluster required a token before, and now every user of this machine can use its API; set TRIAD_API_TOKEN to require one",
    );
  for (const why of launched.absent)
    note(`warning: the cluster runs without one of its coordinators: ${why}`);
  if (launched.absent.length > 0)
    note("`triad coordinators replace ID` replaces it with a new one");
  if (flags.json === true) json(report(plan, files, launched.state));
  else
    data(
      `cluster ${plan.identity.cluster} is up: ${plan.identity.coordinators.map(({ http }) => http).join(" ")}`,
    );
  if (flags.detach === true) return EXIT.done;
  const { followCluster } = await import("../../cluster/follow-cluster.ts");
  note("press Ctrl-C to stop it");
  const endReason = await followCluster(plan, files, { token, signal: interrupted.signal });
  if (endReason === "interrupted") {
    let abortedSteps = 0;
    await withProgress("stopping", (say) =>
      stopCluster(files, say, (steps) => (abortedSteps = steps)),
    );
    warnOfAbortedSteps(abortedSteps, DRAIN_MS);
    return EXIT.done;
  }
  if (endReason === "down") return EXIT.done;
  const lost = new TriadError(
    "TRIAD_UP_FAILED",
    `the supervisor died; \`triad down --data-dir "${files.dataDir}"\` stops the remaining processes (log: ${files.logFile("supervisor")})`,
  );
  note(errorLine(lost));
  return exitCodeOf(lost);
}

/**
 * Remembers whether this start requires a token. Returns true if the last one did, and this one
 * does not.
 */
function lostToken(files: ClusterFiles, token: string | undefined): boolean {
  const had = existsSync(files.securedFile);
  if (token === undefined) rmSync(files.securedFile, { force: true });
  else writeFileSync(files.securedFile, "");
  return had && token === undefined;
}

interface Settings extends UpSettings {
  readonly files: ClusterFiles;
  /** With --from: the number of coordinators to reach. */
  readonly grown: number;
}

async function readSettings(flags: UpFlags): Promise<Settings> {
  const { detach: _detach, json: _json, from, ...settingFlags } = flags;
  const layers = {
    flags: settingFlags,
    env: withRetentionOf(".env", process.env),
    file: await readConfigFile(process.cwd()),
  };
  const {
    team,
    host,
    coordinators,
    workers,
    threads,
    http,
    dataDir,
    nats,
    retention,
    keyTtl,
    holdLevel,
    queueWait,
    drain,
  } = settings;
  const values = resolveSettings(
    {
      team,
      host,
      coordinators,
      workers,
      pools: settings.pools,
      threads,
      http,
      dataDir,
      nats,
      retention,
      keyTtl,
      holdLevel,
      queueWait,
      eraseInterval: settings.eraseInterval,
      drain,
      handOver: settings.handOver,
    },
    layers,
  );
  settings.checkHandOver(values);
  const file = values.team ?? settings.defaultTeamFile();
  if (file === undefined)
    throw new TriadError("TRIAD_USAGE", "--team is required: the file with the team's agents");
  const baseSettings = { ...values, team: file, token: apiToken(), grown: 0 };
  if (from === undefined) return { ...baseSettings, files: new ClusterFiles(values.dataDir) };
  if (flags.dataDir !== undefined)
    throw new TriadError(
      "TRIAD_USAGE",
      "--from can't be combined with --data-dir: the cluster keeps its data in the folder given with --from",
    );
  return { ...baseSettings, ...readFolderSettings(from, values) };
}

/** With --from, the cluster starts with the folder's own coordinators; others are added later. */
function readFolderSettings(
  from: string,
  { coordinators, http }: Pick<UpSettings, "coordinators" | "http">,
): Pick<Settings, "files" | "grown" | "coordinators" | "http"> {
  const folder = settings.dataDir.parse(from);
  if (!folder.ok) throw new TriadError("TRIAD_USAGE", `--from ${folder.problem}`);
  const files = new ClusterFiles(folder.value);
  const identity = files.readIdentity();
  if (identity === undefined)
    throw new TriadError(
      "TRIAD_USAGE",
      `--from ${from} contains no data of \`triad dev\` or \`startTriad\``,
    );
  // Reports a process that uses the folder, before its port is reported as taken.
  acquireDataDirLock(files.lockFile)[Symbol.dispose]();
  const port = settings.portOf(identity.coordinators[0]?.http ?? "");
  return {
    files,
    grown: coordinators ?? COORDINATORS_DEFAULT,
    coordinators: undefined,
    http: http ?? (port < KERNEL_PORTS ? undefined : HTTP_DEFAULT),
  };
}

/** The output of `--json`; its fields are a public contract. */
function report(plan: ClusterPlan, files: ClusterFiles, state: SupervisorState): object {
  const pids = (kind: string): number[] =>
    state.children.flatMap((child) =>
      child.kind === kind && child.process !== undefined ? [child.process.pid] : [],
    );
  return {
    cluster: plan.identity.cluster,
    // The URL includes the credentials, so that programs can connect with it.
    nats: plan.natsServer === undefined ? redactNatsUrl(plan.natsUrl) : natsUrlFor(plan, "owner"),
    http: plan.identity.coordinators.map(({ http }) => http),
    dataDir: files.dataDir,
    pids: {
      supervisor: state.supervisor.pid,
      nats: pids("nats")[0] ?? null,
      coordinators: pids("coordinator"),
      workers: pids("worker"),
    },
  };
}

/**
 * The first signal requests a clean end. Further signals are caught and ignored while that goes on.
 */
function trapSignals(): Disposable & { readonly signal: AbortSignal } {
  const controller = new AbortController();
  const names = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
  const onSignal = (): void => controller.abort();
  for (const name of names) process.on(name, onSignal);
  return {
    signal: controller.signal,
    [Symbol.dispose]: () => {
      for (const name of names) process.off(name, onSignal);
    },
  };
}
