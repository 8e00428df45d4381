/**
 * The interface of a shell that runs a command on a workspace's files. It is implemented by the
 * simulated shell, and for an author's sandbox.
 */
import type { CommandOutput } from "../authoring/workspace-types.ts";

export interface ShellFile {
  readonly path: string;
  /** Absent for a folder. */
  readonly sha256?: string;
  readonly isExecutable?: boolean;
  /** In bytes. Only the files of an order have it. */
  readonly size?: number;
}

export interface ShellRequest {
  readonly command: string;
  readonly files: readonly ShellFile[];
  /** The most new bytes, and the most paths, that the shell hands back. */
  readonly bytesMax: number;
  readonly filesMax: number;
}

export interface ShellEnd extends CommandOutput {
  /** All that exists after the command. Absent if the command was stopped. */
  readonly files?: readonly ShellFile[] | "too large";
  /** Why the shell has given the command up. It follows the word "because". */
  readonly refusal?: string;
  /** The contents that the order did not have, by their SHA-256. */
  readonly contents?: ReadonlyMap<string, Uint8Array>;
  /** Paths that are neither a file nor a folder. */
  readonly others?: readonly string[];
}

/** @param read gives the content that has this SHA-256 */
export type Shell = (
  order: ShellRequest,
  read: (sha256: string) => Promise<Uint8Array>,
  signal: AbortSignal,
) => Promise<ShellEnd>;

/** The folder of the simulated shell. Models write paths with it too. */
export const HOME = "/workspace";

/** Of each output stream. */
export const OUTPUT_LENGTH_MAX = 1_000_000;

export const outputOf = ({ stdout, stderr, exitCode }: CommandOutput): CommandOutput => ({
  stdout: shortened(stdout, OUTPUT_LENGTH_MAX),
  stderr: shortened(stderr, OUTPUT_LENGTH_MAX),
  exitCode,
});

/** The beginning and the end, because a command's last lines often have its error. */
export function shortened(text: string, lengthMax: number): string {
  if (text.length <= lengthMax) return text;
  const missing = `\n… [${text.length - lengthMax} characters are not shown] …\n`;
  return (text.slice(0, lengthMax * 0.75) + missing + text.slice(-lengthMax * 0.25)).toWellFormed();
}
