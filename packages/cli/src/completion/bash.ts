/**
 * Completion for bash ≥ 4. It avoids associative arrays and mapfile, so the bash 3.2 of macOS can
 * read it too. Needs no bash-completion package.
 */
import { type CommandNode, shellQuoted, type ValueKind, valueOptions } from "./command-tree.ts";

export function bashScript(nodes: readonly CommandNode[]): string {
  return `# bash completion for triad: eval "$(triad completion bash)"
_triad() {
  local cur=\${COMP_WORDS[COMP_CWORD]} option= path= word kind= words= i skip= arguments=0
  COMPREPLY=()
  for ((i = 1; i < COMP_CWORD; i++)); do
    word=\${COMP_WORDS[i]}
    # "=" is a word of its own in COMP_WORDS: --option = value
    if [[ $word == "=" ]]; then skip=1; continue; fi
    if [[ -n $skip ]]; then skip=; continue; fi
    case $word in
      ${valueOptions(nodes).join("|")})
        [[ \${COMP_WORDS[i + 1]} == "=" ]] || skip=1 ;;
      -*) ;;
      *)
        case "\${path:+$path }$word" in
          ${paths(nodes)}) path="\${path:+$path }$word" ;;
          *) arguments=$((arguments + 1)) ;;
        esac ;;
    esac
  done
  if [[ $cur == "=" ]]; then option=\${COMP_WORDS[COMP_CWORD - 1]} cur=
  elif [[ \${COMP_WORDS[COMP_CWORD - 1]} == "=" ]]; then option=\${COMP_WORDS[COMP_CWORD - 2]}
  elif [[ -n $skip ]]; then option=\${COMP_WORDS[COMP_CWORD - 1]}
  fi
  if [[ -n $option ]]; then
    case "$path:$option" in
${nodes.flatMap(optionCases).join("\n")}
      *) return ;;
    esac
  elif [[ $cur == -* ]]; then
    case $path in
${nodes.map((node) => `      ${shellQuoted(pathOf(node))}) words=${shellQuoted(optionWords(node).join(" "))} ;;`).join("\n")}
    esac
    kind=words
  else
    case "$path:$arguments" in
${nodes.flatMap(argumentCases).join("\n")}
      *) return ;;
    esac
  fi
  # Without "compopt -o filenames", which bash 3.2 lacks, a name with spaces is not quoted and a folder gets no slash.
  case $kind in
    words) COMPREPLY=($(compgen -W "$words" -- "$cur")) ;;
    file) local IFS=$'\\n'; compopt -o filenames 2>/dev/null; COMPREPLY=($(compgen -f -- "$cur")) ;;
    folder) local IFS=$'\\n'; compopt -o filenames 2>/dev/null; COMPREPLY=($(compgen -d -- "$cur")) ;;
  esac
}
complete -F _triad triad
`;
}

const pathOf = ({ path }: CommandNode): string => path.join(" ");

function paths(nodes: readonly CommandNode[]): string {
  return nodes
    .filter(({ path }) => path.length > 0)
    .map((node) => shellQuoted(pathOf(node)))
    .join("|");
}

function optionWords({ options }: CommandNode): string[] {
  return options.flatMap(({ long, short }) => (short === undefined ? [long] : [long, short]));
}

function optionCases(node: CommandNode): string[] {
  return node.options.flatMap(({ long, short, value }) => {
    if (value === undefined || value.kind === "text") return [];
    const flags = short === undefined ? [long] : [long, short];
    return [
      `      ${flags.map((flag) => shellQuoted(`${pathOf(node)}:${flag}`)).join("|")}) ${assignment(value)} ;;`,
    ];
  });
}

function argumentCases(node: CommandNode): string[] {
  if (node.subcommands.length > 0) {
    const words = node.subcommands.map(({ name }) => name);
    return [
      `      ${shellQuoted(`${pathOf(node)}:0`)}) ${assignment({ kind: "words", words })} ;;`,
    ];
  }
  return node.values.flatMap((value, place) =>
    value.kind === "text"
      ? []
      : [`      ${shellQuoted(`${pathOf(node)}:${place}`)}) ${assignment(value)} ;;`],
  );
}

function assignment(value: ValueKind): string {
  return value.kind === "words"
    ? `kind=words words=${shellQuoted(value.words.join(" "))}`
    : `kind=${value.kind}`;
}
