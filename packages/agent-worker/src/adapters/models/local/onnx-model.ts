/**
 * Runs a small sentence model such as all-MiniLM-L6-v2 on this machine's processor. A text's vector
 * is the mean of its tokens' vectors. The user installs the two packages, because they are larger
 * than Triad.
 */
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { messageOf, TriadError } from "@triad/protocol";
import { resize } from "@triad/protocol/meaning";
import { embeddingModel, type Model } from "../../../model.ts";
import { findPackage, modelsFolder } from "./llama-package.ts";

const RUNTIME = "onnxruntime-node";
const TOKENIZERS = "@huggingface/tokenizers";
/** Such models are trained on texts of this length at most. */
const TOKENS_MAX = 256;

/** The parts of the packages' APIs that are used here. */
interface Session {
  readonly inputNames: readonly string[];
  readonly outputNames: readonly string[];
  run(
    inputs: object,
  ): Promise<
    Readonly<Record<string, { readonly data: Float32Array; readonly dims: readonly number[] }>>
  >;
}
interface Runtime {
  readonly InferenceSession: {
    create(file: string, options: { intraOpNumThreads: number }): Promise<Session>;
  };
  readonly Tensor: new (type: "int64", data: BigInt64Array, dims: readonly number[]) => unknown;
}
interface Tokenizers {
  readonly Tokenizer: new (
    tokenizer: unknown,
    config: object,
  ) => { encode(text: string): { readonly ids: readonly number[] } };
}

/** Finds `tokenizer.json`. Model hubs keep it one folder above the model. */
function findTokenizer(file: string): string | undefined {
  return [".", ".."]
    .map((folder) => join(dirname(file), folder, "tokenizer.json"))
    .find((path) => existsSync(path));
}

/**
 * Returns what is missing, as a phrase that follows the model's name in an error message. Undefined
 * if nothing is missing.
 */
export function findOnnxProblem(file: string, teamFile: string): string | undefined {
  if (!existsSync(file)) return `needs the file ${file}, which does not exist`;
  if (findTokenizer(file) === undefined) return `needs its tokenizer.json in ${dirname(file)}`;
  if ([RUNTIME, TOKENIZERS].every((name) => findPackage(name, teamFile, file) !== undefined))
    return undefined;
  return `needs two packages: npm install --prefix "${modelsFolder(teamFile)}" --ignore-scripts ${RUNTIME}@1 ${TOKENIZERS}@0.2`;
}

/** @throws TriadError TRIAD_MODEL_NOT_INSTALLED, TRIAD_MODEL_FAILED */
export async function onnxModel(
  file: string,
  teamFile: string,
  threads: number = 1,
): Promise<Model> {
  const label = `local:${basename(file, ".onnx")}`;
  const problem = findOnnxProblem(file, teamFile);
  if (problem !== undefined)
    throw new TriadError("TRIAD_MODEL_NOT_INSTALLED", `${label} ${problem}`, { file });
  const throwModelError = (cause: unknown): never => {
    throw new TriadError(
      "TRIAD_MODEL_FAILED",
      `${label}: ${messageOf(cause)}`,
      { retryable: false },
      { cause },
    );
  };
  const embedOne = await load(file, teamFile, threads).catch(throwModelError);
  return embeddingModel(label, async (texts, _key, signal) => {
    const vectors: Float32Array[] = [];
    let tokensIn = 0;
    // One by one, so that other steps of the thread run in between.
    for (const text of texts) {
      signal.throwIfAborted();
      const { vector, tokens } = await embedOne(text).catch(throwModelError);
      vectors.push(vector);
      tokensIn += tokens;
    }
    return { vectors, tokensIn, tokensOut: 0 };
  });
}

async function load(
  file: string,
  teamFile: string,
  threads: number,
): Promise<(text: string) => Promise<{ vector: Float32Array; tokens: number }>> {
  const importPackage = async (name: string): Promise<unknown> =>
    (await import(pathToFileURL(findPackage(name, teamFile, file)!).href)).default;
  const { InferenceSession, Tensor } = (await importPackage(RUNTIME)) as Runtime;
  const { Tokenizer } = (await importPackage(TOKENIZERS)) as Tokenizers;
  const tokenizer = new Tokenizer(JSON.parse(readFileSync(findTokenizer(file)!, "utf8")), {});
  const session = await InferenceSession.create(file, { intraOpNumThreads: threads });
  return async (text) => {
    // The last token marks the end.
    const ids = tokenizer
      .encode(text)
      .ids.filter((_, i, all) => i < TOKENS_MAX - 1 || i === all.length - 1);
    // The attention mask is all ones, and any other input besides the ids is all zeros.
    const inputs = session.inputNames.map((name) => {
      const values = BigInt64Array.from(ids, (id) =>
        BigInt(name === "input_ids" ? id : name === "attention_mask"),
      );
      return [name, new Tensor("int64", values, [1, ids.length])];
    });
    const { data, dims } = (await session.run(Object.fromEntries(inputs)))[
      session.outputNames[0]!
    ]!;
    const sum = new Float32Array(dims.at(-1)!);
    for (let i = 0; i < data.length; i++) sum[i % sum.length]! += data[i]!;
    // `resize` normalizes to unit length, so the sum gives the same vector as the mean.
    return { vector: resize(sum), tokens: ids.length };
  };
}
