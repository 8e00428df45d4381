/**
 * Loads a workspace's map, which lists its files (workspace-map.ts). A map that is missing from the
 * store must not end the conversation, and the store may lack it only for a while. So the next map
 * names the missing one, and its files return when it does.
 */
import { type Dispatch, parsedJson, TriadError } from "@triad/protocol";
import type { Layer } from "./map-layers.ts";
import { type Head, headsOf } from "./workspace-head.ts";
import { contentsOf, mapOf, merged, type StoredMap } from "./workspace-map.ts";

type ReadFile = (id: string) => Promise<Buffer>;

export interface LoadedMap extends Omit<StoredMap, "bases"> {
  /** Oldest first. Empty if the map has several origins, or lacks a part. */
  readonly layers: readonly Layer[];
}

/**
 * Merges the maps of all heads with the base layers that they build on. A head points to a latest
 * map, and steps that ran in parallel leave several.
 */
export async function loadWorkspace(heads: readonly Head[], read: ReadFile): Promise<LoadedMap> {
  const maps: (StoredMap & Layer)[] = [];
  const missing: string[] = [];
  // The set grows while it is iterated.
  const ids = new Set(heads.map((head) => head.map));
  for (const id of ids) {
    const map = await readMap(id, read);
    if (map === undefined) missing.push(id);
    else maps.push({ ...map, id });
    for (const earlier of [...(map?.bases ?? []), ...(map?.missing ?? [])]) ids.add(earlier);
  }
  const [top, ...bases] = maps;
  const isOneStack =
    missing.length === 0 && heads.length === 1 && top?.bases.length === bases.length;
  return { ...merged(maps), missing, layers: isOneStack ? [...bases, top] : [] };
}

async function readMap(id: string, read: ReadFile): Promise<StoredMap | undefined> {
  try {
    return mapOf(parsedJson((await read(id)).toString()));
  } catch (error) {
    if (error instanceof TriadError && error.code === "TRIAD_FILE_NOT_FOUND") return undefined;
    throw error;
  }
}

export interface WorkspaceListing {
  /** An empty file has an empty `id`. */
  readonly files: readonly { readonly path: string; readonly id: string; readonly bytes: number }[];
  readonly isComplete: boolean;
}

/** The files of the workspace that a conversation's facts name, for an export. */
export async function listWorkspace(
  facts: Dispatch["facts"],
  read: ReadFile,
): Promise<WorkspaceListing> {
  const map = await loadWorkspace(headsOf({ facts }), read);
  const files = [...contentsOf(map)].flatMap(([path, content]) =>
    content.kind === "file" ? { path, id: content.id, bytes: content.bytes } : [],
  );
  return { files, isComplete: map.missing.length === 0 };
}
