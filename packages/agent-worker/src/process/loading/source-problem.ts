/** Describes why a user's file can't be loaded, with the file, the line and a remedy. */
import { existsSync } from "node:fs";
import { readSource } from "./file-kinds.ts";

export interface SourceProblem {
  readonly file: string;
  readonly line: number;
  readonly remedy: string;
}

const problems = new WeakMap<Error, SourceProblem>();

/** Returns the same error, because code that catches a failed import reads Node's `code`. */
export function attachProblem(error: Error, problem: SourceProblem): Error {
  problems.set(error, problem);
  return error;
}

export const getProblem = (error: Error): SourceProblem | undefined => problems.get(error);

export const countLines = (source: string, offset: number): number =>
  source.slice(0, offset).split("\n").length;

/** The line in which a file imports this module. 1 if the name is computed. */
export function findImportLine(file: string, specifier: string): number {
  const lines = existsSync(file) ? readSource(file).split("\n") : [];
  const quoted = [`"${specifier}"`, `'${specifier}'`];
  return lines.findIndex((line) => quoted.some((text) => line.includes(text))) + 1 || 1;
}
