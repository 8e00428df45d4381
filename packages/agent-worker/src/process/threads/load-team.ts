/**
 * Loads a team file. Errors describe the problem in one line. The file is the operator's own code
 * and runs only in step threads.
 */
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { TriadError } from "@triad/protocol";
import { isTeam, type TeamDefinition } from "../../authoring/define.ts";
import { loadProblem } from "./load-problem.ts";

/**
 * @param isKept the code was saved, so the file itself may be gone
 * @throws TriadError TRIAD_TEAM_NOT_FOUND, TRIAD_TEAM_INVALID, TRIAD_TEMPLATE_INVALID
 */
export async function loadTeam(teamUrl: string, isKept = false): Promise<TeamDefinition> {
  const path = fileURLToPath(teamUrl);
  if (!isKept && !existsSync(path))
    throw new TriadError("TRIAD_TEAM_NOT_FOUND", `there is no team file at ${path}`);
  let module: Record<string, unknown>;
  try {
    module = (await import(teamUrl)) as Record<string, unknown>;
  } catch (cause) {
    if (isKept && isTriadError(cause) && hasOlderDefaults(cause))
      throw new TriadError(cause.code, describeOlderSavedCode(path), cause.details, { cause });
    if (isTriadError(cause))
      throw new TriadError(cause.code, `${path}: ${cause.message}`, cause.details, { cause });
    throw new TriadError(
      "TRIAD_TEAM_INVALID",
      `the team file ${path} cannot be loaded: ${loadProblem(cause)}`,
      undefined,
      { cause },
    );
  }
  const team = findTeam(module);
  if (team !== undefined) return team;
  throw new TriadError(
    "TRIAD_TEAM_INVALID",
    `the team file ${path} must \`export default defineTeam({…})\``,
  );
}

const hasOlderDefaults = ({ details }: TriadError): boolean =>
  Object(details).problems?.some((problem: string) => problem.startsWith("defaults:")) === true;

/** `defineTeam` advises to delete the line, but the file may have lost it long ago. */
const describeOlderSavedCode = (path: string): string =>
  `this version runs a saved copy of ${path}, whose older \`defaults\` is no longer supported. Put the code that should run into the team file, without a \`defaults\` line, and check what changes under "Older defaults" (docs/production/upgrading.md). Then run \`triad up\`, or \`triad deploy\` if the cluster is running`;

/** In a file that was compiled to CommonJS, the exports are fields of the default export. */
export function findTeam(module: Readonly<Record<string, unknown>>): TeamDefinition | undefined {
  const exported = module["default"] ?? module["team"];
  return [exported, Object(exported).default].find(isTeam);
}

/** Checks name and code instead of the class: a team may use its own copy of this package. */
function isTriadError(error: unknown): error is TriadError {
  return error instanceof Error && error.name === "TriadError" && "code" in error;
}
