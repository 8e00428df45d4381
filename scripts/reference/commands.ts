/**
 * Generates the reference of all commands with their arguments and options, with the texts of
 * `--help`.
 */
import { buildProgram } from "../../packages/cli/src/program.ts";
import { code, table } from "./markdown.ts";

type Command = ReturnType<typeof buildProgram>;
type Option = Command["options"][number];

export function commandReference(): string {
  const program = buildProgram(() => undefined);
  return leavesOf(program, "").map(sectionOf).join("\n\n");
}

/** Options of every command that asks a running cluster. The page describes them once. */
const CLIENT_FLAGS: readonly string[] = ["--url", "--nats", "--cluster", "--data-dir", "--json"];

interface Leaf {
  readonly words: string;
  readonly command: Command;
}

function leavesOf(command: Command, before: string): readonly Leaf[] {
  const words = `${before}${command.name()}`;
  if (command.commands.length === 0) return [{ words, command }];
  const visible = command.createHelp().visibleCommands(command);
  return command.commands
    .filter((one) => visible.includes(one))
    .flatMap((one) => leavesOf(one, `${words} `));
}

function sectionOf({ words, command }: Leaf): string {
  const usage = command.registeredArguments.map((one) => {
    const name = one.variadic ? `${one.name()}...` : one.name();
    return one.required ? ` <${name}>` : ` [${name}]`;
  });
  const given = command.registeredArguments.map((one): readonly string[] => [
    code(one.name()),
    one.description,
  ]);
  const shown = command.options.filter(({ hidden }) => !hidden);
  const isClient = CLIENT_FLAGS.every((flag) => shown.some(({ long }) => long === flag));
  const own = shown.filter(({ long }) => !isClient || !CLIENT_FLAGS.includes(long ?? ""));
  const options = own.map((option): readonly string[] => [code(option.flags), saidOf(option)]);
  const rows = [
    ...given,
    ...options,
    ...(isClient ? [[CLIENT_FLAGS.map(code).join(", "), "see above"]] : []),
  ];
  return [
    `### \`${words}${usage.join("")}\``,
    `${sentence(command.description())}`,
    ...(rows.length === 0 ? [] : ["", table(["", ""], rows)]),
  ].join("\n");
}

function saidOf(option: Option): string {
  const choices =
    option.argChoices === undefined ? "" : `: ${option.argChoices.map(code).join(", ")}`;
  return `${option.description}${choices}`;
}

const sentence = (text: string): string => `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
