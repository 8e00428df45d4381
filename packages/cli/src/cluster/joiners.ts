/**
 * The coordinators that are about to join the cluster of a data directory. Each has a small file
 * under `run/joining`. The command that adds a coordinator writes it, and the supervisor reads it
 * and starts the coordinator. The file is removed when the coordinator votes or was given up.
 */
import { existsSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TriadError } from "@triad/protocol/words";
import { readJson } from "../files/durable-file.ts";
import { makeFolder } from "../files/make-folder.ts";
import type { ClusterFiles } from "./cluster-files.ts";

export interface Joiner {
  readonly id: string;
  readonly port: number;
  readonly replaces?: string;
}

const folderOf = (files: ClusterFiles): string => join(files.dataDir, "run", "joining");
const fileOf = (files: ClusterFiles, id: string): string => join(folderOf(files), `${id}.json`);

/** @throws TriadError TRIAD_MEMBERS_CHANGING if another coordinator is joining */
export function claimJoiner(files: ClusterFiles, joiner: Joiner): void {
  makeFolder(folderOf(files));
  const [other] = readJoiners(files);
  if (other !== undefined)
    throw new TriadError(
      "TRIAD_MEMBERS_CHANGING",
      `${other.id} is still joining the cluster; wait until it votes, or cancel with \`triad coordinators remove ${other.id}\``,
    );
  writeFileSync(fileOf(files, joiner.id), JSON.stringify(joiner), { flag: "wx" });
}

export function readJoiners(files: ClusterFiles): readonly Joiner[] {
  if (!existsSync(folderOf(files))) return [];
  return readdirSync(folderOf(files)).flatMap((name) => {
    const value = readJson(join(folderOf(files), name));
    return isJoiner(value) ? [value] : [];
  });
}

export function endJoiner(files: ClusterFiles, id: string): void {
  rmSync(fileOf(files, id), { force: true });
}

function isJoiner(value: unknown): value is Joiner {
  return typeof value === "object" && value !== null && "id" in value && "port" in value;
}
