/**
 * An AI SDK middleware that adds the contents of files to a request. Up to here, a prompt only
 * names its files, in user messages and tool results. The middleware inserts each file's content
 * after its name, in the form that file-forms.ts chooses.
 *
 * If the provider rejects the request, the middleware suggests which files to leave out, so that
 * one unreadable file neither ends a chat nor hides the other files. It never retries by itself. It
 * writes its suggestions into the `AdapterTry` of the request, and the retry policy may send the
 * request again with one of them as the `reduction` (models/request-forms.ts).
 */
import {
  APICallError,
  type LanguageModelV4CallOptions,
  UnsupportedFunctionalityError,
} from "@ai-sdk/provider";
import { messageOf } from "@triad/protocol";
import type { LanguageModelMiddleware } from "ai";
import { READ_FILE } from "../../../models/file-reader.ts";
import {
  type AdapterTry,
  adapterTry,
  type ReducedFiles,
  type Reduction,
} from "../../../models/reductions.ts";
import { type ShownFiles, shownFiles } from "../../../models/shown-files.ts";
import { chooseFileForms, type FileForms, type SentFile } from "./file-forms.ts";
import { locateFiles, type PromptFiles } from "./file-mentions.ts";
import { FileRejections } from "./file-rejections.ts";
import { listFileReductions, shortenDocuments } from "./file-retries.ts";

type CallOptions = LanguageModelV4CallOptions;

/** The HTTP statuses with which providers reject a file. Some answer a picture with 500. */
const REJECTION_STATUSES: ReadonlySet<number | undefined> = new Set([400, 413, 415, 422, 500]);

/** @param model the model's name, under which its rejections are remembered */
export function createFileMiddleware(model: string): LanguageModelMiddleware {
  return {
    specificationVersion: "v4",
    wrapGenerate: ({ model: inner, params }) =>
      sendWithFiles(model, params, (request) => inner.doGenerate(request)),
    wrapStream: ({ model: inner, params }) =>
      sendWithFiles(model, params, (request) => inner.doStream(request)),
  };
}

async function sendWithFiles<T>(
  model: string,
  params: CallOptions,
  send: (request: CallOptions) => PromiseLike<T>,
): Promise<T> {
  // Both are set only while a step calls a model.
  const files = shownFiles.getStore();
  const currentTry = adapterTry.getStore();
  if (files === undefined || currentTry === undefined) return send(params);

  const promptFiles = locateFiles(params.prompt);
  // Even a request without files may have a `read_file` tool that must be removed.
  if (promptFiles.mentions.length === 0 && files.reader !== "ifCut") return send(params);

  const fileIds = promptFiles.mentions.map(({ file }) => file.id);
  const rejections = new FileRejections(model, files.conversation, fileIds);
  const { reduction } = currentTry;
  const reducedInThisTry: ReducedFiles = reduction.files ?? new Map();
  const reduced = new Map([...rejections.listKnownReductions(), ...reducedInThisTry]);
  const forms = await chooseFileForms(promptFiles.mentions, reduced, files);

  // The policy may still discard a response, so nothing is remembered until it accepts one.
  currentTry.onAccepted.push(() => {
    rejections.recordAcceptedRequest(forms.sent, reducedInThisTry);
    warnOfReducedFiles(promptFiles, forms, currentTry, files);
  });

  try {
    return await send(buildRequest(params, promptFiles, forms, reduction, files));
  } catch (error) {
    const newFiles = forms.sent.filter((file) => !rejections.wasAccepted(file));
    currentTry.offered = suggestReductions(error, forms, newFiles, files);
    const hasNewDocuments = shortenDocuments(newFiles).size > 0;
    if (hasNewDocuments) currentTry.shortened = { files: shortenDocuments(forms.sent) };
    throw error;
  }
}

/**
 * Inserts the files into the prompt, and decides whether the model keeps the tool `read_file`. With
 * `reader: "ifCut"`, it keeps the tool only if a text was truncated or it has called the tool
 * before, and only if this try does not leave the tool out.
 */
function buildRequest(
  params: CallOptions,
  { build: buildPrompt }: PromptFiles,
  forms: FileForms,
  { lacksReader }: Reduction,
  { reader }: ShownFiles,
): CallOptions {
  const { tools = [], toolChoice, ...paramsWithoutTools } = params;
  const needsReadFile = forms.isCut || hasReadFileResult(params);
  const removesReadFile = reader === "ifCut" && (lacksReader === true || !needsReadFile);
  const canCallReadFile = reader !== undefined && !removesReadFile && toolChoice?.type !== "none";
  const prompt = buildPrompt((mention) => forms.partsOf(mention, canCallReadFile));
  if (!removesReadFile) return { ...params, prompt };

  const otherTools = tools.filter(({ name }) => name !== READ_FILE);
  if (otherTools.length === 0) return { ...paramsWithoutTools, prompt };
  return { ...params, tools: otherTools, prompt };
}

function hasReadFileResult({ prompt }: CallOptions): boolean {
  return prompt.some(
    ({ role, content }) =>
      role === "tool" &&
      content.some((part) => part.type === "tool-result" && part.toolName === READ_FILE),
  );
}

/**
 * Returns what a retry could leave out, the smallest loss first. Empty if the files can't have
 * caused the error.
 * @param newFiles the files that the model has not accepted before
 */
function suggestReductions(
  error: unknown,
  { sent, isCut }: FileForms,
  newFiles: readonly SentFile[],
  { reader }: ShownFiles,
): readonly Reduction[] {
  if (!mayBeCausedByFiles(error, newFiles)) return [];
  const withoutFiles = listFileReductions(sent, newFiles).map((files) => ({ files }));
  // Some models accept no tools at all, and `read_file` was added because of a truncated text.
  const mayRejectTools = reader === "ifCut" && isCut && /tool|function/i.test(messageOf(error));
  return mayRejectTools ? [{ lacksReader: true }, ...withoutFiles] : withoutFiles;
}

function mayBeCausedByFiles(error: unknown, newFiles: readonly SentFile[]): boolean {
  if (!APICallError.isInstance(error)) return UnsupportedFunctionalityError.isInstance(error);
  // If the model has accepted all these files before, a 500 is an ordinary server error.
  if (error.statusCode === 500 && newFiles.length === 0) return false;
  return REJECTION_STATUSES.has(error.statusCode);
}

/** Logs a warning for each file that this try has shortened or left out. */
function warnOfReducedFiles(
  { mentions }: PromptFiles,
  { sent }: FileForms,
  { reduction, why }: AdapterTry,
  files: ShownFiles,
): void {
  for (const id of reduction.files?.keys() ?? []) {
    const name = mentions.find(({ file }) => file.id === id)?.file.name ?? id;
    const loss = sent.some(({ file }) => file.id === id) ? "gets less of" : "does not see";
    files.warn(
      `the model ${loss} the file ${JSON.stringify(name)}, because it refused the request: ${why}`,
    );
  }
}
