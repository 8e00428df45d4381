/** Loads the conversations of a run: recordings if there are any, else simulated users. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { simulatedScript } from "../simulator/user.ts";
import type { Dialogue } from "../team/data/dialogue.ts";
import { type DataSource, findDataSource, loadTables } from "../team/data/source.ts";
import { DataFormatError } from "../team/data/tables.ts";
import { parseDialogues } from "./multiwoz.ts";
import { recordedScript, type Script } from "./script.ts";

export const SEED_DEFAULT = 1;
/** Number of simulated conversations if none is given. */
export const SIMULATED_DIALOGUES_DEFAULT = 300;

/** Folders that may contain the recordings. The first one with `*.jsonl` files is used. */
const DIALOGUE_FOLDERS: readonly string[] = ["dev", "test", "."];

function loadDialogues(source: Extract<DataSource, { kind: "multiwoz21" }>): readonly Dialogue[] {
  for (const name of DIALOGUE_FOLDERS) {
    const folder = join(source.folder, name);
    if (!existsSync(folder)) continue;
    const files = readdirSync(folder)
      .filter((file) => file.endsWith(".jsonl"))
      .sort();
    if (files.length > 0)
      return files.flatMap((file) =>
        parseDialogues(readFileSync(join(folder, file), "utf8"), `${name}/${file}`),
      );
  }
  throw new DataFormatError(`no *.jsonl in ${DIALOGUE_FOLDERS.join(", ")} of ${source.folder}`);
}

/**
 * The conversations of a source. `most` limits the number of recordings, and is the number of
 * simulated ones.
 */
export function loadScripts(
  source: DataSource = findDataSource(),
  {
    most,
    seed = SEED_DEFAULT,
  }: { readonly most?: number | undefined; readonly seed?: number | undefined } = {},
): readonly Script[] {
  if (source.kind === "multiwoz21") return loadDialogues(source).slice(0, most).map(recordedScript);
  const tables = loadTables(source);
  return Array.from({ length: most ?? SIMULATED_DIALOGUES_DEFAULT }, (_, index) =>
    simulatedScript(seed, index + 1, tables),
  );
}
