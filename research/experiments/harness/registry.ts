/**
 * Finds experiments by name. Each is a folder beside this one whose `experiment.ts` exports
 * `experiment`.
 */
import { existsSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import type { Experiment } from "./experiment.ts";

const FOLDER = join(import.meta.dirname, "..");

export function experimentNames(): readonly string[] {
  return readdirSync(FOLDER)
    .filter(
      (name) =>
        name !== basename(import.meta.dirname) && existsSync(join(FOLDER, name, "experiment.ts")),
    )
    .sort();
}

export async function experimentByName(name: string): Promise<Experiment> {
  const { experiment } = (await import(`../${name}/experiment.ts`)) as {
    readonly experiment?: Experiment;
  };
  if (experiment === undefined)
    throw new Error(`experiments/${name}/experiment.ts exports no experiment`);
  return experiment;
}
