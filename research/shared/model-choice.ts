/** Resolves the demo's `--model` flag, and names the model for its results. */
import { existsSync, readdirSync } from "node:fs";
import { basename, join, resolve } from "node:path";

export interface ModelChoice {
  /**
   * The model as an agent declares it. Files have an absolute path, because the workers run in
   * another folder.
   */
  readonly declared: string;
  /** The model's name in results, without host or folder. */
  readonly label: string;
  readonly isLocal: boolean;
}

const FOLDER = "models";

export const LOCAL_MODEL_HELP = `A small model for --model local (100 MB; it runs on the processor):
  npm install --prefix ${FOLDER} node-llama-cpp@3.21.1 @node-llama-cpp/linux-x64@3.21.1 --omit=optional
  curl -fL --output-dir ${FOLDER} -O https://huggingface.co/bartowski/SmolLM2-135M-Instruct-GGUF/resolve/main/SmolLM2-135M-Instruct-Q4_K_M.gguf`;

export function modelChoice(
  text: string,
  folder: string = process.cwd(),
): ModelChoice | { readonly problem: string } {
  if (text === "local") return onlyFileIn(join(folder, FOLDER));
  const colon = text.indexOf(":");
  const kind = text.slice(0, Math.max(0, colon));
  const name = text.slice(colon + 1);
  if (name !== "") {
    if (kind === "local") return fileChoice(resolve(folder, name));
    if (kind === "openai") return { declared: text, label: name, isLocal: false };
    if (kind === "replay")
      return {
        declared: `replay:${resolve(folder, name)}`,
        label: `recorded answers of ${basename(name)}`,
        isLocal: false,
      };
    if (kind === "openai-compatible")
      return { declared: text, label: name.slice(name.lastIndexOf("#") + 1), isLocal: false };
  }
  return {
    problem: `--model must be local, local:FILE.gguf, openai:NAME, openai-compatible:URL#NAME or replay:FILE, not "${text}"`,
  };
}

function onlyFileIn(folder: string): ModelChoice | { readonly problem: string } {
  const files = existsSync(folder)
    ? readdirSync(folder).filter((name) => name.endsWith(".gguf"))
    : [];
  const [file] = files;
  if (files.length === 1 && file !== undefined) return fileChoice(join(folder, file));
  const found =
    files.length === 0
      ? `there is no GGUF file in ${folder}`
      : `there are several GGUF files in ${folder}; name one with local:FILE`;
  return { problem: `--model local: ${found}; --help says where to get one` };
}

function fileChoice(file: string): ModelChoice | { readonly problem: string } {
  if (!existsSync(file)) return { problem: `--model local: there is no file ${file}` };
  return {
    declared: `local:${file}`,
    label: `${basename(file, ".gguf")} (on the processor)`,
    isLocal: true,
  };
}
