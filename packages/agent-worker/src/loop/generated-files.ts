/**
 * Stores the files that a model generates, such as pictures, in the file store. The message in the
 * transcript keeps only a reference, and the bytes are loaded again when the message is sent to a
 * model.
 */
import {
  type FileView,
  isFile,
  type Json,
  limits,
  type MessagePart,
  type ModelResponse,
  messageOf,
  TriadError,
} from "@triad/protocol";
import type { Turn } from "../authoring/turn.ts";
import { PICTURES } from "../models/early-end.ts";
import type { ModelPorts } from "../models/model-ports.ts";

const isBase64 = (text: string): boolean => Buffer.from(text, "base64").toString("base64") === text;

/** Replaces each string and file reference in a value for which `change` returns something. */
async function replaceLeaves(
  value: Json,
  change: (leaf: string | FileView) => Promise<Json | undefined>,
): Promise<Json> {
  if (typeof value === "string" || isFile(value)) return (await change(value)) ?? value;
  if (typeof value !== "object" || value === null) return value;
  const fields: [string, Json][] = [];
  for (const [name, field] of Object.entries(value))
    fields.push([name, await replaceLeaves(field, change)]);
  return Array.isArray(value) ? fields.map(([, item]) => item) : Object.fromEntries(fields);
}

/** The files are attached to the task's answer, except those of the model's thoughts. */
export async function storeGeneratedFiles(
  response: ModelResponse,
  baseName: string,
  turn: Pick<Turn, "file" | "log">,
): Promise<ModelResponse> {
  let count = 0;
  const store = async (
    base64: string,
    extension: string,
    attach: boolean,
  ): Promise<FileView | undefined> => {
    try {
      return await turn.file(Buffer.from(base64, "base64"), `${baseName}-${++count}.${extension}`, {
        attach,
      });
    } catch (error) {
      if (!(error instanceof TriadError)) throw error;
      // The answer is paid for, so it must not be lost.
      turn.log.warn(
        `a file of the model stays in the transcript, because it could not be stored: ${messageOf(error)}`,
      );
      return undefined;
    }
  };
  const parts: MessagePart[] = [];
  for (const part of response.message.parts) {
    if (part.type === "tool-result") {
      const files: FileView[] = [];
      const output = await replaceLeaves(part.output, async (leaf) => {
        const [, extension] =
          PICTURES.find(
            ([beginning]) =>
              typeof leaf === "string" && leaf.startsWith(beginning) && isBase64(leaf),
          ) ?? [];
        const file =
          extension === undefined ? undefined : await store(leaf as string, extension, true);
        if (file !== undefined) files.push(file);
        return file as Json | undefined;
      });
      parts.push(
        files.length === 0 ? part : { ...part, output: output as typeof part.output, files },
      );
    } else if (
      (part.type === "file" || part.type === "reasoning-file") &&
      part.data !== undefined
    ) {
      const { data, ...rest } = part;
      const file = await store(
        data,
        /\/(\w+)/.exec(part.mediaType)?.[1] ?? "bin",
        part.type === "file",
      );
      parts.push(file === undefined ? part : { ...rest, file });
    } else parts.push(part);
  }
  return { ...response, message: { ...response.message, parts } };
}

const hasReference = (part: object): boolean => "file" in part || "files" in part;

/**
 * Replaces the references to generated files with their bytes. Other messages stay the same
 * objects.
 * @throws TriadError if a file can't be read now
 */
export async function loadGeneratedFiles(
  messages: readonly Json[],
  { wholeFile }: Pick<ModelPorts, "wholeFile">,
): Promise<readonly Json[]> {
  const readBase64 = ({ id }: FileView): Promise<string | undefined> =>
    wholeFile(id, limits.FILE_BYTES_MAX).then(
      (file) => file?.base64,
      // A deleted file must not end the conversation.
      (error: unknown) =>
        error instanceof TriadError && !error.retryable ? undefined : Promise.reject(error),
    );
  const loadPart = async (part: MessagePart): Promise<readonly object[]> => {
    if (part.type === "tool-result") {
      const { files, ...rest } = part;
      const restoreLeaf = async (leaf: string | FileView): Promise<string | undefined> =>
        typeof leaf === "string" ? undefined : ((await readBase64(leaf)) ?? "");
      return [
        files === undefined
          ? part
          : { ...rest, output: await replaceLeaves(part.output, restoreLeaf) },
      ];
    }
    if ((part.type !== "file" && part.type !== "reasoning-file") || part.file === undefined)
      return [part];
    const { file, ...rest } = part;
    const data = await readBase64(file);
    return data === undefined ? [] : [{ ...rest, data }];
  };
  const all = [...messages];
  for (const [i, message] of (
    messages as unknown as readonly { readonly content: string | readonly MessagePart[] }[]
  ).entries()) {
    const { content } = message;
    if (typeof content === "string" || !content.some(hasReference)) continue;
    const parts = (await Promise.all(content.map(loadPart))).flat();
    all[i] = {
      ...message,
      content: parts.length === 0 ? "(a file that is no longer stored)" : parts,
    } as Json;
  }
  return all;
}
