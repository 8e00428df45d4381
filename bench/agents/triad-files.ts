/** Finds the command and the team to measure: in this checkout, or in an installed package. */
import { cpSync, existsSync, mkdtempSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";

const PACKAGE = "node_modules/triad";

export interface TriadFiles {
  readonly main: string;
  readonly team: string;
}

/** Returns the absolute path of a project in which npm has installed Triad. */
export function checkProject(project: string): string {
  if (existsSync(join(project, PACKAGE, "lib"))) return resolve(project);
  throw new Error(`${project} has no ${PACKAGE}; install the package there with npm`);
}

export const readVersion = (project: string): string =>
  JSON.parse(readFileSync(join(project, PACKAGE, "package.json"), "utf8")).version;

/** @param scratch gets a copy of the team, which imports the project's packages */
export function prepareTriad(project: string | undefined, scratch: string): TriadFiles {
  if (project === undefined)
    return {
      main: resolve(import.meta.dirname, "../../packages/cli/src/main.ts"),
      team: join(import.meta.dirname, "team.ts"),
    };
  const folder = mkdtempSync(join(scratch, "team-"));
  for (const file of ["team.ts", "workload.ts"])
    cpSync(join(import.meta.dirname, file), join(folder, file));
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  symlinkSync(join(project, "node_modules"), join(folder, "node_modules"));
  return {
    main: join(project, PACKAGE, "lib/cli/dist/main.js"),
    team: join(folder, "team.ts"),
  };
}
