/**
 * `triad completion SHELL`: prints a completion script for the shell, generated from the current
 * commands.
 */
import type { Command } from "commander";
import { bashScript } from "../completion/bash.ts";
import { type CommandNode, commandTree } from "../completion/command-tree.ts";
import { fishScript } from "../completion/fish.ts";
import { zshScript } from "../completion/zsh.ts";
import { EXIT } from "../terminal/exit-code.ts";
import { data } from "../terminal/output.ts";

const SCRIPTS: Readonly<Record<string, (nodes: readonly CommandNode[]) => string>> = {
  bash: bashScript,
  zsh: zshScript,
  fish: fishScript,
};

/** Commander has already checked that `shell` is one of the argument's choices. */
export function runCompletion(shell: string, program: Command): number {
  data(SCRIPTS[shell]?.(commandTree(program)) ?? "");
  return EXIT.done;
}
