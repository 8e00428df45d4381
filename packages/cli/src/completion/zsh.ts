/**
 * Completion for zsh, with descriptions. Use it as a file `_triad` on $fpath, or with
 * `source <(triad completion zsh)`.
 */
import {
  type CommandNode,
  type OptionNode,
  shellQuoted,
  type ValueKind,
  valueOptions,
} from "./command-tree.ts";

export function zshScript(nodes: readonly CommandNode[]): string {
  return `#compdef triad
# zsh completion for triad: source <(triad completion zsh), after compinit
_triad() {
  local command= word= option= skip= i
  local -i arguments=0
  local -a found
  for ((i = 2; i < CURRENT; i++)); do
    word=\${words[i]}
    if [[ -n $skip ]]; then skip=; continue; fi
    case $word in
      (${valueOptions(nodes).join("|")}) skip=$word ;;
      (-*) ;;
      (*)
        case "\${command:+$command }$word" in
          (${nodes
            .filter(({ path }) => path.length > 0)
            .map((node) => shellQuoted(node.path.join(" ")))
            .join("|")}) command="\${command:+$command }$word" ;;
          (*) (( arguments += 1 )) ;;
        esac ;;
    esac
  done
  option=$skip
  if [[ -z $option && $PREFIX == --*=* ]]; then
    option=\${PREFIX%%=*}
    compset -P 1 '*='
  fi
  if [[ -n $option ]]; then
    case "$command:$option" in
${nodes.flatMap(optionCases).join("\n")}
    esac
    return
  fi
  if [[ $PREFIX == -* ]]; then
    case $command in
${nodes.map((node) => `      (${shellQuoted(node.path.join(" "))}) found=(${node.options.flatMap(described).join(" ")}) ;;`).join("\n")}
    esac
    _describe -o -t options option found
    return
  fi
  case "$command:$arguments" in
${nodes.flatMap(argumentCases).join("\n")}
  esac
}
if [[ $funcstack[1] == _triad ]]; then _triad "$@"; else compdef _triad triad; fi
`;
}

/** \`name:description\`. A colon in the name must be escaped. */
const entry = (name: string, description: string): string =>
  shellQuoted(`${name.replaceAll(":", "\\:")}:${description}`);

function described({ long, short, description }: OptionNode): string[] {
  return [entry(long, description), ...(short === undefined ? [] : [entry(short, description)])];
}

function optionCases(node: CommandNode): string[] {
  return node.options.flatMap(({ long, short, value }) => {
    if (value === undefined) return [];
    const flags = short === undefined ? [long] : [long, short];
    return [
      `      (${flags.map((flag) => shellQuoted(`${node.path.join(" ")}:${flag}`)).join("|")}) ${offer(value)} ;;`,
    ];
  });
}

function argumentCases(node: CommandNode): string[] {
  const path = node.path.join(" ");
  if (node.subcommands.length > 0) {
    const found = node.subcommands
      .map(({ name, description }) => entry(name, description))
      .join(" ");
    return [
      `    (${shellQuoted(`${path}:0`)}) found=(${found}); _describe -t commands command found ;;`,
    ];
  }
  return node.values.map(
    (value, position) => `    (${shellQuoted(`${path}:${position}`)}) ${offer(value)} ;;`,
  );
}

function offer(value: ValueKind): string {
  switch (value.kind) {
    case "words":
      return `compadd -- ${value.words.map(shellQuoted).join(" ")}`;
    case "file":
      return "_files";
    case "folder":
      return "_files -/";
    case "text":
      return "_message value";
  }
}
