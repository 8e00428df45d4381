/**
 * Explains why a user's file can't be loaded, with the place and advice. Node gives the place only
 * in the stack trace, and no advice. Used by the command line and the worker's threads.
 */
import { fileURLToPath } from "node:url";
import { findImportLine, getProblem, type SourceProblem } from "../loading/source-problem.ts";

const MESSAGE_LENGTH_MAX = 500;

/** Returns one line. */
export function loadProblem(cause: unknown): string {
  if (!(cause instanceof Error)) return `it threw ${oneLine(String(cause))}`;
  const { file, line, remedy } = getProblem(cause) ?? diagnose(cause);
  const where = file === undefined ? "" : ` (${file}:${line})`;
  return `${cause.name}: ${oneLine(cause.message)}${where}${remedy === undefined ? "" : `; ${remedy}`}`;
}

function diagnose(error: Error): Partial<SourceProblem> {
  if (/^request for .* is not in cache/.test(error.message))
    return { remedy: "this is a fault of Node, so update it to 22.24 or newer" };
  const location = findSourceLocation(error);
  if (location === undefined) return {};
  // Node gives this error no code, and its line is that of the compiled file.
  const [, specifier] = /requested module '(.+?)'/.exec(error.message) ?? [];
  if (specifier !== undefined) {
    const remedy = "correct the name, or mark it with `type` if it is a type";
    return { ...location, line: findImportLine(location.file, specifier), remedy };
  }
  const remedy =
    error instanceof SyntaxError
      ? "correct the syntax there"
      : "this code runs when the file is imported; if it needs variables, set them or use --env-file";
  return { ...location, remedy };
}

interface SourceLocation {
  readonly file: string;
  readonly line: number;
}

/**
 * For a syntax error, Node puts the file above the message. Otherwise the first stack frame in the
 * user's own files counts.
 */
function findSourceLocation({ stack = "" }: Error): SourceLocation | undefined {
  const [first = "", ...rest] = stack.split("\n");
  const above = /^(file:\/\/\S+|\/.+):(\d+)$/.exec(first);
  const frames = rest
    .filter((line) => !/[ (]node:/.test(line))
    .map((line) => /^\s+at .*?(file:\/\/\S+?|\/[^()]+?):(\d+):\d+\)?$/.exec(line));
  const found =
    above ?? frames.find((frame) => frame !== null && !frame[1]?.includes("/node_modules/"));
  const [, file, line] = found ?? [];
  return file === undefined || line === undefined
    ? undefined
    : { file: file.startsWith("file:") ? fileURLToPath(file) : file, line: Number(line) };
}

function oneLine(text: string): string {
  return text.replace(/\s*\n\s*/g, " ").slice(0, MESSAGE_LENGTH_MAX);
}
