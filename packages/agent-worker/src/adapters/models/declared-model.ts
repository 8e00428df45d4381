/**
 * Parses an agent's `model` and finds out what is missing for it, without loading anything or
 * calling a server.
 */
import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { findLlamaPackage, installAdvice } from "./local/llama-package.ts";
import { findOnnxProblem } from "./local/onnx-model.ts";

export interface ModelSurroundings {
  /** Relative paths start at the team file. */
  readonly teamUrl: string;
  /**
   * Keys come only from here, never from a team file: OPENAI_API_KEY and TRIAD_MODEL_API_KEY.
   * TRIAD_MODEL_THREADS is for local models.
   */
  readonly env: Readonly<Record<string, string | undefined>>;
}

export type DeclaredModel =
  | { readonly kind: "replay" | "openai" | "local" | "gateway"; readonly name: string }
  | { readonly kind: "openai-compatible"; readonly url: string; readonly name: string };

export const MODEL_KINDS: string =
  "openai:NAME, openai-compatible:http://HOST/v1#NAME, local:FILE.gguf or replay:FILE. " +
  'For another provider, pass a model object of the AI SDK, such as anthropic("NAME") of @ai-sdk/anthropic';

/** Undefined if the text does not name a model. */
export function parseModelName(text: string): DeclaredModel | undefined {
  // As in the AI SDK, such as `openai/gpt-5-mini`.
  if (/^[\w-]+\/[\w.:-]+$/.test(text) && !/\.(?:gguf|onnx|jsonl?)$/.test(text))
    return { kind: "gateway", name: text };
  const colon = text.indexOf(":");
  const kind = text.slice(0, Math.max(0, colon));
  const rest = text.slice(colon + 1);
  if (kind === "replay" || kind === "openai" || kind === "local")
    return rest === "" ? undefined : { kind, name: rest };
  if (kind !== "openai-compatible") return undefined;
  const hash = rest.lastIndexOf("#");
  const url = rest.slice(0, Math.max(0, hash));
  const name = rest.slice(hash + 1);
  // Without `http://`, a host and port would parse as a URL with another scheme.
  return /^https?:\/\//i.test(url) && name !== "" && URL.canParse(url)
    ? { kind, url, name }
    : undefined;
}

export const setKey = (variable: string): string =>
  `set ${variable} in the workers' environment (for \`triad dev\`, save it in .env)`;

/**
 * Returns what is missing, as a phrase that follows the model's name in an error message. Undefined
 * if nothing seems to be missing.
 */
export function modelLacks(text: string, { teamUrl, env }: ModelSurroundings): string | undefined {
  const model = parseModelName(text);
  if (model === undefined) return `is not a model name; use ${MODEL_KINDS}`;
  if (model.kind === "openai")
    return env["OPENAI_API_KEY"] ? undefined : `has no key; ${setKey("OPENAI_API_KEY")}`;
  if (model.kind === "gateway") {
    const hasKey =
      env["AI_GATEWAY_API_KEY"] ||
      env["VERCEL_OIDC_TOKEN"] ||
      "AI_SDK_DEFAULT_PROVIDER" in globalThis;
    return hasKey ? undefined : `has no key; ${setKey("AI_GATEWAY_API_KEY")}`;
  }
  if (model.kind !== "local") return undefined;
  const teamFile = fileURLToPath(teamUrl);
  const file = resolve(dirname(teamFile), model.name);
  if (file.endsWith(".onnx")) return findOnnxProblem(file, teamFile);
  if (!existsSync(file)) return `needs the file ${file}, which does not exist`;
  return findLlamaPackage(teamFile, file) === undefined
    ? `needs a package: ${installAdvice(teamFile)}`
    : undefined;
}
