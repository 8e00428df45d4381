/**
 * Reads the command line of a checkout: every command that does something, with its arguments and
 * flags, by its full name.
 */
import { type Any, load } from "./load.ts";

export interface Argument {
  readonly name: string;
  readonly required: boolean;
  readonly variadic: boolean;
  readonly choices?: readonly string[];
}

export interface Flag {
  readonly short?: string;
  /** Whether a value follows the flag. */
  readonly value: "none" | "optional" | "required";
  /** Whether the command requires the flag. */
  readonly mandatory: boolean;
  /** Whether the flag may be repeated. */
  readonly repeatable: boolean;
  readonly choices?: readonly string[];
}

export interface Command {
  readonly aliases: readonly string[];
  /** The subcommand that runs if none is named. */
  readonly default?: string;
  readonly arguments: readonly Argument[];
  readonly flags: Readonly<Record<string, Flag>>;
}

export async function readCommands(checkout: string): Promise<Readonly<Record<string, Command>>> {
  const { buildProgram } = await load(checkout, "packages/cli/src/program.ts");
  return Object.fromEntries(
    commandsOf(
      buildProgram(() => undefined),
      "",
    ),
  );
}

function commandsOf(command: Any, before: string): readonly (readonly [string, Command])[] {
  const words = `${before}${command.name()}`;
  const byDefault = command._defaultCommandName;
  const own: Command = {
    aliases: command.aliases(),
    ...(byDefault ? { default: byDefault } : {}),
    arguments: command.registeredArguments.map((one: Any) => ({
      name: one.name(),
      required: one.required,
      variadic: one.variadic,
      ...choicesOf(one),
    })),
    flags: Object.fromEntries(
      command.options.map((one: Any) => [one.long ?? one.short, flagOf(one)]),
    ),
  };
  const isComing = command.summary().endsWith("(not available yet)");
  return [
    ...(isComing ? [] : [[words, own] as const]),
    ...command.commands.flatMap((one: Any) => commandsOf(one, `${words} `)),
  ];
}

function flagOf(option: Any): Flag {
  return {
    ...(option.long && option.short ? { short: option.short } : {}),
    value: option.required ? "required" : option.optional ? "optional" : "none",
    mandatory: option.mandatory,
    repeatable: option.variadic || (option.parseArg !== undefined && !option.argChoices),
    ...choicesOf(option),
  };
}

const choicesOf = ({ argChoices }: Any): { readonly choices?: readonly string[] } =>
  argChoices ? { choices: argChoices } : {};
