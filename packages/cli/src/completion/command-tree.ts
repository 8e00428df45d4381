/**
 * Describes the command line for shell completion: every command with its subcommands, options and
 * arguments, read from commander's tree.
 */
import type { Argument, Command, Option } from "commander";

/** What a value may be. `text`: anything, so there is nothing to complete. */
export type ValueKind =
  | { readonly kind: "text" | "file" | "folder" }
  | { readonly kind: "words"; readonly words: readonly string[] };

export interface OptionNode {
  readonly long: string;
  readonly short?: string;
  readonly description: string;
  /** Absent: the option takes no value. */
  readonly value?: ValueKind;
}

export interface CommandNode {
  /** The words that name the command; empty for `triad` itself. */
  readonly path: readonly string[];
  readonly subcommands: readonly { readonly name: string; readonly description: string }[];
  readonly options: readonly OptionNode[];
  /** The kinds of its arguments, in order. The last one also applies to all further arguments. */
  readonly values: readonly ValueKind[];
}

/** Every command that the help shows, each after its parent. */
export function commandTree(command: Command, path: readonly string[] = []): CommandNode[] {
  const help = command.createHelp();
  const visible = help.visibleCommands(command);
  const node: CommandNode = {
    path,
    subcommands: visible.map((one) => ({
      name: one.name(),
      description: one.summary() || one.description(),
    })),
    options: help.visibleOptions(command).flatMap(optionNode),
    values: command.registeredArguments.map(argumentKind),
  };
  // Commander's implicit `help` is visible but not a command of its own.
  return [
    node,
    ...visible
      .filter((one) => command.commands.includes(one))
      .flatMap((one) => commandTree(one, [...path, one.name()])),
  ];
}

function optionNode(option: Option): OptionNode[] {
  if (option.long === undefined) return [];
  const takesValue = option.required || option.optional;
  return [
    {
      long: option.long,
      ...(option.short === undefined ? {} : { short: option.short }),
      description: option.description,
      ...(takesValue
        ? {
            value: kindOf(
              /<([^>]*)>|\[([^\]]*)\]/.exec(option.flags)?.[1] ?? "",
              option.argChoices,
            ),
          }
        : {}),
    },
  ];
}

function argumentKind(argument: Argument): ValueKind {
  return kindOf(argument.name(), argument.argChoices);
}

/** Derives the kind from the placeholder's name: `<file>`, `<dir>`. */
function kindOf(name: string, choices: readonly string[] | undefined): ValueKind {
  if (choices !== undefined) return { kind: "words", words: choices };
  if (name === "file") return { kind: "file" };
  if (name === "dir" || name === "folder") return { kind: "folder" };
  return { kind: "text" };
}

/**
 * Options of any command that take a value. The shell skips the word after them when it looks for
 * the command.
 */
export function valueOptions(nodes: readonly CommandNode[]): string[] {
  const flags = nodes.flatMap(({ options }) =>
    options
      .filter(({ value }) => value !== undefined)
      .flatMap(({ long, short }) => (short === undefined ? [long] : [long, short])),
  );
  return [...new Set(flags)].sort();
}

/** Quotes a text as one word for bash and zsh. */
export const shellQuoted = (text: string): string => `'${text.replaceAll("'", `'\\''`)}'`;
