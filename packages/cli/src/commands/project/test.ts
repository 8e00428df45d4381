/**
 * `triad test`: runs Node's test runner on the Node of this command, so that TypeScript tests run
 * even if the system's Node is too old for them.
 */
import { spawn } from "node:child_process";
import { globSync } from "node:fs";
import { TriadError } from "@triad/protocol/words";
import { EXIT } from "../../terminal/exit-code.ts";

const TESTS = "**/*.test.{ts,mts,cts,js,mjs,cjs}";
const LOADER = import.meta.url.replace(/commands\/project\/test(?=\.[jt]s$)/, "register-loader");

export async function runTest(named: readonly string[]): Promise<number> {
  const files =
    named.length > 0 ? named : globSync(TESTS, { exclude: ["**/node_modules/**"] }).sort();
  // Without files, Node would succeed although no test ran.
  if (files.length === 0)
    throw new TriadError(
      "TRIAD_USAGE",
      "there is no test in this folder: tests are files such as team.test.ts",
    );
  const child = spawn(process.execPath, ["--import", LOADER, "--test", ...files], {
    stdio: "inherit",
  });
  return new Promise((resolve, reject) => {
    child.once("error", reject);
    child.once("exit", (code) => resolve(code ?? EXIT.failed));
  });
}
