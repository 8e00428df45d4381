/**
 * Generates the reference of the settings that have a flag, an environment variable and a name in
 * the configuration file.
 */

import { buildProgram } from "../../packages/cli/src/program.ts";
import type { Setting } from "../../packages/cli/src/settings/configuration.ts";
import * as settings from "../../packages/cli/src/settings/settings.ts";
import { code, table } from "./markdown.ts";

export function settingsReference(): string {
  const rows = (Object.values(settings) as readonly unknown[])
    .filter(isSetting)
    .filter(({ flag }) => flag.startsWith("--"))
    .map(({ flag, env, key }): readonly string[] => [
      code(flag),
      code(env),
      code(key),
      saidOf(flag),
    ])
    .toSorted(([a = ""], [b = ""]) => (a < b ? -1 : 1));
  return table(["flag", "variable", "in `triad.config.ts`", ""], rows);
}

const isSetting = (value: unknown): value is Setting<unknown, unknown> =>
  typeof value === "object" && value !== null && "env" in value && "parse" in value;

/** The flag's description from `triad up`, else from the first command that has the flag. */
function saidOf(flag: string): string {
  const program = buildProgram(() => undefined);
  const commands = [...program.commands.filter((command) => command.name() === "up"), program];
  for (const command of commands) {
    const option = command.options.find(({ long }) => long === flag);
    if (option !== undefined) return option.description;
    commands.push(...command.commands);
  }
  return "";
}
