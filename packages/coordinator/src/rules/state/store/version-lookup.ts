/** Looks up which version of the team a worker runs, and what a version has declared. */
import { type AgentManifest, limits } from "@triad/protocol";
import type { TeamRecord } from "../records/records.ts";
import type { WorkerRecord } from "../records/worker-records.ts";
import type { StateReader } from "./state-reader.ts";

/**
 * The version that a worker runs. If the worker did not report it, a version with the same
 * declarations.
 */
export function getWorkerVersion(tx: StateReader, { version, digest }: WorkerRecord): string {
  return version ?? findVersionByDigest(tx, digest);
}

export function findVersionByDigest(tx: StateReader, digest: string): string {
  const current = tx.rollout()?.current;
  if (current !== undefined && digest === tx.team()?.digest) return current;
  return tx.versions().find((version) => version.digest === digest)?.id ?? digest;
}

/**
 * The version that the worker with this id runs. Undefined if the worker is unknown, or if no
 * versions have been recorded yet.
 */
export function findVersionByWorkerId(tx: StateReader, id: string): string | undefined {
  const worker = tx.rollout() === undefined ? undefined : tx.worker(id);
  return worker === undefined ? undefined : getWorkerVersion(tx, worker);
}

/** What a version declares for the whole team. For an unknown version, the current one is used. */
export function readTeamSettings(
  tx: StateReader,
  version: string | undefined,
): Pick<TeamRecord, "entry" | "userRetentionMs" | "chats"> {
  const team = tx.team() ?? {};
  const other =
    version === undefined || version === tx.rollout()?.current ? undefined : tx.version(version);
  if (other === undefined) return team;
  // Null means that the version has no entry agent. An older record lacks the field.
  const entry = other.entry === undefined ? tx.team()?.entry : other.entry;
  return { ...other.team, ...(entry == null ? {} : { entry }) };
}

/**
 * An agent as a version declares it. If that version lacks the agent, the team's record is used.
 */
export function readAgentManifest(
  tx: StateReader,
  version: string | undefined,
  agent: string,
): AgentManifest | undefined {
  const isOther = version !== undefined && version !== tx.rollout()?.current;
  return ((isOther ? tx.versionAgent(version, agent) : undefined) ?? tx.agent(agent))?.manifest;
}

/** Whether a version has been without workers for so long that it is dropped. */
export function isVersionDue(withoutWorkersSince: number | undefined, at: number): boolean {
  return withoutWorkersSince !== undefined && withoutWorkersSince + limits.VERSION_EMPTY_MS <= at;
}

/** Whether workers of this version have the agent. `extras` are those of other versions only. */
export function hasAgent(tx: StateReader, version: string, name: string): boolean {
  const isCurrent = version === tx.rollout()?.current;
  return isCurrent
    ? tx.team()?.extras?.includes(name) !== true
    : tx.versionAgent(version, name) !== undefined;
}

/**
 * The agents that the current version lacks, and that no running worker has. They stay in the team
 * until their version is dropped, because its workers may only be restarting.
 */
export function listAgentsWithoutWorkers(tx: StateReader): readonly string[] {
  const extras = tx.team()?.extras;
  if (extras === undefined) return [];
  const versions = tx
    .workers()
    .filter(({ state }) => state === "up")
    .map((worker) => getWorkerVersion(tx, worker));
  return extras.filter((name) => !versions.some((version) => hasAgent(tx, version, name)));
}
