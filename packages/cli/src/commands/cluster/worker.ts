/**
 * `triad worker`: runs one worker in the foreground. This file reads the flags; @triad/agent-worker
 * does the work.
 */

import { randomBytes } from "node:crypto";
import { isToken, TriadError } from "@triad/protocol/words";
import { CODE_FILE, isSupervised } from "../../cluster/cluster-children.ts";
import { readStoredTeamVersion } from "../../cluster/kept-versions.ts";
import { withOwnCredentials } from "../../nats/own-credentials.ts";
import {
  apiToken,
  readConfigFile,
  readNextToken,
  resolveSettings,
} from "../../settings/configuration.ts";
import { readLoadTimeoutMs } from "../../settings/load-timeout.ts";
import {
  checkHandOver,
  defaultTeamFile,
  drain,
  handOver,
  logLevel,
  nats,
  skipModelCheck,
  team,
  threads,
} from "../../settings/settings.ts";
import { parseTrafficShare } from "../../settings/values.ts";
import { workerHost, workerPools, workerPort } from "../../settings/worker-settings.ts";
import { supervisedExitCodeOf, withFinalExit } from "../../terminal/exit-code.ts";

export interface WorkerFlags {
  readonly nats?: string;
  readonly team?: string;
  readonly id?: string;
  readonly cluster?: string;
  readonly threads?: string;
  readonly httpHost?: string;
  readonly httpPort?: string;
  readonly logLevel?: string;
  readonly share?: string;
  readonly pool?: string;
  readonly skipModelCheck?: boolean;
  readonly drain?: string;
  readonly handOver?: string;
}

export function runWorker(flags: WorkerFlags): Promise<number> {
  return withFinalExit(isSupervised("worker"), () => work(flags));
}

async function work(flags: WorkerFlags): Promise<number> {
  const layers = {
    flags: { ...flags },
    env: process.env,
    file: await readConfigFile(process.cwd()),
  };
  const settings = resolveSettings(
    {
      nats,
      team,
      threads,
      httpHost: workerHost,
      httpPort: workerPort,
      pool: workerPools,
      drain,
      handOver,
      skipModelCheck,
      logLevel,
    },
    layers,
  );
  checkHandOver(settings);
  if (settings.nats === undefined)
    throw new TriadError(
      "TRIAD_USAGE",
      "--nats is required: the nats-server of the cluster to join (or TRIAD_NATS_URL)",
    );
  const teamFile = settings.team ?? defaultTeamFile();
  if (teamFile === undefined)
    throw new TriadError("TRIAD_USAGE", "--team is required: the file with the team's agents");
  const id = flags.id ?? `w-${randomBytes(4).toString("hex")}`;
  for (const [flag, value] of [
    ["--id", id],
    ["--cluster", flags.cluster],
  ] as const) {
    if (value !== undefined && !isToken(value))
      throw new TriadError(
        "TRIAD_USAGE",
        `${flag} must consist of at most 64 letters, digits, - and _, not "${value}"`,
      );
  }
  const share = flags.share === undefined ? undefined : parseTrafficShare(flags.share);
  if (share?.ok === false) throw new TriadError("TRIAD_USAGE", `--share ${share.problem}`);
  // A supervised worker runs the code that was stored at its deployment, even if the files have
  // changed since.
  const deployedVersion = isSupervised("worker")
    ? readStoredTeamVersion(process.env[CODE_FILE] ?? "")
    : undefined;
  const token = apiToken();
  const tokens = token === undefined ? [] : [token, readNextToken(process.env) ?? []].flat();
  const { runWorkerProcess } = await import("@triad/agent-worker/main");
  const options = {
    nats: await withOwnCredentials(settings.nats, "worker"),
    team: teamFile,
    id,
    log: settings.logLevel,
    skipModelCheck: settings.skipModelCheck,
    loadTimeoutMs: readLoadTimeoutMs(),
    http: { host: settings.httpHost, port: settings.httpPort, tokens },
    ...(flags.cluster === undefined ? {} : { cluster: flags.cluster }),
    ...(settings.threads === undefined ? {} : { threads: settings.threads }),
    ...(settings.drain === undefined ? {} : { drainMs: settings.drain }),
    ...(settings.handOver === undefined ? {} : { handOverMs: settings.handOver }),
    ...(settings.pool && { pools: settings.pool }),
    ...(share === undefined ? {} : { share: share.value }),
    ...(deployedVersion === undefined ? {} : { code: deployedVersion.code }),
  };
  return isSupervised("worker")
    ? runWorkerProcess(options, supervisedExitCodeOf)
    : runWorkerProcess(options);
}
