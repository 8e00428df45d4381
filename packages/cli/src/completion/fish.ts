/** Completion for fish, with descriptions. */
import { type CommandNode, type OptionNode, type ValueKind, valueOptions } from "./command-tree.ts";

export function fishScript(nodes: readonly CommandNode[]): string {
  return `# fish completion for triad: triad completion fish | source
function __triad_at --description 'whether the command that is typed is this one, with so many arguments'
    set -l path
    set -l count 0
    set -l skip no
    for word in (commandline -opc)[2..]
        if test $skip = yes
            set skip no
            continue
        end
        switch $word
            case ${valueOptions(nodes).map(quoted).join(" ")}
                set skip yes
            case '-*'
            case '*'
                switch (string join ' ' $path $word)
                    case ${nodes
                      .filter(({ path }) => path.length > 0)
                      .map((node) => quoted(node.path.join(" ")))
                      .join(" ")}
                        set path $path $word
                    case '*'
                        set count (math $count + 1)
                end
        end
    end
    test "$path" = "$argv[1]"; or return 1
    test (count $argv) -lt 2; or test $count -eq $argv[2]
end
complete -c triad -f
${nodes.flatMap(linesOf).join("\n")}
`;
}

/** In fish's single quotes only a quote and a backslash are special. */
const quoted = (text: string): string =>
  `'${text.replaceAll("\\", "\\\\").replaceAll("'", "\\'")}'`;

function linesOf(node: CommandNode): string[] {
  const path = quoted(node.path.join(" "));
  const at = (position?: number): string =>
    quoted(`__triad_at ${path}${position === undefined ? "" : ` ${position}`}`);
  const start = (position?: number): string => `complete -c triad -n ${at(position)}`;
  return [
    ...node.subcommands.map(
      ({ name, description }) => `${start(0)} -a ${quoted(name)} -d ${quoted(description)}`,
    ),
    ...node.options.map((option) => `${start()}${flags(option)} -d ${quoted(option.description)}`),
    ...(node.subcommands.length > 0
      ? []
      : node.values.flatMap((value, position) =>
          value.kind === "text" ? [] : [`${start(position)}${offer(value)}`],
        )),
  ];
}

function flags({ long, short, value }: OptionNode): string {
  const names = ` -l ${long.replace(/^--/, "")}${short === undefined ? "" : ` -s ${short.replace(/^-/, "")}`}`;
  // -r: a value follows; -x: a value follows that is not a file.
  return value === undefined
    ? names
    : `${names} ${value.kind === "file" ? "-r" : "-x"}${offer(value)}`;
}

function offer(value: ValueKind): string {
  switch (value.kind) {
    case "words":
      return ` -a ${quoted(value.words.join(" "))}`;
    case "file":
      return " -F";
    case "folder":
      return " -a '(__fish_complete_directories)'";
    case "text":
      return "";
  }
}
