/**
 * Runs one command with just-bash, which gets no network. The command does what bash does, or it is
 * refused: then it fails, and none of its changes is kept.
 */
import { Bash, type BashOptions, type ExecResult } from "just-bash";
import { HOME, outputOf, type ShellEnd, type ShellRequest } from "../workspace/shell.ts";
import { showEscapes } from "./escaped-bytes.ts";
import { createScriptPlugin } from "./script-plugin.ts";
import { ShellFiles } from "./shell-files.ts";
import { createTools, findUnsupportedErrors } from "./shell-tools.ts";

const HIGH_LIMIT = 100_000_000;
/** The limits of the process end a command. Those of just-bash would end it at 100,000 rows. */
const LIMITS: NonNullable<BashOptions["executionLimits"]> = {
  maxCommandCount: 300_000,
  maxLoopIterations: HIGH_LIMIT,
  maxAwkIterations: HIGH_LIMIT,
  maxSedIterations: HIGH_LIMIT,
  maxJqIterations: HIGH_LIMIT,
  maxWorkUnits: HIGH_LIMIT,
  maxArrayElements: HIGH_LIMIT,
  maxStringLength: 256 * 2 ** 20,
  maxPythonTimeoutMs: 120_000,
  maxSqliteTimeoutMs: 120_000,
};

export async function runCommand(
  request: ShellRequest,
  read: (sha256: string) => Promise<Uint8Array>,
): Promise<ShellEnd> {
  let refusal: string | undefined;
  // Error lines that say that just-bash lacks a command or a feature.
  const unsupportedErrors: string[] = [];
  const refuse = (why: string): never => {
    refusal ??= why;
    throw new Error(why);
  };
  const inputs: Buffer[] = [Buffer.from(request.command)];
  const readInput = async (sha256: string): Promise<Uint8Array> => {
    const bytes = await read(sha256);
    inputs.push(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
    return bytes;
  };
  const fs = new ShellFiles(request, readInput, refuse);
  const customCommands = createTools({ refuse, noteLack: (line) => unsupportedErrors.push(line) });
  const bash = new Bash({
    fs,
    cwd: HOME,
    env: { HOME },
    python: true,
    executionLimits: LIMITS,
    customCommands,
  });
  bash.registerTransformPlugin(createScriptPlugin(refuse));
  const result = await bash
    .exec(request.command, { rawScript: true })
    .catch((error: unknown): ExecResult => {
      refusal ??= `the shell has failed (${String(error)})`;
      return { stdout: "", stderr: "", exitCode: 1 };
    });
  const output = outputOf({
    ...result,
    stdout: showEscapes(result.stdout),
    stderr: showEscapes(result.stderr),
  });
  const workspace = await fs.collect();

  const errors = result.stderr + (request.command.includes("2>&1") ? result.stdout : "");
  // A log that the command prints may have the errors of another shell.
  const isFromThisShell = (line: string): boolean => !inputs.some((input) => input.includes(line));
  const unsupportedError =
    unsupportedErrors[0] ?? findUnsupportedErrors("bash", errors).find(isFromThisShell);
  // A command with a fallback expects the failure.
  const isHandled =
    /\|\||\bif /.test(request.command) &&
    result.exitCode === 0 &&
    keepsAllFiles(request, workspace);
  if (unsupportedError !== undefined && !isHandled)
    refusal ??= `this shell can't do a part of the command (${unsupportedError})`;
  if (refusal === undefined) return { ...output, ...workspace };
  return { ...output, exitCode: result.exitCode || 1, refusal };
}

function keepsAllFiles(before: ShellRequest, { files }: Pick<ShellEnd, "files">): boolean {
  const after = new Map(
    typeof files === "object" ? files.map(({ path, sha256 }) => [path, sha256]) : [],
  );
  return before.files.every(({ path, sha256 }) => after.get(path) === sha256);
}
