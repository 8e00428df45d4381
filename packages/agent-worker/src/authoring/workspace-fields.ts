/** Checks an agent's `workspace`, and reads its skills. */
import { dirname, isAbsolute, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { messageOf } from "@triad/protocol";
import { z } from "zod";
import { type AgentSkills, readSkills } from "./agent-skills.ts";
import type { Turn } from "./turn.ts";
import type { Sandbox } from "./workspace-types.ts";

export interface WorkspaceConfig {
  /**
   * `true`: the simulated shell of the package `just-bash`. Or a real sandbox, or a function that
   * returns one for each command. Default: no shell.
   */
  readonly commands?: boolean | Sandbox | ((turn: Turn) => Sandbox | Promise<Sandbox>);
  /**
   * A folder of Agent Skills, each a folder with a `SKILL.md`. A relative path starts at the file
   * that calls `defineTeam`. A script that begins with `#!` is executable. Hidden files and
   * `node_modules` are left out. Default: none.
   */
  readonly skills?: string | URL;
}

export interface WorkspaceDefinition {
  readonly commands?: Exclude<WorkspaceConfig["commands"], false>;
  readonly skills?: AgentSkills | undefined;
}

const isSandbox = (value: unknown): boolean =>
  ["executeCommand", "readFile", "writeFiles"].every(
    (name) => typeof Reflect.get(Object(value), name) === "function",
  );

export const workspaceSchema: z.ZodType<WorkspaceConfig> = z.strictObject(
  {
    commands: z.exactOptional(
      z.custom<NonNullable<WorkspaceConfig["commands"]>>(
        (value) => typeof value === "boolean" || typeof value === "function" || isSandbox(value),
        "must be true, a sandbox with `executeCommand`, `readFile` and `writeFiles`, or a function that returns one",
      ),
    ),
    skills: z.exactOptional(
      z.union([z.string().min(1), z.instanceof(URL)], "must be the path of a folder"),
    ),
  },
  {
    error: ({ code }) =>
      code === "invalid_type"
        ? "must be an object, such as `{}` or `{ commands: true }`"
        : undefined,
  },
);

const pathOf = (location: string | URL): string =>
  location instanceof URL || location.startsWith("file:") ? fileURLToPath(location) : location;

/**
 * @param caller the file that has called `defineTeam`. Code without a file starts at the working
 *   directory
 * @param problems gets the agent's mistakes
 */
export function workspaceOf(
  { name, instructions }: { readonly name: string; readonly instructions?: unknown },
  { commands = false, skills }: WorkspaceConfig,
  caller: string,
  problems: string[],
): WorkspaceDefinition {
  const shell = commands === false ? {} : { commands };
  if (skills === undefined) return shell;
  try {
    if (instructions === undefined) throw new Error("they need `instructions`, which list them");
    const start = isAbsolute(pathOf(caller)) ? dirname(pathOf(caller)) : ".";
    return { ...shell, skills: readSkills(resolve(start, pathOf(skills))) };
  } catch (error) {
    problems.push(`agent "${name}", workspace, skills: ${messageOf(error)}`);
    return shell;
  }
}
