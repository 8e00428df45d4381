/**
 * Loads a team file as a worker's threads do, then exits. `up` runs this in a separate process
 * before it starts anything. A team file outside of any checkout can still import `triad` and
 * `@triad/*`.
 */

import { existsSync, fstatSync } from "node:fs";
import { registerHooks } from "node:module";
import { Socket } from "node:net";
import { resolve } from "node:path";
import { finished } from "node:stream/promises";
import { pathToFileURL } from "node:url";
import type { TeamDefinition } from "@triad/agent-worker";
import { isErrorCode, messageOf, TriadError, withoutLogins } from "@triad/protocol/words";
import { EXIT } from "../../terminal/exit-code.ts";
import { note } from "../../terminal/output.ts";

/** Prefix of the lines that `up` shows without stopping, because the rest of the team may work. */
export const TEAM_WARNING = "warning: ";

export async function runCheckTeam(
  teamPath: string,
  { workerVariables }: { readonly workerVariables?: string } = {},
): Promise<number> {
  const inherited = new Set(Object.keys(process.env));
  const file = resolve(teamPath);
  if (!existsSync(file))
    throw new TriadError("TRIAD_TEAM_NOT_FOUND", `there is no team file ${file}`);
  resolveTriadFromHere();
  const [
    { manifestOf, digestOf },
    { CodeKeeper, findTeam, packageWarnings, teamWarnings, versionOf },
  ] = await Promise.all([import("@triad/agent-worker"), import("@triad/agent-worker/team-file")]);
  // Records the source of the team's files while they are imported.
  const keeper = new CodeKeeper(undefined);
  let team: TeamDefinition | undefined;
  try {
    team = findTeam(await import(pathToFileURL(file).href));
  } catch (cause) {
    throw await createLoadError(file, cause);
  }
  if (team === undefined)
    throw new TriadError("TRIAD_TEAM_INVALID", `${file} must \`export default defineTeam({…})\``);
  const code = keeper.stop();
  let digest: string;
  try {
    digest = digestOf(manifestOf(team));
  } catch (cause) {
    throw await createLoadError(file, cause);
  }
  await sendToParent(
    JSON.stringify({ version: versionOf(digest, code, pathToFileURL(file).href), code }),
  );
  for (const warning of [...teamWarnings(team), ...packageWarnings(team, pathToFileURL(file).href)])
    note(TEAM_WARNING + warning);
  const env =
    workerVariables === undefined
      ? process.env
      : describeWorkerEnvironment(workerVariables.split(","), inherited);
  await warnOfModels(team, pathToFileURL(file).href, env);
  return EXIT.done;
}

/**
 * The variables that a worker has after it has loaded the team: its own, and those that the team's
 * code has set, for example with dotenv. Their values are placeholders.
 * @param inherited the variables that this process had before it loaded the team
 */
function describeWorkerEnvironment(
  workerNames: readonly string[],
  inherited: ReadonlySet<string>,
): NodeJS.ProcessEnv {
  const teamNames = Object.keys(process.env).filter((name) => !inherited.has(name));
  return Object.fromEntries([...workerNames, ...teamNames].map((name) => [name, "set"]));
}

/**
 * Sends the result to the parent process on its own file descriptor, apart from what the team
 * prints. Does nothing if the command was run by hand. Must be awaited, because the process exits
 * afterwards.
 */
async function sendToParent(text: string): Promise<void> {
  try {
    if (!fstatSync(RESULT_FD).isSocket() && !fstatSync(RESULT_FD).isFIFO()) return;
  } catch {
    return; // not open
  }
  const socket = new Socket({ fd: RESULT_FD, readable: false, writable: true }).end(text);
  await finished(socket, { readable: false });
}

const RESULT_FD = 3;

async function warnOfModels(
  { agents, scores = [] }: TeamDefinition,
  teamUrl: string,
  env: NodeJS.ProcessEnv,
): Promise<void> {
  const variants = new Map(agents.flatMap(({ changes }) => [...(changes ?? [])]));
  const modelUsers = [
    ...agents.map((agent) => ({ ...agent, name: `agent ${agent.name}` })),
    ...[...variants].map(([name, change]) => ({ ...change, name: `variant ${name}` })),
    // The team's model is named with its agents.
    ...scores
      .filter(({ model }) => agents.every((agent) => agent.model !== model))
      .map((score) => ({ ...score, name: `score ${score.name}` })),
  ];
  const embedding = agents[0]?.embedding?.model;
  if (embedding === undefined && modelUsers.every(({ model }) => model === undefined)) return;
  const { modelLacks } = await import("@triad/agent-worker/team-file");
  const missing =
    typeof embedding === "string" ? modelLacks(embedding, { teamUrl, env }) : undefined;
  if (missing !== undefined)
    note(`${TEAM_WARNING}the embedding model ${withoutLogins(String(embedding))} ${missing}`);
  for (const { name, model, modelObject, pickModel } of modelUsers) {
    // A model object made by the author brings its own provider and key, so there is nothing to
    // check.
    const problem =
      model === undefined || (modelObject ?? pickModel) !== undefined
        ? undefined
        : modelLacks(model, { teamUrl, env });
    if (problem !== undefined)
      note(`${TEAM_WARNING}${name} can't answer yet: ${withoutLogins(String(model))} ${problem}`);
  }
}

/**
 * Recognises our errors by name and code, not by class: a team may bring its own copy of the
 * package. Every other error is the team's fault.
 */
async function createLoadError(file: string, cause: unknown): Promise<TriadError> {
  const isTriadError = cause instanceof Error && cause.name === "TriadError";
  const code =
    isTriadError && "code" in cause && isErrorCode(cause.code) ? cause.code : "TRIAD_TEAM_INVALID";
  const why = isTriadError
    ? messageOf(cause)
    : (await import("@triad/agent-worker/team-file")).loadProblem(cause);
  return new TriadError(code, `${file} can't be loaded: ${why}`, undefined, { cause });
}

/** Resolves imports of Triad from this installation if the team's project can't resolve them. */
export function resolveTriadFromHere(): void {
  registerHooks({
    resolve(specifier, context, next) {
      try {
        return next(specifier, context);
      } catch (error) {
        if (!/^(?:@triad\/|triad(?:\/|$))/.test(specifier)) throw error;
        return next(specifier, { ...context, parentURL: import.meta.url });
      }
    },
  });
}
