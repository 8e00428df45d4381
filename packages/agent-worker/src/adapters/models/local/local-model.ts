/**
 * Runs a GGUF file on this machine's processor with the user's own `node-llama-cpp`
 * (llama-package.ts). The chat template is the file's own.
 *
 * - A worker process answers one request at a time, whichever thread asks, because two would share
 *   the same cores. Each thread has its own open file and context.
 * - The same request gives the same answer: the context is cleared between requests, and the seed
 *   is fixed.
 * - A prompt that is too long is rejected. The library would drop its beginning, and the agent
 *   would not know.
 */

import { existsSync } from "node:fs";
import { availableParallelism } from "node:os";
import { basename, extname } from "node:path";
import { locks } from "node:worker_threads";
import { messageOf, TriadError } from "@triad/protocol";
import type { Model, ModelRequest } from "../../../model.ts";
import { type AnswerRequest, answeringModel } from "../../../models/answering-model.ts";
import {
  type Llama,
  type LlamaChat,
  type LlamaModel,
  type LlamaSequence,
  loadLlamaPackage,
  notInstalled,
} from "./llama-package.ts";
import { historyOf } from "./local-history.ts";
import { toLlamaFunctions, toToolCalls } from "./local-tools.ts";

/** For prompt and answer together. Less if the model was trained with less. */
const CONTEXT_TOKENS_MAX = 4_096;
const OUTPUT_TOKENS_DEFAULT = 512;
/** Reserved for what the chat template adds around the messages. */
const TEMPLATE_TOKENS = 64;
const SEED = 1;
const LOCK = "triad.local-model";

export interface LocalModelOptions {
  /** Path of the GGUF file. */
  readonly file: string;
  readonly teamFile: string;
  /**
   * Processor threads for one answer. Default: half of the cores, because the cluster runs on this
   * machine too.
   */
  readonly threads?: number;
}

interface LoadedModel {
  readonly model: LlamaModel;
  readonly chat: LlamaChat;
  readonly sequence: LlamaSequence;
  readonly contextTokens: number;
}

/** @throws TriadError TRIAD_MODEL_NOT_INSTALLED, TRIAD_MODEL_FAILED */
export async function createLocalModel({
  file,
  teamFile,
  threads = threadsDefault(),
}: LocalModelOptions): Promise<Model> {
  if (!existsSync(file))
    throw new TriadError("TRIAD_MODEL_NOT_INSTALLED", `the model file ${file} does not exist`, {
      file,
    });
  const label = `local:${basename(file, extname(file))}`;
  const loaded = await load(label, file, teamFile, threads);
  return answeringModel(label, ({ request, onText }, signal) =>
    locks.request(LOCK, { signal }, () => generateResponse(label, loaded, request, signal, onText)),
  );
}

/**
 * With the library's own default, an answer on busy cores took minutes instead of seconds.
 */
function threadsDefault(): number {
  return Math.max(1, Math.floor(availableParallelism() / 2));
}

async function load(
  label: string,
  file: string,
  teamFile: string,
  threads: number,
): Promise<LoadedModel> {
  const { getLlama, LlamaChat } = await loadLlamaPackage(teamFile, file);
  let llama: Llama;
  try {
    llama = await getLlama({ gpu: false, build: "never", logLevel: "error", progressLogs: false });
  } catch (cause) {
    throw notInstalled(
      `node-llama-cpp has no build for this machine (${messageOf(cause)})`,
      teamFile,
      cause,
    );
  }
  try {
    const model = await llama.loadModel({ modelPath: file });
    const context = await model.createContext({
      contextSize: { max: CONTEXT_TOKENS_MAX },
      sequences: 1,
      threads,
    });
    const sequence = context.getSequence();
    return {
      model,
      chat: new LlamaChat({ contextSequence: sequence }),
      sequence,
      contextTokens: context.contextSize,
    };
  } catch (cause) {
    throw createModelError(`${label}: ${file} cannot be loaded: ${messageOf(cause)}`, false, cause);
  }
}

async function generateResponse(
  label: string,
  { model, chat, sequence, contextTokens }: LoadedModel,
  request: ModelRequest,
  signal: AbortSignal,
  onText: ((text: string) => void) | undefined,
): ReturnType<AnswerRequest> {
  signal.throwIfAborted();
  const { rounds = [], messages, toolsOver = false } = request;
  const tools = toolsOver ? [] : (request.tools ?? []);
  const functions = await toLlamaFunctions(tools);
  // The chat template renders tools and rounds in its own way, about as long as their JSON.
  const toolsAndRoundsJson =
    tools.length === 0 && rounds.length === 0 ? "" : JSON.stringify([functions, rounds]);
  const promptText = messages === undefined ? request.prompt : JSON.stringify(messages);
  const promptTokens =
    [promptText, request.system ?? "", toolsAndRoundsJson].reduce(
      (sum, text) => sum + model.tokenize(text).length,
      0,
    ) + TEMPLATE_TOKENS;
  if (promptTokens >= contextTokens) {
    throw createModelError(
      `${label}: a prompt of ${promptTokens} tokens does not fit its context of ${contextTokens}`,
      false,
    );
  }
  const before = sequence.tokenMeter.getState();
  try {
    const {
      response,
      functionCalls = [],
      metadata,
    } = await chat.generateResponse(historyOf(request, functions), {
      temperature: request.temperature ?? 0,
      seed: SEED,
      maxTokens: Math.min(
        request.outputTokensMax ?? OUTPUT_TOKENS_DEFAULT,
        contextTokens - promptTokens,
      ),
      signal,
      ...(onText === undefined ? {} : { onTextChunk: onText }),
      ...(tools.length === 0 ? {} : { functions, documentFunctionParams: true }),
    });
    const { usedInputTokens, usedOutputTokens } = sequence.tokenMeter.diff(before);
    const isCut = metadata.stopReason === "maxTokens";
    const result = {
      text: response,
      tokensIn: usedInputTokens,
      tokensOut: usedOutputTokens,
      ...(isCut ? { cutShort: "length" as const } : {}),
    };
    return functionCalls.length === 0
      ? result
      : { ...result, calls: await toToolCalls(functionCalls, tools, rounds.length + 1) };
  } catch (error) {
    if (signal.aborted) throw signal.reason;
    throw createModelError(`${label}: ${messageOf(error)}`, true, error);
  } finally {
    await sequence.clearHistory();
  }
}

function createModelError(message: string, retryable: boolean, cause?: unknown): TriadError {
  return new TriadError(
    "TRIAD_MODEL_FAILED",
    message,
    { retryable },
    cause === undefined ? {} : { cause },
  );
}
