/**
 * Reads environment variables from `.env` and from the files of `--env-file`. `.env` is read
 * without being asked for, so only the team's variables are taken from it, such as the API keys of
 * models, and the settings that decide when data is deleted. A file of `--env-file` may also have
 * Triad's other settings.
 */
import { existsSync, readFileSync, statSync } from "node:fs";
import { parseEnv } from "node:util";
import { messageOf, TriadError } from "@triad/protocol/words";
import { readTextFile, type TextFile } from "../run/text-file.ts";

/**
 * Settings of Triad and of Node. A project's `.env` often has the values for production, which a
 * local run must not use.
 */
const SETTING = /^(?:TRIAD_(?!(?:MODEL_API_KEY|RETENTION|KEY_TTL)$)|OTEL_|NODE_(?!ENV$))/;
/** If these were ignored, Triad would delete data that the operator means to keep. */
export const RETENTION_NAMES = ["TRIAD_RETENTION", "TRIAD_KEY_TTL"] as const;
const NAME = /^[A-Za-z_][\w.-]*$/;

type Environment = Record<string, string | undefined>;

/** The variables that files have added to each environment. */
const added = new WeakMap<Environment, string[]>();

function addVariable(env: Environment, name: string, value: string | undefined): void {
  env[name] = value;
  added.set(env, [...(added.get(env) ?? []), name]);
}

/** Takes back what files have added, so that they can be read again. */
export function unloadEnvFiles(env: Environment): void {
  for (const name of added.get(env)?.splice(0) ?? []) {
    delete env[name];
  }
}

/**
 * The environment for Triad's settings, with those of the file that decide when data is deleted.
 * The environment wins.
 */
export function withRetentionOf(file: string, env: Environment): Environment {
  const variables: Environment = {};
  loadEnvFile(file, variables);
  const values = RETENTION_NAMES.map((name) => [name, env[name] || variables[name]]);
  return { ...env, ...Object.fromEntries(values) };
}

/** What a command that does not give the file to the team tells the user about it. */
export function unreadEnvFile(file: string): readonly string[] {
  const isThere = existsSync(file) && statSync(file).isFile();
  return isThere ? [`the team does not get ${file}, unless you add --env-file ${file}`] : [];
}

/**
 * Adds the file's variables to `env`, and returns what to tell the user. That never includes a
 * value. A file that can't be read is reported and left out, because it may belong to another
 * program.
 * @param takeSetting returns true if the caller handles this setting
 */
export function loadEnvFile(
  file: string,
  env: Record<string, string | undefined>,
  takeSetting?: (name: string, value: string) => boolean,
): readonly string[] {
  let content: TextFile;
  try {
    const stats = statSync(file, { throwIfNoEntry: false });
    // Python's virtual environments are often folders of this name.
    if (stats === undefined || stats.isDirectory()) return [];
    if (!stats.isFile()) return [`${file} is not read: it is not a regular file`];
    content = readTextFile(file, readFileSync(file));
  } catch (error) {
    return [`${file} is not read: ${messageOf(error)}`];
  }
  const { text, guess } = content;
  const variables = parseEnv(text);
  const names = Object.keys(variables).filter((name) => NAME.test(name));
  const settings = names.filter(
    (name) => SETTING.test(name) && takeSetting?.(name, variables[name] ?? "") !== true,
  );
  const alreadySet = names.filter((name) => !SETTING.test(name) && env[name] !== undefined);
  const newNames = names.filter((name) => !SETTING.test(name) && env[name] === undefined);
  for (const name of newNames) addVariable(env, name, variables[name]);
  const taken = [
    ...newNames,
    ...names.filter((name) => SETTING.test(name) && !settings.includes(name)),
  ];
  return [
    `read ${file}: ${taken.length > 0 ? taken.join(", ") : "no variable is taken from it"}`,
    ...(guess === undefined ? [] : [guess]),
    ...(alreadySet.length > 0
      ? [`the environment wins over ${file}: ${alreadySet.join(", ")}`]
      : []),
    ...(settings.length > 0
      ? [`settings are not taken from ${file}; set them in the environment: ${settings.join(", ")}`]
      : []),
    ...(names.length < Object.keys(variables).length || hasColonLine(text, variables)
      ? [describeSkippedLines(file)]
      : []),
  ];
}

/**
 * The environment wins, then the later file. Returns what to tell the user.
 * @throws TriadError TRIAD_CONFIG_INVALID
 */
export function loadNamedEnvFiles(
  files: readonly string[],
  env: Record<string, string | undefined>,
): readonly string[] {
  const warnings: string[] = [];
  for (const file of files.toReversed()) {
    try {
      const { text, guess } = readTextFile(file, readFileSync(file));
      if (guess !== undefined) warnings.push(guess);
      const variables = parseEnv(text);
      if (hasColonLine(text, variables)) warnings.push(describeSkippedLines(file));
      for (const [name, value] of Object.entries(variables)) {
        if (!NAME.test(name)) throw new Error("write each line as NAME=value");
        if (env[name] === undefined) addVariable(env, name, value);
      }
    } catch (cause) {
      const message = `--env-file ${file} can't be read: ${messageOf(cause)}`;
      throw new TriadError("TRIAD_CONFIG_INVALID", message, undefined, { cause });
    }
  }
  return warnings;
}

const describeSkippedLines = (file: string): string =>
  `${file} has lines that are left out; write each as NAME=value`;

/** dotenv also takes `NAME: value`, which Node skips. A quoted value may have such a line too. */
function hasColonLine(text: string, variables: Environment): boolean {
  const values = Object.values(variables).join("\n");
  return (text.match(/^\w+:(?= )/gm) ?? []).some((start) => !values.includes(start));
}
