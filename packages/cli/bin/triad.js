#!/usr/bin/env node
/**
 * The `triad` command as npm links it. It starts the command line (src/main.ts in a checkout,
 * dist/main.js in an installed package) on a Node that can run it (find-node.js). Plain JavaScript,
 * because an old system Node must be able to read it.
 *
 * B1: the child gets this process's arguments, streams and signals. This process then exits as the
 * child did, with the same code or signal.
 */
import { spawn } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { constants } from "node:os";
import { dirname, join } from "node:path";
import { isatty } from "node:tty";
import { fileURLToPath, pathToFileURL } from "node:url";
import { findNode } from "./find-node.js";

const EXIT_FAILED = 1;

/**
 * Whether this process is in the terminal's foreground group, so that the terminal sends its key
 * signals to it and its child. Redirected streams don't matter.
 */
function hasTerminal() {
  try {
    const stat = readFileSync("/proc/self/stat", "utf8");
    // The fields after the name in brackets: state, parent, process group, session, terminal,
    // foreground process group of the terminal.
    const [, , group, , , foreground] = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    return group === foreground;
  } catch {
    return [0, 1, 2].some((stream) => isatty(stream)); // no /proc: macOS
  }
}

/** B1 */
function runOn(binary, entry) {
  const child = spawn(binary, [entry, ...process.argv.slice(2)], { stdio: "inherit" });
  const signals = ["SIGINT", "SIGTERM", "SIGHUP", "SIGQUIT", "SIGUSR2", "SIGWINCH"];
  // The terminal sends these signals to the child too. Forwarding a second SIGINT would cut its
  // clean shutdown short.
  const fromTerminal = new Set(["SIGINT", "SIGQUIT", "SIGWINCH"]);
  for (const signal of signals) {
    process.on(signal, () => {
      if (!(fromTerminal.has(signal) && hasTerminal())) child.kill(signal);
    });
  }
  child.once("error", (error) => {
    process.stderr.write(
      `triad: the Node for this command does not start (${binary}): ${error.message}\n`,
    );
    process.exit(EXIT_FAILED);
  });
  child.once("exit", (code, signal) => {
    if (signal === null) process.exit(code ?? EXIT_FAILED);
    for (const each of signals) process.removeAllListeners(each);
    process.kill(process.pid, signal);
    // The signal did not end this process: exit with the shell's code for it.
    setTimeout(() => process.exit(128 + (constants.signals[signal] ?? 0)), 1000);
  });
}

const here = dirname(fileURLToPath(import.meta.url));
const source = join(here, "..", "src", "main.ts");
const entry = existsSync(source) ? source : join(here, "..", "dist", "main.js");
const binary = await findNode().catch((error) => {
  process.stderr.write(`triad: ${error.message}\n`);
  process.exit(EXIT_FAILED);
});
if (binary === process.execPath && process.versions.bun !== undefined) {
  process.stderr.write(
    "triad: this command needs Node, not Bun's runtime; install Node, and leave out --bun\n",
  );
  process.exit(EXIT_FAILED);
}
if (binary === process.execPath) await import(pathToFileURL(entry).href);
else runOn(binary, entry);
