/** Lists what the command line no longer accepts, or accepts differently. One line each. */
import type { Argument, Command, Flag } from "../read/command-line.ts";
import { compareNamed, lost } from "./records.ts";

type Commands = Readonly<Record<string, Command>>;

export function compareCommands(was: Commands, is: Commands): readonly string[] {
  return compareNamed(was, is, (name) => `${name}: the command is gone`, compareCommand);
}

function compareCommand(name: string, was: Command, is: Command): readonly string[] {
  const needed = Object.entries(is.flags).filter(
    ([flag, { mandatory }]) => mandatory && was.flags[flag]?.mandatory !== true,
  );
  const problems = [
    ...lost(was.aliases, is.aliases).map((alias) => `the name ${alias} is gone`),
    ...(was.default === undefined || was.default === is.default
      ? []
      : [`without a subcommand it does not run ${was.default}`]),
    ...was.arguments.flatMap((one, i) => compareArgument(one, is.arguments[i])),
    ...is.arguments
      .slice(was.arguments.length)
      .flatMap((one) => (one.required ? [`it needs <${one.name}>`] : [])),
    ...compareNamed(was.flags, is.flags, (flag) => `${flag} is gone`, compareFlag),
    ...needed.map(([flag]) => `it needs ${flag}`),
  ];
  return problems.map((problem) => `${name}: ${problem}`);
}

function compareArgument(was: Argument, is: Argument | undefined): readonly string[] {
  if (is === undefined) return [`the argument ${was.name} is gone`];
  return [
    ...(is.required && !was.required ? [`it needs <${is.name}>`] : []),
    ...(was.variadic && !is.variadic ? [`it takes only one ${is.name}`] : []),
    ...compareChoices(was.name, was.choices, is.choices),
  ];
}

function compareFlag(name: string, was: Flag, is: Flag): readonly string[] {
  return [
    ...(was.short === undefined || was.short === is.short ? [] : [`${was.short} is gone`]),
    ...(was.value !== "none" && is.value === "none" ? [`${name} takes no value`] : []),
    ...(was.value !== "required" && is.value === "required" ? [`${name} needs a value`] : []),
    ...(was.value === "none" && is.value === "optional"
      ? [`${name} takes the next word as its value`]
      : []),
    ...(was.repeatable && !is.repeatable ? [`${name} can't be repeated`] : []),
    ...compareChoices(name, was.choices, is.choices),
  ];
}

function compareChoices(
  name: string,
  was: readonly string[] | undefined,
  is: readonly string[] | undefined,
): readonly string[] {
  if (is === undefined) return [];
  return was === undefined
    ? [`${name} takes only ${is.join(", ")}`]
    : lost(was, is).map((choice) => `${name} does not take ${choice}`);
}
