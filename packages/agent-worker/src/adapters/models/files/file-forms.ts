/**
 * Decides what a model gets of each file in a request: the file itself, its text, the beginning of
 * its text, or nothing. The model is told of each file that it does not get whole, and why.
 *
 * - F1: Only the newest files are sent. Old ones drop out ten at a time, so that the provider's
 *   prompt cache seldom misses.
 * - F2: The same bytes are sent only once, where the prompt first names them.
 * - F3: The files share the size limits of a request, and a large file takes no room from a small
 *   one.
 */
import { type FileView, limits, TriadError } from "@triad/protocol";
import { MIB } from "../../../files/conversion.ts";
import {
  PDF,
  REQUEST_BYTES_MAX,
  type Reading,
  type TextReading,
} from "../../../files/file-readings.ts";
import { READ_FILE } from "../../../models/file-reader.ts";
import { FILE_TOKENS } from "../../../models/output-size.ts";
import type { ReducedFiles } from "../../../models/reductions.ts";
import { BYTES_PER_TOKEN, type ShownFiles, TEXT_BYTES_MAX } from "../../../models/shown-files.ts";
import { createTextPart, type FileMention, type Part } from "./file-mentions.ts";

/** A file of which the model gets more than a note. */
export interface SentFile extends FileMention {
  readonly form: "text" | "pdf" | "picture";
  readonly bytes: number;
}

export interface FileForms {
  readonly sent: readonly SentFile[];
  /** The model sees only the beginning of a text. */
  readonly isCut: boolean;
  /** @param canRead whether the model has the tool that reads the rest */
  partsOf(mention: FileMention, canRead: boolean): readonly Part[];
}

/** The size that the history's token budget assumes for any file. */
const BEGINNING_BYTES = FILE_TOKENS * BYTES_PER_TOKEN;
/** The share of the context that long texts and documents may have in addition to that. */
const TEXTS_SHARE = 1 / 4;
/**
 * A file of up to this size counts as small. The most files that a request can have all fit then.
 */
const SMALL_BYTES = REQUEST_BYTES_MAX / (2 * limits.FILES_MAX);
const CANT_READ = "your model can't read it";

const escapeTags = (text: string): string => text.replaceAll("<", "\\u003c");
const createNote = (words: string): Part => createTextPart(`<triad>${escapeTags(words)}</triad>`);
const createOmissionNote = (why: string): Part =>
  createNote(`You can't see this file, because ${why}. Say so if the user needs its content.`);
const unreadable = (why: string): Reading => ({ kind: "none", why });

/**
 * A file with its `Reading`, which is what the model gets: its text, pictures, its stored bytes
 * (`asItIs`), or nothing.
 */
interface SelectedFile extends FileMention {
  reading: Reading;
}

/** @param reduced the files that must be sent shortened (`less`) or left out (`none`) */
export async function chooseFileForms(
  mentions: readonly FileMention[],
  reduced: ReducedFiles,
  files: ShownFiles,
): Promise<FileForms> {
  // The distinct ids, in the order of their last mention.
  const ids = [...new Set(mentions.map(({ file }) => file.id).reverse())].reverse();
  const newestIds = ids.slice(
    Math.max(0, Math.ceil(ids.length / limits.FILES_MAX) - 2) * limits.FILES_MAX,
  ); // F1
  const firstMentions = newestIds.map(
    (id) => mentions.find(({ file }) => file.id === id) as FileMention,
  ); // F2
  const selectedFiles = await Promise.all(
    firstMentions.map(async (mention) => ({
      ...mention,
      reading: await loadReading(mention.file, reduced, files),
    })),
  );
  await fitBytes(selectedFiles, files);
  const lengths = allotLengths(selectedFiles, reduced, files);
  const partBuilders = new Map<FileMention, (canRead: boolean) => readonly Part[]>();
  const sent: SentFile[] = [];
  let isCut = false;
  for (const [i, selectedFile] of selectedFiles.entries()) {
    const { file, message, reading } = selectedFile;
    const mention = firstMentions[i] as FileMention;
    if (reading.kind === "text") {
      const { text, next } = await files.page(
        file.id,
        reading,
        0,
        lengths.get(selectedFile) ?? TEXT_BYTES_MAX,
      );
      const canReadByName =
        files.reader === "ifCut" &&
        mentions.findLast((other) => other.file.name === file.name)?.file.id === file.id;
      partBuilders.set(mention, (canRead) =>
        createTextParts(
          text,
          next,
          reading,
          canRead ? (canReadByName ? file.name : file.id) : undefined,
        ),
      );
      sent.push({ file, message, form: "text", bytes: text.length });
      isCut ||= next !== undefined;
      continue;
    }
    const parts = await createBinaryParts(file, reading, files);
    partBuilders.set(mention, () => parts);
    const form = reading.kind === "asItIs" && reading.type === PDF ? "pdf" : "picture";
    if (parts.some(({ type }) => type === "file"))
      sent.push({ file, message, form, bytes: countBytes(reading) });
  }
  const partsOf: FileForms["partsOf"] = (mention, canRead) => {
    const first = firstMentions.find(({ file }) => file.id === mention.file.id);
    if (first === undefined) return [createOmissionNote("it is from long ago")];
    return (
      partBuilders.get(mention)?.(canRead) ?? [
        createNote(`This is the same file as ${JSON.stringify(first.file.name)} above.`),
      ]
    );
  };
  return { sent, isCut, partsOf };
}

/**
 * Returns undefined if the file is gone. Other errors may be transient, so they are thrown, and the
 * step's next attempt reads the file.
 */
async function unlessGone<T>(
  file: FileView,
  files: ShownFiles,
  read: Promise<T>,
): Promise<T | undefined> {
  try {
    return await read;
  } catch (error) {
    if (
      !(error instanceof TriadError) ||
      (error.code !== "TRIAD_FILE_NOT_FOUND" && error.code !== "TRIAD_NOT_AVAILABLE")
    )
      throw error;
    files.warn(`the model does not see the file ${JSON.stringify(file.name)}: ${error.message}`);
    return undefined;
  }
}

const GONE = "it is no longer stored";

async function loadReading(
  file: FileView,
  reduced: ReducedFiles,
  files: ShownFiles,
): Promise<Reading> {
  const level = reduced.get(file.id);
  if (level === "none") return unreadable(CANT_READ);
  const reading =
    (await unlessGone(file, files, files.reading(file.id, level === "less"))) ?? unreadable(GONE);
  return level === "less" && reading.kind === "none"
    ? unreadable(`${CANT_READ}, and ${reading.why}`)
    : reading;
}

function countBytes(reading: Reading): number {
  if (reading.kind === "asItIs") return reading.total;
  return reading.kind === "pictures"
    ? reading.pictures.reduce((sum, { base64 }) => sum + base64.length * 0.75, 0)
    : 0;
}

/**
 * Shares the request's bytes (rule F3): small files first, and then the newest. A PDF that does not
 * fit is sent as its text.
 */
async function fitBytes(chosen: readonly SelectedFile[], files: ShownFiles): Promise<void> {
  const isLarge = ({ reading }: SelectedFile): number => Number(countBytes(reading) > SMALL_BYTES);
  const noRoom = `the files of a request may have only ${REQUEST_BYTES_MAX / MIB} MiB`;
  let remainingBytes = REQUEST_BYTES_MAX;
  for (const entry of chosen.toReversed().sort((a, b) => isLarge(a) - isLarge(b))) {
    if (countBytes(entry.reading) <= remainingBytes) remainingBytes -= countBytes(entry.reading);
    else {
      const reading =
        (await unlessGone(entry.file, files, files.reading(entry.file.id, true))) ??
        unreadable(GONE);
      entry.reading =
        reading.kind === "text"
          ? reading
          : unreadable(reading.kind === "none" ? `${noRoom}, and ${reading.why}` : noRoom);
    }
  }
}

/**
 * Returns how many bytes the model gets of each text that the history's budget has not counted in
 * full (rule F3).
 */
function allotLengths(
  chosen: readonly SelectedFile[],
  reduced: ReducedFiles,
  { contextTokens }: ShownFiles,
): ReadonlyMap<SelectedFile, number> {
  const lengths = new Map<SelectedFile, number>();
  const demands: (readonly [SelectedFile, number])[] = [];
  for (const entry of chosen) {
    if (entry.reading.kind !== "text") continue;
    const { total, isPlain } = entry.reading;
    if (reduced.has(entry.file.id) && entry.file.type !== PDF) lengths.set(entry, BEGINNING_BYTES);
    else if (!isPlain || total > TEXT_BYTES_MAX)
      demands.push([entry, Math.max(0, Math.min(total, TEXT_BYTES_MAX) - BEGINNING_BYTES)]);
  }
  let remainingBytes = contextTokens * TEXTS_SHARE * BYTES_PER_TOKEN;
  // Max-min fairness: what a short text does not need is shared among the longer ones.
  for (const [i, [one, wantedBytes]] of demands.sort(([, a], [, b]) => a - b).entries()) {
    const extraBytes = Math.min(wantedBytes, Math.floor(remainingBytes / (demands.length - i)));
    lengths.set(one, BEGINNING_BYTES + extraBytes);
    remainingBytes -= extraBytes;
  }
  return lengths;
}

/** @param name by which the model can read the rest */
function createTextParts(
  text: string,
  next: number | undefined,
  reading: TextReading,
  name: string | undefined,
): readonly Part[] {
  const rest =
    name === undefined
      ? "You can't see the rest. Say so if the user needs it."
      : `For the rest, call ${READ_FILE} with ${JSON.stringify({ name, from: next })}.`;
  const notes = [
    reading.note,
    next === undefined
      ? undefined
      : `This is only the beginning: ${next} of ${reading.total} bytes. ${rest}`,
  ];
  return [
    createTextPart(`Its text, as JSON: ${escapeTags(JSON.stringify(text))}`),
    ...notes.flatMap((words) => (words ? [createNote(words)] : [])),
  ];
}

async function createBinaryParts(
  file: FileView,
  reading: Exclude<Reading, TextReading>,
  files: ShownFiles,
): Promise<readonly Part[]> {
  const toFilePart = ({
    type,
    base64,
  }: {
    readonly type: string;
    readonly base64: string;
  }): Part => ({
    type: "file",
    mediaType: type,
    filename: file.name,
    data: { type: "data", data: base64 },
  });
  if (reading.kind === "none") return [createOmissionNote(reading.why)];
  if (reading.kind === "pictures")
    return [
      ...reading.pictures.map(toFilePart),
      ...(reading.note === undefined ? [] : [createNote(reading.note)]),
    ];
  const content = await unlessGone(file, files, files.whole(file.id, REQUEST_BYTES_MAX));
  return [content === undefined ? createOmissionNote(GONE) : toFilePart(content)];
}
