/**
 * Chooses the store for the bytes of uploaded and generated files, and deletes unused objects
 * (garbage) from it every second.
 */
import { messageOf, TriadError } from "@triad/protocol";
import type { Commands } from "../api/requests/commands.ts";
import type { ClusterKnowledge } from "../leader/cluster-status/cluster-knowledge.ts";
import type { MemberDirectory } from "../leader/members/member-directory.ts";
import type { Replica } from "../leader/replica.ts";
import { roomOf } from "../log/disk/disk-space.ts";
import { FileKeeper } from "../log/files/file-keeper.ts";
import { folderStore } from "../log/files/folder-store.ts";
import type { ObjectStore } from "../log/files/object-store.ts";
import { schedulePass } from "../passes.ts";
import type { Parts } from "./parts.ts";

const PASS_MS = 1_000;

/**
 * Returns the store that the operator has configured. Without one, the cluster's folder is used,
 * but only while all coordinators are on the same machine.
 */
export function chooseStore({ options, objects }: Parts, directory: MemberDirectory): ObjectStore {
  if (objects !== undefined) return objects;
  const hosts = new Set(directory.members.map(({ http }) => URL.parse(http)?.hostname));
  if (options.filesFolder !== undefined && hosts.size <= 1) return folderStore(options.filesFolder);
  const why =
    "These coordinators share no folder for files. Start each with TRIAD_FILES=s3://BUCKET, or with a folder that all of them mount.";
  throw new TriadError("TRIAD_NOT_AVAILABLE", why);
}

export function createFileKeeper(
  parts: Parts,
  directory: MemberDirectory,
  commands: Commands,
  knowledge: ClusterKnowledge,
): FileKeeper {
  const { options, store, objects, disk } = parts;
  // The folder of the cluster lies on this coordinator's disk, which one upload could fill between
  // two heartbeats.
  const isDiskFull = (): boolean =>
    (objects === undefined && roomOf(disk.measure()) < 0) ||
    knowledge.isDiskFull(disk.status.isFull);
  return new FileKeeper({
    isDiskFull,
    self: options.id,
    state: store.history,
    store: () => chooseStore(parts, directory),
    write: (command) => commands.write(command),
  });
}

/** Starts deleting garbage, and returns a function that stops it. */
export function startSweeping(
  { clock, log, metrics }: Parts,
  replica: Replica,
  { garbage }: FileKeeper,
): () => void {
  let isStopped = false;
  const warn = (error: unknown): void => {
    if (!isStopped)
      log.warn(
        { error: messageOf(error) },
        "removed files are still in the store; this is tried again",
      );
  };
  const pass = (): void => {
    if (replica.leader !== "") garbage.sweep(clock.monotonicMs()).catch(warn);
    metrics.filesStuck.set(garbage.stuck);
    next = schedulePass(clock, PASS_MS, pass);
  };
  let next = schedulePass(clock, PASS_MS, pass);
  return () => {
    isStopped = true;
    next.cancel();
  };
}
