import { createRequire } from "node:module";
import type * as Migrations from "@triad/migrations";

/**
 * Loads the package that opens old data. It can't be imported asynchronously, because any entry
 * of a log may be the first that needs it.
 */
export const loadMigrations = (): typeof Migrations =>
  createRequire(import.meta.url)("@triad/migrations");
