/** Formats a log line for a terminal: who, what, and where in the team's own source. */
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { visibleText } from "@triad/protocol";

const FRAME = /^\s*at (?:(.+) \()?(file:\/\/.+?|\/.+?):(\d+):\d+\)?$/;

export function readableLine(line: string, folder: string): string {
  const {
    msg = "",
    agent,
    stack,
  } = JSON.parse(line) as {
    readonly msg?: string;
    readonly agent?: string;
    readonly stack?: string;
  };
  const location = findOwnFrame(stack, folder);
  return `${visibleText(`${agent ?? "team"}: ${msg}${location === undefined ? "" : `\n  ${location}`}`)}\n`;
}

/** The first stack frame outside of packages. */
function findOwnFrame(stack: string | undefined, folder: string): string | undefined {
  for (const line of stack?.split("\n") ?? []) {
    const [, name, file, at] = FRAME.exec(line) ?? [];
    if (file === undefined || file.includes("/node_modules/")) continue;
    const path = relative(folder, file.startsWith("file:") ? fileURLToPath(file) : file);
    return `at ${path}:${at}${name === undefined ? "" : ` (${name})`}`;
  }
  return undefined;
}
