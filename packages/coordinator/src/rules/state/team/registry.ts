/**
 * Registers teams and workers. A worker that starts first registers its team's manifest (the
 * declarations of its agents), which may be a new version, and then itself.
 *
 * Each registration of a worker gets a number, its token. When the worker leaves, is lost or
 * restarts, the token becomes void, and so do all assignments made under it.
 */

import {
  type CommandResult,
  type DrainWorker,
  encodeCanonical,
  limits,
  type RegisterTeam,
  type RegisterWorker,
  type ShareVersion,
  type WorkerLost,
} from "@triad/protocol";
import { resolveAlpha } from "@triad/protocol/negotiation";
import { describeDelayedRetention } from "../features/memory/memory-retention.ts";
import { formatNames } from "../format-names.ts";
import { keys } from "../records/keys.ts";
import type { TeamDeclarations } from "../records/version-records.ts";
import type { WorkerRecord } from "../records/worker-records.ts";
import { type Application, ok, refuseCommand } from "../store/application.ts";
import { appendClusterHistory } from "../store/history.ts";
import { dropStaged, readStagedTeam } from "../store/staging.ts";
import { findVersionByDigest, getWorkerVersion } from "../store/version-lookup.ts";
import { releaseLostSteps } from "./lost-steps.ts";
import { holdForModelCheck, recordModels, recordUncheckedAgents } from "./model-check.ts";
import {
  addVersion,
  adoptVersion,
  findManifestByDigest,
  followReplacement,
  followRollback,
  readmitVersion,
  reconcileVersions,
  recordFirstVersion,
  setCurrentVersion,
} from "./versions.ts";

/** The digest that identifies a team: SHA-256 of the canonical manifest. */
export function hashManifest(
  manifest: TeamDeclarations,
  sha256: (bytes: Uint8Array) => string,
): string {
  return sha256(encodeCanonical(manifest as never));
}

export function registerTeam(app: Application, command: RegisterTeam): CommandResult {
  const { tx } = app;
  const { digest, share = 1 } = command;
  const version = command.version ?? findVersionByDigest(tx, digest);
  const current = tx.team();
  if (tx.rollout() === undefined && current !== undefined)
    recordFirstVersion(app, current.digest === digest ? version : current.digest);
  const modelCheckReply = holdForModelCheck(app, version, command);
  if (modelCheckReply !== undefined) return modelCheckReply;

  // If only the code changed and the declarations did not, no manifest is needed either.
  if (tx.version(version) !== undefined) {
    readmitVersion(app, version);
    recordUncheckedAgents(app, version, command);
    return { outcome: "duplicate" };
  }
  const knownManifest =
    command.manifest === undefined ? findManifestByDigest(tx, digest) : undefined;
  // A manifest that is too large for one command was sent in parts (staged) before.
  const sentManifest =
    knownManifest === undefined ? (command.manifest ?? readStagedTeam(app, digest)) : undefined;
  const manifest = knownManifest ?? sentManifest;
  if (manifest === undefined)
    return refuseCommand("TRIAD_TEAM_INCOMPLETE", "the cluster has not received the whole team");
  if (manifest.agents.length > limits.AGENTS_MAX)
    return refuseCommand("TRIAD_TEAM_INVALID", `more than ${limits.AGENTS_MAX} agents`);
  if (sentManifest !== undefined && hashManifest(sentManifest, app.sha256) !== digest)
    return refuseCommand("TRIAD_TEAM_INVALID", "the digest does not match the manifest");
  const fallback = manifest.agents.find(({ routing }) => routing !== undefined)?.routing?.fallback;
  if (manifest.agents.some(({ name, internal }) => name === fallback && internal === true))
    return refuseCommand(
      "TRIAD_TEAM_INVALID",
      `routing.fallback: "${fallback}" is internal, so it can't receive messages from users`,
    );
  const unsafePolicy = checkStepPolicy(app, manifest);
  if (unsafePolicy !== undefined) return unsafePolicy;
  const alpha = resolveAlpha(manifest.negotiation);
  if (!alpha.ok) {
    return refuseCommand(
      "TRIAD_STEP_TOO_LARGE",
      `alpha ${manifest.negotiation.alpha} is above the proven bound ${alpha.alphaMax}`,
      {
        alphaMax: alpha.alphaMax,
      },
    );
  }
  const otherTeamRefusal = refuseOtherTeam(app, manifest);
  if (otherTeamRefusal !== undefined) return otherTeamRefusal;
  const warning =
    [checkPromptVersions(app, manifest), describeDelayedRetention(app, manifest)]
      .filter(Boolean)
      .join("; ") || undefined;
  addVersion(
    app,
    { id: version, digest, manifest, ...(warning === undefined ? {} : { warning }) },
    share,
  );
  recordModels(app, version, command);
  recordUncheckedAgents(app, version, command);
  reconcileVersions(app);
  if (command.manifest === undefined) dropStaged(app);
  app.emit({ kind: "team" });
  return warning === undefined ? ok : { ...ok, message: warning };
}

/**
 * A new version of the same team may take over while workers run. A team with another name is
 * probably a mistake, so it must wait until they have stopped.
 */
function refuseOtherTeam(
  { tx }: Application,
  { name }: TeamDeclarations,
): CommandResult | undefined {
  const current = tx.team();
  if (
    current === undefined ||
    current.name === name ||
    tx.workers().every(({ state }) => state === "down")
  )
    return undefined;
  const message = `the workers that are up run the team "${current.name}", and this is the team "${name}": stop them first, or give both the same name`;
  return refuseCommand("TRIAD_TEAM_VERSION", message);
}

/**
 * Warns if a prompt's text has changed but its version number has not. The author sets these
 * numbers, and 0 means none.
 */
function checkPromptVersions(app: Application, manifest: TeamDeclarations): string | undefined {
  const changed = manifest.agents.filter(({ name, prompt }) => {
    const before = app.tx.agent(name)?.manifest.prompt;
    return (
      prompt.version > 0 &&
      before?.version === prompt.version &&
      before.template !== prompt.template
    );
  });
  if (changed.length === 0) return undefined;
  return `the prompt has changed, but its version number has not: ${formatNames(changed.map(({ name }) => name))}`;
}

/**
 * In negotiation, the agents' context vectors approach each other with the step size `alpha`. Above
 * a bound they may diverge, so `unsafe` is only accepted in a cluster that is marked as an
 * experiment. An experiment's graph needs `unsafe`, because the bound does not apply to it.
 */
function checkStepPolicy(
  app: Application,
  { negotiation }: TeamDeclarations,
): CommandResult | undefined {
  const { stepPolicy, experiment, lambda, beta } = negotiation;
  if (stepPolicy === "unsafe" && app.tx.config().experiment !== true) {
    const message =
      'stepPolicy "unsafe" is only for experiments, and needs a cluster that was started with TRIAD_EXPERIMENT=1';
    return refuseCommand("TRIAD_STEP_TOO_LARGE", message, {
      alphaMax: 1 / (2 * (2 * lambda + beta)),
    });
  }
  if (experiment !== undefined && stepPolicy !== "unsafe") {
    return refuseCommand("TRIAD_TEAM_INVALID", 'negotiation.experiment needs stepPolicy "unsafe"');
  }
  return undefined;
}

export function registerWorker(app: Application, command: RegisterWorker): CommandResult {
  const { tx } = app;
  const team = tx.team();
  if (team === undefined) return refuseCommand("TRIAD_NO_TEAM", "register the team first");
  const { worker: id, bootId, digest, pid, threads, http, checksMessages } = command;
  const version = command.version ?? findVersionByDigest(tx, digest);
  const before = tx.worker(id);
  const isSameProcess = before !== undefined && before.state !== "down" && before.bootId === bootId;
  if (isSameProcess) return { outcome: "duplicate", token: before.token };
  if (!adoptVersion(app, version, digest))
    return refuseCommand(
      "TRIAD_TEAM_VERSION",
      `the cluster does not know this version of the team "${team.name}"`,
    );
  const replacedVersion =
    before === undefined || before.state === "down" ? undefined : getWorkerVersion(tx, before);
  tx.put(keys.worker(id), {
    id,
    bootId,
    token: app.seq,
    digest,
    pid,
    threads,
    http,
    state: "up",
    ...(command.pools && { pools: command.pools }),
    ...(command.version === undefined ? {} : { version }),
    ...(checksMessages === undefined ? {} : { checksMessages }),
  });
  if (before !== undefined && before.state !== "down")
    appendClusterHistory(app, { kind: "workerLost", of: id });
  appendClusterHistory(app, { kind: "workerUp", of: id });
  if (replacedVersion !== undefined) followReplacement(app, replacedVersion, version);
  followRollback(app);
  reconcileVersions(app);
  app.emit({ kind: "worker", worker: id });
  if (before !== undefined && before.state !== "down") releaseLostSteps(app);
  return { outcome: "ok", token: app.seq };
}

export function drainWorker(app: Application, command: DrainWorker): CommandResult {
  const worker = app.tx.worker(command.worker);
  if (worker === undefined)
    return refuseCommand("TRIAD_WORKER_NOT_FOUND", `no worker ${command.worker}`);
  if (worker.state !== "up") return { outcome: "duplicate", status: worker.state };
  app.tx.put(keys.worker(worker.id), { ...worker, state: "draining" });
  followRollback(app);
  app.emit({ kind: "worker", worker: worker.id });
  return { ...ok, status: "draining" };
}

export function applyWorkerLost(app: Application, command: WorkerLost): CommandResult {
  const worker: WorkerRecord | undefined = app.tx.worker(command.worker);
  if (worker === undefined || worker.token !== command.token || worker.state === "down")
    return { outcome: "duplicate" };
  const isLost = command.reason === "silent";
  app.tx.put(keys.worker(worker.id), { ...worker, state: "down", down: { at: app.at, isLost } });
  appendClusterHistory(app, { kind: isLost ? "workerLost" : "workerLeft", of: worker.id });
  app.emit({ kind: "worker", worker: worker.id });
  reconcileVersions(app);
  releaseLostSteps(app);
  pruneDownWorkers(app);
  return ok;
}

/**
 * Workers that left for good would otherwise be listed forever. Above the limit, the oldest
 * registrations are removed.
 */
function pruneDownWorkers(app: Application): void {
  const down = app.tx.workers().filter((worker) => worker.state === "down");
  const surplus = down.length - limits.DOWN_WORKERS_KEPT;
  if (surplus <= 0) return;
  for (const { id } of down.sort((a, b) => a.token - b.token).slice(0, surplus))
    app.tx.remove(keys.worker(id));
}

export function shareVersion(app: Application, { version, share }: ShareVersion): CommandResult {
  return setCurrentVersion(app, version, share)
    ? ok
    : refuseCommand("TRIAD_VERSION_NOT_FOUND", `no worker runs a version ${version} of the team`);
}
