/**
 * Runs one command with just-bash, which gets no network. The command does what bash does, or it is
 * refused: then it fails, and none of its changes is kept.
 */
import { Bash, type BashOptions, type ExecResult } from "just-bash";
import { HOME, outputOf, type ShellEnd, type ShellOrder } from "../workspace/shell.ts";
import { showEscapes } from "./escaped-bytes.ts";
import { createScriptPlugin } from "./script-plugin.ts";
import { ShellFiles } from "./shell-files.ts";
import { createTools, findLacks } from "./shell-tools.ts";

const MANY = 100_000_000;
/** The limits of the process end a command. Those of just-bash would end it at 100,000 rows. */
const LIMITS: NonNullable<BashOptions["executionLimits"]> = {
  maxCommandCount: 300_000,
  maxLoopIterations: MANY,
  maxAwkIterations: MANY,
  maxSedIterations: MANY,
  maxJqIterations: MANY,
  maxWorkUnits: MANY,
  maxArrayElements: MANY,
  maxStringLength: 256 * 2 ** 20,
  maxPythonTimeoutMs: 120_000,
  maxSqliteTimeoutMs: 120_000,
};

export async function runCommand(
  order: ShellOrder,
  read: (sha256: string) => Promise<Uint8Array>,
): Promise<ShellEnd> {
  let refusal: string | undefined;
  const lacks: string[] = [];
  const refuse = (why: string): never => {
    refusal ??= why;
    throw new Error(why);
  };
  const inputs: Buffer[] = [Buffer.from(order.command)];
  const readInput = async (sha256: string): Promise<Uint8Array> => {
    const bytes = await read(sha256);
    inputs.push(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length));
    return bytes;
  };
  const fs = new ShellFiles(order, readInput, refuse);
  const customCommands = createTools({ refuse, noteLack: (line) => lacks.push(line) });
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
    .exec(order.command, { rawScript: true })
    .catch((error: unknown): ExecResult => {
      refusal ??= `the shell has failed (${String(error)})`;
      return { stdout: "", stderr: "", exitCode: 1 };
    });
  const output = outputOf({
    ...result,
    stdout: showEscapes(result.stdout),
    stderr: showEscapes(result.stderr),
  });
  const after = await fs.collect();

  const errors = result.stderr + (order.command.includes("2>&1") ? result.stdout : "");
  // A log that the command prints may have the errors of another shell.
  const isOwn = (line: string): boolean => !inputs.some((input) => input.includes(line));
  const lack = lacks[0] ?? findLacks("bash", errors).find(isOwn);
  // A command with a fallback expects the failure.
  const isHandled =
    /\|\||\bif /.test(order.command) && result.exitCode === 0 && keepsAllFiles(order, after);
  if (lack !== undefined && !isHandled)
    refusal ??= `this shell can't do a part of the command (${lack})`;
  if (refusal === undefined) return { ...output, ...after };
  return { ...output, exitCode: result.exitCode || 1, refusal };
}

function keepsAllFiles(before: ShellOrder, { files }: Pick<ShellEnd, "files">): boolean {
  const after = new Map(
    typeof files === "object" ? files.map(({ path, sha256 }) => [path, sha256]) : [],
  );
  return before.files.every(({ path, sha256 }) => after.get(path) === sha256);
}
