/**
 * Runs `triad bench` and `triad experiment`. They are scripts of the checkout and not part of an
 * installed package. Each runs in its own process, with our streams and every argument after its
 * name.
 */
import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { TriadError } from "@triad/protocol/words";
import { checkoutRoot } from "../files/checkout.ts";
import { EXIT } from "../terminal/exit-code.ts";

const SCRIPTS = { bench: "bench/main.ts", experiment: "research/experiments/main.ts" } as const;
export type CheckoutScript = keyof typeof SCRIPTS;

/** `args`: the script's name and its arguments, as typed. */
export function runCheckoutScript(which: CheckoutScript, args: readonly string[]): Promise<number> {
  const root = checkoutRoot();
  if (root === undefined) {
    throw new TriadError(
      "TRIAD_NOT_AVAILABLE",
      `\`triad ${which}\` needs a checkout of Triad, and this is an installed package: clone the repository and run scripts/triad ${which}`,
    );
  }
  const file = join(root, SCRIPTS[which]);
  if (!existsSync(file))
    throw new TriadError("TRIAD_NOT_AVAILABLE", `this checkout has no ${SCRIPTS[which]}`);
  return runScript(file, args);
}

/**
 * Returns the script's exit code. The terminal sends SIGINT to both processes; this one waits until
 * the script has cleaned up.
 */
function runScript(file: string, args: readonly string[]): Promise<number> {
  const child = spawn(process.execPath, [file, ...args], { stdio: "inherit" });
  const fromTerminal = (): void => undefined;
  const pass = (signal: NodeJS.Signals): void => {
    child.kill(signal);
  };
  process.on("SIGINT", fromTerminal).on("SIGTERM", pass);
  return new Promise<number>((resolve, reject) => {
    child.once("error", reject);
    child.once("exit", (code) => resolve(code ?? EXIT.failed));
  }).finally(() => process.off("SIGINT", fromTerminal).off("SIGTERM", pass));
}
