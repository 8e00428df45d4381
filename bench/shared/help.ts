/** `--help` for a small benchmark. Its first comment says what it measures and how to call it. */
import { readFileSync } from "node:fs";

/** Prints the first comment of the file and exits, if the arguments ask for help. */
export function exitWithHelpIfAsked(file: string): void {
  if (!process.argv.slice(2).some((arg) => arg === "--help" || arg === "-h")) return;
  const [comment = ""] = readFileSync(file, "utf8").split("*/", 1);
  process.stdout.write(`${comment.replace(/^(?:\/\*\*| \*) ?/gm, "").trim()}\n`);
  process.exit(0);
}
