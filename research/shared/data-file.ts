/** Finds the public data sets, which are no part of the repository. */
import { join } from "node:path";

const FOLDER_DEFAULT = join(import.meta.dirname, "../../../shared/data");

export const dataFile = (name: string): string =>
  join(process.env["TRIAD_DATA_DIR"] || FOLDER_DEFAULT, name);
