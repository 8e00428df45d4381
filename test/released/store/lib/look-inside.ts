/**
 * Inspects stored data with the code of the release that wrote it, to verify that it contains what
 * it should. Only for `make.ts`, because earlier releases don't have the same files.
 */
import { cpSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Any } from "./cluster.ts";

/** Record kinds that exist only for open work, and the texts that are stored separately. */
const KINDS = ["open", "partial", "effect", "journal", "chunk"] as const;
/** Answers of ensembles that are not decided yet. */
const PARTIALS = 2;

export interface Found {
  readonly lastIndex: number;
  readonly applied: number;
  readonly partials: number;
  /** A summary for people. */
  readonly words: string;
}

/** How far the log and the state of each coordinator reach. */
export async function lookInside(
  checkout: string,
  data: string,
  folder: string,
): Promise<readonly Found[]> {
  // Works on a copy, because even reading writes: lmdb keeps a table of its readers.
  cpSync(data, folder, { recursive: true });
  const source = join(checkout, "packages/coordinator/src");
  const load = (file: string): Promise<Any> => import(pathToFileURL(join(source, file)).href);
  const { readLog } = await load("offline.ts");
  const { StateStore } = await load("log/disk/state-store.ts");
  const found: Found[] = [];
  for (const id of ["c1", "c2", "c3"]) {
    const { firstIndex, lastIndex } = readLog(join(folder, id, "log"));
    const state = StateStore.open(join(folder, id, "state"), () => undefined);
    const applied: number = state.checkpoint.index;
    const counts = KINDS.map((kind) => `${kind} ${state.list(`${kind}/`).size}`).join(", ");
    const words = `${id}: log ${firstIndex} to ${lastIndex}, state at ${applied} (${counts}), ${JSON.stringify(state.get("config"))}`;
    found.push({ lastIndex, applied, partials: state.list("partial/").size, words });
    await state.close();
  }
  return found;
}

/**
 * Throws unless the data has all of these: at least two logs that reach further than their states,
 * a log that lacks entries of another coordinator's state, and an ensemble with some answers.
 */
export function assertTails(found: readonly Found[]): void {
  const tails = found.filter(({ lastIndex, applied }) => lastIndex > applied).length;
  const behind = Math.min(...found.map(({ lastIndex }) => lastIndex));
  const isBehind = found.some(({ applied }) => applied > behind);
  const isHalfAnswered = found.some(({ partials }) => partials >= PARTIALS);
  if (tails < 2 || !isBehind || !isHalfAnswered)
    throw new Error("the logs and states are not what is wanted; make it again");
}
