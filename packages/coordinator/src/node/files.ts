/** Chooses the store of files, and removes garbage from it every second. */
import { isAbsolute } from "node:path";
import { messageOf, TriadError } from "@triad/protocol";
import type { Commands } from "../api/requests/commands.ts";
import type { MemberDirectory } from "../leader/members/member-directory.ts";
import type { Replica } from "../leader/replica.ts";
import { FileKeeper } from "../log/files/file-keeper.ts";
import { folderStore } from "../log/files/folder-store.ts";
import type { ObjectStore } from "../log/files/object-store.ts";
import { schedulePass } from "../passes.ts";
import type { Parts } from "./parts.ts";

const PASS_MS = 1_000;
const AFTER_FAILURE_MS = 30_000;

type Environment = Readonly<Record<string, string | undefined>>;

/** The store that TRIAD_FILES names, if it is set. @throws TriadError TRIAD_CONFIG_INVALID */
export async function namedStore(env: Environment): Promise<ObjectStore | undefined> {
  const { TRIAD_FILES: place = "" } = env;
  if (place === "") return undefined;
  if (place.startsWith("s3:")) return (await import("../log/files/bucket-store.ts")).bucketStore(place, env);
  if (!isAbsolute(place)) throw new TriadError("TRIAD_CONFIG_INVALID", "TRIAD_FILES must be the absolute path of a folder, or s3://BUCKET");
  return folderStore(place);
}

/** Without a named store, the folder of the cluster serves while all coordinators share its machine. */
export function createFileKeeper({ options, store, objects }: Parts, directory: MemberDirectory, commands: Commands): FileKeeper {
  const chosen = (): ObjectStore => {
    if (objects !== undefined) return objects;
    const hosts = new Set(directory.members.map(({ http }) => URL.parse(http)?.hostname));
    if (options.filesFolder !== undefined && hosts.size <= 1) return folderStore(options.filesFolder);
    const why =
      "These coordinators share no folder for files. Start each with TRIAD_FILES=s3://BUCKET, or with a folder that all of them mount.";
    throw new TriadError("TRIAD_NOT_AVAILABLE", why);
  };
  return new FileKeeper({ self: options.id, state: store.history, store: chosen, write: (command) => commands.write(command) });
}

/** Returns the function that stops it. */
export function startSweeping({ clock, log }: Parts, replica: Replica, files: FileKeeper): () => void {
  let isStopped = false;
  const after = (ms: number): void => {
    if (!isStopped) next = schedulePass(clock, ms, pass);
  };
  const pass = (): void => {
    if (replica.leader === "" || !files.hasGarbage) after(PASS_MS);
    else
      files.sweep().then(
        () => after(PASS_MS),
        (error: unknown) => {
          if (!isStopped) log.warn({ error: messageOf(error) }, "removed files are still in the store; this is tried again");
          after(AFTER_FAILURE_MS);
        },
      );
  };
  let next = schedulePass(clock, PASS_MS, pass);
  return () => {
    isStopped = true;
    next.cancel();
  };
}
