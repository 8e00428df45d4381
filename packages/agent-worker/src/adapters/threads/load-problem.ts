/**
 * Explains why a user's file can't be loaded, with the place and advice. Node gives the place only
 * in the stack trace, and no advice. Used by the command line and the worker's threads.
 */
import { existsSync, readFileSync } from "node:fs";
import { findPackageJSON } from "node:module";
import { basename } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";

const MESSAGE_LENGTH_MAX = 500;
/** Endings that an import may have left out. */
const ENDINGS = [".ts", ".mts", ".js", ".mjs", "/index.ts", "/index.js"] as const;

/** Returns one line. */
export function loadProblem(cause: unknown): string {
  if (!(cause instanceof Error)) return `it threw ${oneLine(String(cause))}`;
  const place = placeOf(cause);
  const where = place === undefined ? "" : ` (${place.file}:${place.line})`;
  const advice = adviceOn(cause, place?.file);
  return `${cause.name}: ${oneLine(cause.message)}${where}${advice === undefined ? "" : `; ${advice}`}`;
}

interface Place {
  readonly file: string;
  readonly line: string;
}

/**
 * For a syntax error, Node puts the file above the message. Otherwise the first stack frame in the
 * user's own files counts.
 */
function placeOf({ stack = "" }: Error): Place | undefined {
  const [first = "", ...rest] = stack.split("\n");
  const above = /^(file:\/\/\S+|\/.+):(\d+)$/.exec(first);
  const frames = rest.map((line) => /^\s+at .*?(file:\/\/\S+?|\/[^()]+?):(\d+):\d+\)?$/.exec(line));
  const found =
    above ?? frames.find((frame) => frame !== null && !frame[1]?.includes("/node_modules/"));
  const [, file, line] = found ?? [];
  return file === undefined || line === undefined
    ? undefined
    : { file: file.startsWith("file:") ? fileURLToPath(file) : file, line };
}

function adviceOn(cause: Error, file: string | undefined): string | undefined {
  const code = "code" in cause ? cause.code : undefined;
  if (code === "ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX")
    return "Node only strips types, so it can't run enums, namespaces or parameter properties; `erasableSyntaxOnly` in tsconfig.json finds them";
  if (code === "ERR_MODULE_NOT_FOUND" && "url" in cause && typeof cause.url === "string")
    return otherEnding(fileURLToPath(cause.url));
  return cause instanceof SyntaxError && code === undefined && file !== undefined
    ? moduleKind(file)
    : undefined;
}

function otherEnding(missing: string): string | undefined {
  const stem = missing.replace(/\.(?:js|mjs)$/, "");
  const meant = ENDINGS.map((ending) => `${stem}${ending}`).find((path) => existsSync(path));
  return meant === undefined
    ? undefined
    : `the file is ${meant}; Node needs the exact name in an import, with its extension`;
}

/** Advice for projects whose files are CommonJS, as those of `npm init` are. */
function moduleKind(file: string): string | undefined {
  const manifest = /\.[jt]s$/.test(file) ? findPackageJSON(pathToFileURL(file)) : undefined;
  if (
    manifest === undefined ||
    (JSON.parse(readFileSync(manifest, "utf8")) as { type?: unknown }).type !== "commonjs"
  )
    return undefined;
  const other = basename(file).replace(/\.([jt]s)$/, ".m$1");
  return `to use \`import\` and \`export\`, rename the file to ${other}, or change "type" to "module" in ${manifest}`;
}

function oneLine(text: string): string {
  return text.replace(/\s*\n\s*/g, " ").slice(0, MESSAGE_LENGTH_MAX);
}
