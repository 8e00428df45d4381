/**
 * Keeps a restart from undoing a rollback. After a rollback, the team file usually still has the
 * abandoned code, and an init system runs the same `triad up` at the next boot.
 */
import { isDeepStrictEqual } from "node:util";
import type { VersionView } from "@triad/client";
import type { ClusterFiles } from "./cluster-files.ts";
import {
  codeFile,
  listStoredVersions,
  listVersionHistory,
  readStoredTeamVersion,
  removeFromVersionHistory,
  type StoredTeamVersion,
} from "./kept-versions.ts";

const readVersion = (files: ClusterFiles, version: string): StoredTeamVersion | undefined =>
  readStoredTeamVersion(codeFile(files, version));

/** Without their paths, because an upgrade may run in another folder. */
const listSources = ({ code }: StoredTeamVersion): readonly string[] =>
  code.files.map(({ source }) => source).sort();

/**
 * Returns `wanted`, or the last good version if `wanted` was rolled back or failed to deploy. The
 * code of such a version is stored, but the version is not in the history.
 *
 * An upgrade of Triad gives the same code another version. So a version that was never stored is
 * judged by those with the same source files.
 */
export function chooseVersionToRun(
  files: ClusterFiles,
  wanted: StoredTeamVersion,
): StoredTeamVersion {
  const history = listVersionHistory(files);
  if (history.includes(wanted.version)) return wanted;
  const sources = listSources(wanted);
  const equal =
    readVersion(files, wanted.version) === undefined
      ? listStoredVersions(files).filter((one) => isDeepStrictEqual(listSources(one), sources))
      : [wanted];
  const isAbandoned = equal.length > 0 && !equal.some(({ version }) => history.includes(version));
  return (isAbandoned && readVersion(files, history.at(-1) ?? "")) || wanted;
}

/**
 * Removes the versions from the history from which the cluster has returned to an earlier one: after
 * a failed trial, or because an operator has given that one all tasks. No command sees this happen,
 * so only the cluster's state knows.
 */
export function followClusterRollbacks(
  files: ClusterFiles,
  versions: readonly VersionView[],
): void {
  const history = listVersionHistory(files);
  const current = history.indexOf(versions.find((one) => one.current)?.version ?? "");
  if (current === -1) return;
  for (const later of history.slice(current + 1))
    if (versions.some(({ version }) => version === later)) removeFromVersionHistory(files, later);
}

export function describeKeptRollback(file: StoredTeamVersion, running: StoredTeamVersion): string {
  return `warning: ${file.team} has version ${file.version}, which was rolled back or failed to deploy, so the cluster runs version ${running.version} as before. To try the file again, run \`triad deploy ${file.team}\``;
}
