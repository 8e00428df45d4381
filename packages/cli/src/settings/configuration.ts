/**
 * Resolves a command's settings from four layers: flags, then environment, then triad.config.ts,
 * then defaults. It collects the problems of all layers before it throws, and freezes the result.
 * Each command brings its own table of settings.
 */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { messageOf, TriadError } from "@triad/protocol/words";
import { readJson } from "../files/durable-file.ts";
import { type Parsed, parseToken } from "./values.ts";

export interface Setting<T, F = T> {
  /** As the user writes it, for messages: `--workers`. */
  readonly flag: string;
  readonly env: string;
  /** The setting's name in the config file. */
  readonly key: string;
  readonly fallback: F;
  readonly parse: (word: string) => Parsed<T>;
}

type Settings = Readonly<Record<string, Setting<unknown, unknown>>>;
type Values<S extends Settings> = {
  readonly [K in keyof S]: S[K] extends Setting<infer T, infer F> ? T | F : never;
};

export interface Layers {
  /** By the names in the settings table; absent if the user did not give the flag. */
  readonly flags: Readonly<Record<string, unknown>>;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** The config file's object; empty if there is no file. */
  readonly file: Readonly<Record<string, unknown>>;
}

export function resolveSettings<S extends Settings>(settings: S, layers: Layers): Values<S> {
  const problems: string[] = [];
  let onlyFlagsAreInvalid = true;
  const values: Record<string, unknown> = {};
  for (const [name, setting] of Object.entries(settings)) {
    const raw = findRawValue(name, setting, layers);
    if (raw === undefined) {
      values[name] = setting.fallback;
      continue;
    }
    const parsed: Parsed<unknown> =
      raw.word === undefined
        ? { ok: false, problem: "must be a string or a number" }
        : setting.parse(raw.word);
    if (parsed.ok) values[name] = parsed.value;
    else {
      problems.push(`${raw.where} ${parsed.problem}`);
      onlyFlagsAreInvalid &&= raw.flag;
    }
  }
  if (problems.length > 0)
    throw new TriadError(
      onlyFlagsAreInvalid ? "TRIAD_USAGE" : "TRIAD_CONFIG_INVALID",
      problems.join("; "),
      {
        problems,
      },
    );
  return Object.freeze(values) as Values<S>;
}

interface RawValue {
  /** The text to parse. Undefined if the value has a type that no setting accepts. */
  readonly word: string | undefined;
  readonly where: string;
  readonly flag: boolean;
}

function findRawValue(
  name: string,
  setting: Setting<unknown, unknown>,
  layers: Layers,
): RawValue | undefined {
  const flag = layers.flags[name];
  if (flag !== undefined) return { word: String(flag), where: setting.flag, flag: true };
  const env = layers.env[setting.env];
  if (env !== undefined && env !== "") return { word: env, where: setting.env, flag: false };
  const file = layers.file[setting.key];
  return file === undefined
    ? undefined
    : { word: toSettingText(file, setting), where: `${CONFIG_FILE}: ${setting.key}`, flag: false };
}

/**
 * Turns a config file's value into the text that the parser reads. Undefined for types that no
 * setting accepts.
 */
function toSettingText(
  value: unknown,
  { fallback }: Setting<unknown, unknown>,
): string | undefined {
  if (typeof value === "boolean" && typeof fallback === "boolean") return String(value);
  return typeof value === "string" || typeof value === "number" || typeof value === "bigint"
    ? String(value)
    : undefined;
}

export const CONFIG_FILE = "triad.config.ts";
/** All keys that a config file may have, for any command. */
const CONFIG_KEYS: ReadonlySet<string> = new Set([
  "team",
  "host",
  "coordinators",
  "workers",
  "pools",
  "threads",
  "http",
  "dataDir",
  "nats",
  "url",
  "logLevel",
  "retention",
  "keyTtl",
  "holdLevel",
  "skipModelCheck",
  "queueWait",
  "eraseInterval",
  "drain",
  "handOver",
]);

/**
 * The default export of triad.config.ts in `folder`; empty if there is no such file. Loading the
 * file runs the operator's code.
 */
export async function readConfigFile(folder: string): Promise<Readonly<Record<string, unknown>>> {
  const file = resolve(folder, CONFIG_FILE);
  if (!existsSync(file)) return {};
  let loaded: { default?: unknown };
  try {
    loaded = await importConfig(file);
  } catch (cause) {
    const { loadProblem } = await import("@triad/agent-worker/team-file");
    throw new TriadError(
      "TRIAD_CONFIG_INVALID",
      `${CONFIG_FILE} can't be loaded: ${loadProblem(cause)}`,
      undefined,
      { cause },
    );
  }
  const config = loaded.default;
  if (typeof config !== "object" || config === null || Array.isArray(config))
    throw new TriadError(
      "TRIAD_CONFIG_INVALID",
      `${CONFIG_FILE} must have an object as its default export`,
    );
  const unknown = Object.keys(config).filter((key) => !CONFIG_KEYS.has(key));
  if (unknown[0] !== undefined) {
    // Every command reads the file, so this larger module is loaded only for the error.
    const { suggestOption } = await import("@triad/protocol/internal");
    const known = [...CONFIG_KEYS];
    throw new TriadError(
      "TRIAD_CONFIG_INVALID",
      `${CONFIG_FILE} has unknown settings: ${unknown.join(", ")} (known: ${known.join(", ")})${suggestOption(unknown[0], known)}`,
    );
  }
  try {
    return { ...config };
  } catch (cause) {
    throw new TriadError(
      "TRIAD_CONFIG_INVALID",
      `${CONFIG_FILE} can't be read: ${messageOf(cause)}`,
      undefined,
      { cause },
    );
  }
}

/**
 * Imports the config file. Every command reads it, so the slow project loader is used only if Node
 * can't import the file by itself.
 */
async function importConfig(file: string): Promise<{ default?: unknown }> {
  const url = pathToFileURL(file).href;
  const isModule = Object(readJson(join(dirname(file), "package.json"))).type === "module";
  if (isModule && !readFileSync(file, "utf8").includes("import")) return import(url);
  const loader = new (await import("@triad/agent-worker/loader")).ProjectLoader();
  try {
    return await import(url);
  } finally {
    loader.close();
  }
}

/**
 * The bearer token, from TRIAD_API_TOKEN or from the file that TRIAD_API_TOKEN_FILE names. There is
 * no flag for it, because other users of a machine can read command lines.
 */
export function apiToken(
  env: Readonly<Record<string, string | undefined>> = process.env,
): string | undefined {
  const token = readToken(env, "TRIAD_API_TOKEN");
  if (token === "")
    throw new TriadError("TRIAD_CONFIG_INVALID", "the file in TRIAD_API_TOKEN_FILE is empty");
  return token;
}

/**
 * A second token that coordinators and workers also accept, so that the token can be rotated.
 * TRIAD_API_TOKEN_NEXT_FILE may name an empty file.
 */
export function readNextToken(
  env: Readonly<Record<string, string | undefined>>,
): string | undefined {
  return readToken(env, "TRIAD_API_TOKEN_NEXT") || undefined;
}

/** From the variable, or from the file that `NAME_FILE` names. An empty file gives "". */
function readToken(
  env: Readonly<Record<string, string | undefined>>,
  name: string,
): string | undefined {
  const { [name]: inlineToken, [`${name}_FILE`]: file } = env;
  if (inlineToken) return checkedToken(name, inlineToken);
  if (!file) return undefined;
  let token: string;
  try {
    token = readFileSync(file, "utf8").trim();
  } catch (cause) {
    const message = `${name}_FILE can't be read: ${messageOf(cause)}`;
    throw new TriadError("TRIAD_CONFIG_INVALID", message, undefined, { cause });
  }
  return token === "" ? "" : checkedToken(`${name}_FILE`, token);
}

function checkedToken(where: string, token: string): string {
  const parsed = parseToken(token);
  if (!parsed.ok) throw new TriadError("TRIAD_CONFIG_INVALID", `${where} ${parsed.problem}`);
  return parsed.value;
}
