/**
 * Finds the tables that the agents use: in `TRIAD_DATA_DIR`, else in the shared data folder beside
 * the project, else those of an invented town. Each thread loads them once, when an agent first
 * needs them.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { UsageError } from "../../../shared/usage-error.ts";
import { buildTables, type RawTables, type Tables } from "./tables.ts";
import { townTables } from "./town/tables.ts";

/**
 * The data that a run uses, for its summary. `note` says why it differs from what was requested.
 */
export type DataSource =
  | { readonly kind: "multiwoz21"; readonly folder: string }
  | { readonly kind: "simulated"; readonly note?: string };

/**
 * Forces one source: `simulated` or `multiwoz`. The runner also sets it for workers, because they
 * must use the same tables.
 */
export const DATA_VARIABLE = "TRIAD_CONCIERGE_DATA";

export class DataMissingError extends UsageError {
  override readonly name = "DataMissingError";
}

const projectRoot: string = join(import.meta.dirname, "..", "..", "..", "..");

function folderIn(dataDir: string): string | undefined {
  return [join(dataDir, "multiwoz21"), dataDir].find((folder) =>
    existsSync(join(folder, "db", "hotel_db.json")),
  );
}

function recordedOrSimulated(explicit: string | undefined): DataSource {
  if (explicit !== undefined && explicit !== "") {
    const folder = folderIn(explicit);
    return folder
      ? { kind: "multiwoz21", folder }
      : { kind: "simulated", note: "TRIAD_DATA_DIR does not contain multiwoz21" };
  }
  const folder = folderIn(join(projectRoot, "..", "shared", "data"));
  return folder ? { kind: "multiwoz21", folder } : { kind: "simulated" };
}

/** If `TRIAD_DATA_DIR` is set, no other recordings are used: a silent fallback would mislead. */
export function findDataSource(
  env: Readonly<Record<string, string | undefined>> = process.env,
): DataSource {
  const forced = env[DATA_VARIABLE] ?? "";
  if (forced === "simulated") return { kind: "simulated" };
  if (forced !== "" && forced !== "multiwoz")
    throw new DataMissingError(`${DATA_VARIABLE} must be simulated or multiwoz, not "${forced}"`);
  const found = recordedOrSimulated(env["TRIAD_DATA_DIR"]);
  if (forced === "multiwoz" && found.kind === "simulated")
    throw new DataMissingError(
      found.note ??
        "multiwoz21 was not found: TRIAD_DATA_DIR is not set, and ../shared/data beside the project does not contain it",
    );
  return found;
}

function readTables(folder: string): RawTables {
  const table = (name: string): unknown =>
    JSON.parse(readFileSync(join(folder, "db", `${name}_db.json`), "utf8"));
  return {
    hotel: table("hotel"),
    restaurant: table("restaurant"),
    attraction: table("attraction"),
    train: table("train"),
    hospital: table("hospital"),
    police: table("police"),
    taxi: table("taxi"),
  };
}

const loaded = new Map<string, Tables>();

/** The tables of a source, parsed once per thread. */
export function loadTables(source: DataSource = findDataSource()): Tables {
  const key = source.kind === "simulated" ? "" : source.folder;
  let tables = loaded.get(key);
  if (!tables) {
    tables = buildTables(source.kind === "simulated" ? townTables() : readTables(source.folder));
    loaded.set(key, tables);
  }
  return tables;
}
