/**
 * Defines the tool `read_file`, with which a model reads the rest of a file that was cut short in
 * its prompt.
 *
 * The tool is added to a request after the journal has identified the call, so it does not affect
 * how recorded calls are found. The list of files that it may read is recorded with the response,
 * so a replay does not need the conversation's history.
 */
import { type FileView, filesIn, type Json, splitAtFiles } from "@triad/protocol";
import { z } from "zod";
import type { Tool } from "../authoring/turn.ts";
import type { ModelRequest } from "../model.ts";
import { isShortText, type ReadableFiles, TEXT_BYTES_MAX } from "./shown-files.ts";

export const READ_FILE = "read_file";

const INPUT = z.object({
  name: z.string().min(1).max(1_024).describe("The name of the file, or its id"),
  from: z
    .number()
    .int()
    .min(0)
    .optional()
    .describe("Where to begin: 0, or the `next` of the page before"),
});

/**
 * Triad's own `read_file` tools. An author's tool of that name takes other arguments, so the note
 * on a shortened file must not tell the model to use it.
 */
const readers = new WeakSet<Tool>();
export const isReader = (tool: Tool | undefined): boolean =>
  tool !== undefined && readers.has(tool);

/** @param read gets the file's name and the offset at which to begin */
export function defineReaderTool(
  description: string,
  read: (name: string, from: number, call: never) => Promise<unknown>,
): Tool {
  const execute = ({ name, from = 0 }: z.infer<typeof INPUT>, call: object): Promise<unknown> =>
    read(name, from, call as never);
  const tool: Tool = { description, inputSchema: INPUT, readOnly: true, execute };
  readers.add(tool);
  return tool;
}

/** The page size is chosen so that two pages fit into the tool results of one round. */
export const getPageBytes = ({ contextTokens }: ReadableFiles): number =>
  Math.min(TEXT_BYTES_MAX, Math.floor(contextTokens / 3));

/**
 * Returns a page of the file's text. For a picture or a scan it returns the file itself, which the
 * model then sees.
 * @throws an error that says why the file can't be read
 */
export async function readPage(file: FileView, from: number, files: ReadableFiles): Promise<Json> {
  const reading = await files.reading(file.id, true);
  if (reading.kind === "none" && (await files.reading(file.id, false)).kind === "none")
    throw new Error(`${file.name} can't be read, because ${reading.why}.`);
  if (reading.kind !== "text") return { ...file };
  const { total } = reading;
  if (from >= total) throw new Error(`The text of ${file.name} ends at ${total}.`);
  const page = await files.page(file.id, reading, from, getPageBytes(files));
  const { text, next, note = reading.note } = page;
  return {
    from,
    ...(next === undefined ? {} : { next }),
    end: total,
    ...(note === undefined ? {} : { note }),
    text,
  };
}

/** Of several files with one name, the newest counts. */
export function createFileReader(readableFiles: readonly FileView[], files: ReadableFiles): Tool {
  return defineReaderTool(
    "Reads a page of a file of which you see only the beginning. The last page has no `next`.",
    async (name, from) => {
      const file = readableFiles.findLast((one) => one.name === name || one.id === name);
      if (file === undefined)
        throw new Error(
          `There is no file ${name}. There are: ${readableFiles.map((one) => one.name).join(", ")}`,
        );
      return readPage(file, from, files);
    },
  );
}

/** Recorded with a response that calls `read_file`: the files of its request. */
export interface ReadableFileList {
  readonly readable?: readonly FileView[];
}

/** Returns the tools that run the calls of a response, with `read_file` if it was offered. */
export function addFileReader(
  tools: Readonly<Record<string, Tool>>,
  { readable }: ReadableFileList,
  files: ReadableFiles,
): Readonly<Record<string, Tool>> {
  return readable === undefined
    ? tools
    : { [READ_FILE]: createFileReader(readable, files), ...tools };
}

interface Message {
  readonly role?: string;
  readonly content?:
    | string
    | readonly { readonly text?: string; readonly output?: { readonly value?: unknown } }[];
}

const findTextFiles = (text: string): readonly FileView[] =>
  splitAtFiles(text).filter((piece) => typeof piece !== "string");
/** Caches the files of each message. A history has the same message objects in every round. */
const filesByMessage = new WeakMap<object, readonly FileView[]>();

function findMessageFiles(message: Message): readonly FileView[] {
  const { role, content = [] } = message;
  if (role !== "user" && role !== "tool") return [];
  const files =
    filesByMessage.get(message) ??
    (typeof content === "string"
      ? findTextFiles(content)
      : content.flatMap(({ text = "", output }) => [
          ...findTextFiles(text),
          ...filesIn(output?.value),
        ]));
  filesByMessage.set(message, files);
  return files;
}

const READABLE_MAX = 100;

/** The files of a request, oldest first. Empty if none of them can be cut. */
export function findReadableFiles({
  prompt,
  messages,
  rounds = [],
}: ModelRequest): readonly FileView[] {
  const attached =
    messages === undefined
      ? findTextFiles(prompt)
      : (messages as readonly Message[]).flatMap(findMessageFiles);
  const all = [
    ...attached,
    ...rounds.flatMap(({ results }) => results.flatMap((result) => filesIn(result))),
  ];
  return all.every((file) => isShortText(file) || file.type.startsWith("image/"))
    ? []
    : all.slice(-READABLE_MAX);
}
