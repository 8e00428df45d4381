/**
 * Stores a workspace's large map of files as layers, so that a change costs about its own size. The
 * newest layer names the others. It absorbs each layer that is not much larger than itself, so
 * there are never many. Pure.
 */

import { limits } from "@triad/protocol";
import { merged, type WorkspaceMap } from "./workspace-map.ts";

export interface Layer extends WorkspaceMap {
  readonly id: string;
}

/** Each layer has at least so many times the entries of the next. */
const GROWTH = 3;
/** A smaller layer is not worth a request of its own. */
const ENTRIES_MIN = 8;
const REMOVED_KEPT = limits.WORKSPACE_FILES_MAX;

/**
 * Returns the layer to store, and those that stay below it.
 * @param layers those of `before`, oldest first. With none, the whole map is stored
 */
export function planLayer(
  layers: readonly Layer[],
  before: WorkspaceMap,
  after: WorkspaceMap,
): { top: WorkspaceMap; bases: readonly Layer[] } {
  let top: WorkspaceMap = {
    entries: subtract(after.entries, before.entries),
    taken: subtract(after.taken, before.taken),
  };
  for (const [i, layer] of [...layers.entries()].reverse()) {
    if (layer.entries.size >= Math.max(ENTRIES_MIN, GROWTH * top.entries.size))
      return { top, bases: layers.slice(0, i + 1) };
    top = merged([layer, top]);
  }
  return { top: forgetOldRemovals(after), bases: [] };
}

function subtract<T>(
  after: ReadonlyMap<string, T>,
  before: ReadonlyMap<string, T>,
): ReadonlyMap<string, T> {
  return new Map([...after].filter(([key, value]) => before.get(key) !== value));
}

/**
 * Drops the oldest marks of removed files. Only a whole map can do this: above another layer, the
 * files would reappear.
 */
function forgetOldRemovals(map: WorkspaceMap): WorkspaceMap {
  const entries = new Map(map.entries);
  const removed = [...entries]
    .filter(([, { content }]) => content.kind === "removed")
    .sort(([, a], [, b]) => b.version - a.version);
  for (const [path] of removed.slice(REMOVED_KEPT)) entries.delete(path);
  return { entries, taken: map.taken };
}
