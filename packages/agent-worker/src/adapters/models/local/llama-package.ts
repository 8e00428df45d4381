/**
 * Finds the optional package `node-llama-cpp` in the user's project. It runs GGUF files on this
 * machine. It is not a dependency, because it brings native code and most teams never need it.
 */
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { TriadError } from "@triad/protocol";

const NAME = "node-llama-cpp";
const VERSION = "3.21.1";
/** Folder next to the team file for models, and for the package in a project of its own. */
const MODELS_FOLDER = "models";

/** The part of the package's API that is used here. */
export interface LlamaPackage {
  getLlama(options: {
    gpu: false;
    build: "never";
    logLevel: "error";
    progressLogs: false;
  }): Promise<Llama>;
  readonly LlamaChat: new (options: { contextSequence: LlamaSequence }) => LlamaChat;
}

export interface Llama {
  loadModel(options: { modelPath: string }): Promise<LlamaModel>;
}

export interface LlamaModel {
  createContext(options: {
    contextSize: { max: number };
    sequences: 1;
    threads: number;
  }): Promise<LlamaContext>;
  tokenize(text: string): readonly unknown[];
}

export interface LlamaContext {
  readonly contextSize: number;
  getSequence(): LlamaSequence;
}

export interface LlamaSequence {
  readonly tokenMeter: {
    getState(): TokenCounts;
    diff(before: TokenCounts): TokenCounts;
  };
  clearHistory(): Promise<void>;
}

export interface TokenCounts {
  readonly usedInputTokens: number;
  readonly usedOutputTokens: number;
}

export type LlamaHistoryItem =
  | { readonly type: "system" | "user"; readonly text: string }
  | { readonly type: "model"; readonly response: readonly (string | LlamaHistoryCall)[] };

export interface LlamaHistoryCall {
  readonly type: "functionCall";
  readonly name: string;
  readonly description: string;
  readonly params: unknown;
  readonly result: unknown;
  readonly startsNewChunk: boolean;
}

/** `params` is the grammar of the input. Absent if the function takes none. */
export type LlamaFunctions = Readonly<
  Record<
    string,
    { readonly description: string; readonly params?: Readonly<Record<string, unknown>> }
  >
>;

export interface LlamaFunctionCall {
  readonly functionName: string;
  readonly params: unknown;
}

export interface LlamaChat {
  generateResponse(
    history: readonly LlamaHistoryItem[],
    options: {
      readonly temperature: number;
      readonly seed: number;
      readonly maxTokens: number;
      readonly signal: AbortSignal;
      readonly onTextChunk?: (text: string) => void;
      readonly functions?: LlamaFunctions;
      readonly documentFunctionParams?: true;
    },
  ): Promise<{
    readonly response: string;
    readonly functionCalls?: readonly LlamaFunctionCall[];
    readonly metadata: { readonly stopReason: string };
  }>;
}

/**
 * Searches from the team file, then the worker's working directory, the model's file, and `models`
 * next to the team file.
 * @throws TriadError TRIAD_MODEL_NOT_INSTALLED
 */
export async function loadLlamaPackage(teamFile: string, modelFile: string): Promise<LlamaPackage> {
  const path = findLlamaPackage(teamFile, modelFile);
  if (path === undefined)
    throw notInstalled(
      `a local model needs the optional package ${NAME}, which is not installed`,
      teamFile,
    );
  try {
    return (await import(pathToFileURL(path).href)) as LlamaPackage;
  } catch (cause) {
    throw notInstalled(`the package ${NAME} at ${path} cannot be loaded`, teamFile, cause);
  }
}

export function findLlamaPackage(teamFile: string, modelFile: string): string | undefined {
  return findPackage(NAME, teamFile, modelFile);
}

export function modelsFolder(teamFile: string): string {
  return join(dirname(teamFile), MODELS_FOLDER);
}

/** The main file of an optional package. */
export function findPackage(name: string, teamFile: string, modelFile: string): string | undefined {
  const models = join(modelsFolder(teamFile), "package.json");
  for (const from of [teamFile, join(process.cwd(), "package.json"), modelFile, models]) {
    const path = resolvedFrom(from, name);
    if (path !== undefined) return path;
  }
  return undefined;
}

function resolvedFrom(file: string, name: string): string | undefined {
  try {
    return createRequire(file).resolve(name);
  } catch {
    // Not here. The next place is tried.
    return undefined;
  }
}

/**
 * The command that installs the package into its own folder. `--omit=optional` avoids its builds
 * for every graphics card (0.7 GB). In the team's own project, that flag would make npm remove the
 * Node that came with Triad.
 */
export function installAdvice(teamFile: string): string {
  const platform =
    process.platform === "darwin"
      ? `mac-${process.arch === "arm64" ? "arm64-metal" : process.arch}`
      : `linux-${process.arch}`;
  const folder = modelsFolder(teamFile);
  return `npm install --prefix "${folder}" ${NAME}@${VERSION} @${NAME}/${platform}@${VERSION} --omit=optional`;
}

export function notInstalled(problem: string, teamFile: string, cause?: unknown): TriadError {
  const message = `${problem}; ${installAdvice(teamFile)}`;
  return new TriadError(
    "TRIAD_MODEL_NOT_INSTALLED",
    message,
    undefined,
    cause === undefined ? {} : { cause },
  );
}
