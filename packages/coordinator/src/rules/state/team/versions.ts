/**
 * Manages versions of a team that run at the same time: which one is current, when unused ones are
 * dropped, and when a failing one is replaced by its predecessor.
 *
 * For example, the first worker of version B makes B `current`, and A becomes `before`. With a
 * `share` of 0.1, B is a canary that gets a tenth of the new conversations. A is dropped some time
 * after its last worker has left.
 *
 * - V1: A version never seen before takes over as soon as a worker brings it. A known one takes
 *   over by itself only if the current version has no worker left, or if its worker replaces one of
 *   these.
 * - V2: Agents of other versions stay in the team while those versions have workers, and for
 *   VERSION_EMPTY_MS after that.
 * - V3: The agents of the current version are stored under `agent/`, those of the others under
 *   `vagent/`.
 */
import { type AgentManifest, limits, type TeamManifest } from "@triad/protocol";
import { holdRetention } from "../features/memory/memory-retention.ts";
import { keys } from "../records/keys.ts";
import type { TeamDeclarations, VersionRecord } from "../records/version-records.ts";
import type { Application } from "../store/application.ts";
import { recordRolloutInHistory } from "../store/history.ts";
import type { Transaction } from "../store/transaction.ts";
import { getWorkerVersion } from "../store/version-lookup.ts";
import { dropExtras, installTeam } from "./install-team.ts";

export interface NewVersion {
  readonly id: string;
  readonly digest: string;
  readonly manifest: TeamDeclarations;
  readonly warning?: string;
}

/** Versions with a worker that is running or draining. */
function listRunningVersions(tx: Transaction): ReadonlySet<string> {
  return new Set(
    tx
      .workers()
      .flatMap((worker) => (worker.state === "down" ? [] : [getWorkerVersion(tx, worker)])),
  );
}

/** Returns the list with the version at its end. Removes the tools' figures of those that drop out. */
function addKnownVersion(
  tx: Transaction,
  known: readonly string[],
  version: string,
): readonly string[] {
  const all = [...known.filter((one) => one !== version), version];
  for (const old of all.slice(0, -limits.VERSIONS_KNOWN))
    for (const key of tx.list(keys.versionTools(old)).keys()) tx.remove(key);
  return all.slice(-limits.VERSIONS_KNOWN);
}

function toVersionRecord(
  app: Application,
  { id, digest, manifest, warning }: NewVersion,
): VersionRecord {
  // A manifest that has come in a command also has the fields that are not stored.
  const {
    agents,
    defaults: _defaults,
    idf: _idf,
    prototypes: _prototypes,
    ...team
  }: TeamDeclarations & Partial<TeamManifest> = manifest;
  const names = agents.map(({ name }) => name);
  const entry = agents.find(({ isEntry }) => isEntry === true)?.name ?? null;
  const { at = app.at, models, uncheckedAgents } = app.tx.version(id) ?? {};
  return {
    id,
    at,
    ...(models && { models }),
    ...(uncheckedAgents && { uncheckedAgents }),
    digest,
    team,
    agents: names,
    entry,
    ...(warning === undefined ? {} : { warning }),
  };
}

/** Records the existing team as version `id` when versions are used for the first time. */
export function recordFirstVersion(app: Application, id: string): void {
  const { tx } = app;
  const team = tx.team();
  if (team === undefined || tx.rollout() !== undefined) return;
  const { name, skills, negotiation, digest, agents } = team;
  tx.put(keys.version(id), {
    id,
    at: app.at,
    digest,
    team: { name, skills, negotiation },
    agents,
  });
  tx.put(keys.rollout, { current: id, share: 1, since: app.at, known: [id] });
}

/** Saves the agents of the current team as those of version `id` (V3). */
function saveAgents(app: Application, id: string, names: readonly string[]): void {
  for (const name of names) {
    const agent = app.tx.agent(name);
    if (agent !== undefined) app.tx.put(keys.versionAgent(id, name), { manifest: agent.manifest });
  }
}

/** The manifest of a version that is not the current one, or undefined if it is no longer known. */
function readSavedManifest(
  tx: Transaction,
  id: string,
): { readonly manifest: TeamDeclarations; readonly digest: string } | undefined {
  const version = tx.version(id);
  if (version === undefined) return undefined;
  const agents = version.agents.flatMap((name) => tx.versionAgent(id, name) ?? []);
  return {
    digest: version.digest,
    manifest: { ...version.team, agents: agents.map(({ manifest }) => manifest) },
  };
}

/** The manifest of any version with this digest, whatever its code. */
export function findManifestByDigest(
  tx: Transaction,
  digest: string,
): TeamDeclarations | undefined {
  const sameDigest = tx.versions().find((version) => version.digest === digest);
  if (sameDigest === undefined) return undefined;
  if (sameDigest.id !== tx.rollout()?.current)
    return readSavedManifest(tx, sameDigest.id)?.manifest;
  const agents = sameDigest.agents.flatMap((name) => tx.agent(name) ?? []);
  return { ...sameDigest.team, agents: agents.map(({ manifest }) => manifest) };
}

/**
 * Accepts the version of a worker that registered before the level rose, or whose version was
 * dropped meanwhile. Returns false if it is unknown.
 */
export function adoptVersion(app: Application, id: string, digest: string): boolean {
  const { tx } = app;
  if (tx.rollout() === undefined && tx.team()?.digest === digest) recordFirstVersion(app, id);
  if (tx.version(id) !== undefined) return true;
  const rollout = tx.rollout();
  const sameDigest = tx.versions().find((version) => version.digest === digest);
  if (rollout === undefined || sameDigest === undefined) return false;
  tx.put(keys.version(id), { ...sameDigest, id });
  if (sameDigest.id === rollout.current) saveAgents(app, id, sameDigest.agents);
  else for (const name of sameDigest.agents) copyAgent(tx, sameDigest.id, id, name);
  // A version without a reported id was recorded under its digest. The rollout now gets the real
  // id.
  const namesPrevious = rollout.before === sameDigest.id && sameDigest.id === digest;
  tx.put(keys.rollout, {
    ...rollout,
    known: addKnownVersion(tx, rollout.known, id),
    ...(namesPrevious ? { before: id } : {}),
  });
  return true;
}

function copyAgent(tx: Transaction, from: string, to: string, name: string): void {
  const agent = tx.versionAgent(from, name);
  if (agent !== undefined) tx.put(keys.versionAgent(to, name), agent);
}

/** A worker brings a version without a record. V1 decides whether it takes over. */
export function addVersion(app: Application, version: NewVersion, share: number): void {
  const { tx } = app;
  const rollout = tx.rollout();
  if (
    rollout === undefined ||
    !rollout.known.includes(version.id) ||
    listRunningVersions(tx).size === 0
  ) {
    activateVersion(app, version, share);
    return;
  }
  tx.put(keys.version(version.id), toVersionRecord(app, version));
  for (const manifest of version.manifest.agents)
    tx.put(keys.versionAgent(version.id, manifest.name), { manifest });
}

/** Makes a known version the current one again, if no worker runs at all (V1). */
export function readmitVersion(app: Application, id: string): void {
  if (app.tx.rollout()?.current !== id && listRunningVersions(app.tx).size === 0)
    setCurrentVersion(app, id, 1);
}

/** Makes a known version the current one, or changes its share. Returns false if it is unknown. */
export function setCurrentVersion(app: Application, id: string, share: number): boolean {
  const { tx } = app;
  const rollout = tx.rollout();
  if (rollout?.current === id) {
    holdRetention(app);
    const isAlone = rollout.before === undefined || !listRunningVersions(tx).has(rollout.before);
    tx.put(keys.rollout, { ...rollout, share: isAlone ? 1 : share, since: app.at });
    if (tx.rollout()?.share !== rollout.share) recordRolloutInHistory(app);
    app.emit({ kind: "team" });
    return true;
  }
  const saved = readSavedManifest(tx, id);
  if (saved === undefined) return false;
  activateVersion(app, { id, ...saved }, share);
  return true;
}

/**
 * Switches versions if a process of another version has replaced the last worker of the current
 * one. That is an update, not a crash (V1).
 */
export function followReplacement(app: Application, replaced: string, version: string): void {
  const current = app.tx.rollout()?.current;
  if (replaced === current && version !== current && !listRunningVersions(app.tx).has(replaced))
    setCurrentVersion(app, version, 1);
}

/**
 * Detects an orchestrator's rollback and switches versions (V1): a worker of the current version
 * drains, and one of a known version has registered after all of them. During a canary, the
 * operator decides.
 */
export function followRollback(app: Application): void {
  const { tx } = app;
  const { current, share, takenBack } = tx.rollout() ?? {};
  const running = tx.workers().filter(({ state }) => state !== "down");
  const ofCurrent = running.filter((worker) => getWorkerVersion(tx, worker) === current);
  // A later registration has a higher token. `takenBack` names a version that has failed.
  const successor = running.find(
    (worker) =>
      worker.state === "up" &&
      getWorkerVersion(tx, worker) !== takenBack?.version &&
      ofCurrent.every(({ token }) => token < worker.token) &&
      ofCurrent.some(
        ({ state, pools }) => state === "draining" && String(pools) === String(worker.pools),
      ),
  );
  if (share === 1 && successor !== undefined)
    setCurrentVersion(app, getWorkerVersion(tx, successor), 1);
}

function activateVersion(app: Application, version: NewVersion, share: number): void {
  const { tx } = app;
  const rollout = tx.rollout();
  const outgoingVersion = rollout === undefined ? undefined : tx.version(rollout.current);
  holdRetention(app);
  if (outgoingVersion !== undefined) {
    saveAgents(app, outgoingVersion.id, outgoingVersion.agents);
    // A record of feature level 3 lacks `entry`, the agent that gets new conversations.
    tx.put(keys.version(outgoingVersion.id), {
      ...outgoingVersion,
      entry: tx.team()?.entry ?? null,
    });
  }
  for (const name of tx.version(version.id)?.agents ?? [])
    tx.remove(keys.versionAgent(version.id, name));
  tx.put(keys.version(version.id), toVersionRecord(app, version));
  const running = listRunningVersions(tx);
  for (const { id, agents } of tx.versions())
    if (id !== version.id && !running.has(id)) forgetVersion(tx, id, agents);
  // A canary, which only had a share of the tasks, becomes the next version's fallback only if the
  // version before it has no workers.
  const isCanary = rollout !== undefined && rollout.share < 1 && running.has(rollout.before ?? "");
  const stableVersion = isCanary ? rollout.before : rollout?.current;
  // A full rollback to the previous version gets no fallback, so the replaced version gets no
  // tasks.
  const isFullRollback = version.id === rollout?.before && share === 1;
  const before =
    stableVersion !== undefined &&
    !isFullRollback &&
    stableVersion !== version.id &&
    running.has(stableVersion)
      ? stableVersion
      : undefined;
  tx.put(keys.rollout, {
    current: version.id,
    ...(before === undefined ? {} : { before, trial: { failures: 0 } }),
    share: before === undefined ? 1 : share,
    since: app.at,
    known: addKnownVersion(tx, rollout?.known ?? [], version.id),
    ...(rollout?.takenBack === undefined || rollout.takenBack.version === version.id
      ? {}
      : { takenBack: rollout.takenBack }),
  });
  recordRolloutInHistory(app);
  installTeam(app, version.manifest, version.digest, listExtraAgents(tx, version));
  app.emit({ kind: "team" });
}

/** The agents that only other versions have. They stay in the team for now (V2). */
function listExtraAgents(tx: Transaction, { id, manifest }: NewVersion): readonly AgentManifest[] {
  const declaredNames = new Set(manifest.agents.map(({ name }) => name));
  const extras = new Map<string, AgentManifest>();
  for (const other of tx.versions()) {
    if (other.id === id) continue;
    for (const name of other.agents) {
      const agent =
        declaredNames.has(name) || extras.has(name) ? undefined : tx.versionAgent(other.id, name);
      if (agent !== undefined && agent.manifest.scores === undefined)
        extras.set(name, agent.manifest);
    }
  }
  return [...extras.values()];
}

function forgetVersion(tx: Transaction, id: string, agents: readonly string[]): void {
  for (const name of agents) tx.remove(keys.versionAgent(id, name));
  tx.remove(keys.version(id));
}

/**
 * Drops versions that have been without workers for long enough (V2), and replaces the current one
 * if it is among them (V1). Called when workers come or go, and when that time has passed.
 */
export function reconcileVersions(app: Application): void {
  const { tx } = app;
  const current = tx.rollout()?.current;
  if (current === undefined) return;
  const running = listRunningVersions(tx);
  let earliestEmptyAt: number | undefined;
  for (const version of tx.versions()) {
    // `emptyAt` is since when the version has had no worker.
    const { emptyAt = app.at, ...rest } = version;
    if (running.has(version.id)) {
      if (version.emptyAt !== undefined) tx.put(keys.version(version.id), rest);
      continue;
    }
    if (version.emptyAt === undefined) tx.put(keys.version(version.id), { ...rest, emptyAt });
    const isDue = emptyAt + limits.VERSION_EMPTY_MS <= app.at;
    // If there are no workers at all, the current version is kept, because they will come back.
    if (version.id === current && running.size === 0) continue;
    if (!isDue) earliestEmptyAt = Math.min(earliestEmptyAt ?? emptyAt, emptyAt);
    else if (version.id !== current) dropVersion(app, version);
    else if (promoteSuccessor(app, running)) {
      reconcileVersions(app);
      return;
    }
  }
  const { emptyVersion, ...meta } = tx.meta();
  if (emptyVersion !== earliestEmptyAt)
    tx.put(keys.meta, {
      ...meta,
      ...(earliestEmptyAt === undefined ? {} : { emptyVersion: earliestEmptyAt }),
    });
}

/** The current version has no workers any more. The latest version that has some replaces it. */
function promoteSuccessor(app: Application, running: ReadonlySet<string>): boolean {
  const next = app.tx
    .versions()
    .filter(({ id }) => running.has(id))
    .sort((a, b) => b.at - a.at)[0];
  return next !== undefined && setCurrentVersion(app, next.id, 1);
}

/** Drops a version (V2). */
function dropVersion(app: Application, { id, agents }: VersionRecord): void {
  const { tx } = app;
  holdRetention(app);
  forgetVersion(tx, id, agents);
  const rollout = tx.rollout();
  if (rollout?.before === id) {
    const { before: _before, trial: _trial, ...rest } = rollout;
    tx.put(keys.rollout, { ...rest, share: 1 });
    if (rest.share < 1) recordRolloutInHistory(app);
  }
  const remainingAgents = new Set(tx.versions().flatMap((version) => version.agents));
  dropExtras(
    app,
    (tx.team()?.extras ?? []).filter((name) => !remainingAgents.has(name)),
  );
  app.emit({ kind: "team" });
}
