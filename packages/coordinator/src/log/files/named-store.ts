/** The store of files that the operator has named. */
import { isAbsolute } from "node:path";
import { TriadError } from "@triad/protocol";
import { folderStore } from "./folder-store.ts";
import type { ObjectStore } from "./object-store.ts";

/** The store that TRIAD_FILES names, if it is set. @throws TriadError TRIAD_CONFIG_INVALID */
export async function openConfiguredStore(
  env: Readonly<Record<string, string | undefined>>,
): Promise<ObjectStore | undefined> {
  const { TRIAD_FILES: place = "" } = env;
  if (place === "") return undefined;
  if (place.startsWith("s3:")) return (await import("./bucket-store.ts")).bucketStore(place, env);
  if (!isAbsolute(place))
    throw new TriadError(
      "TRIAD_CONFIG_INVALID",
      "TRIAD_FILES must be the absolute path of a folder, or s3://BUCKET",
    );
  return folderStore(place);
}
