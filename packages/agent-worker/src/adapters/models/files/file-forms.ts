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

const escaped = (text: string): string => text.replaceAll("<", "\\u003c");
const note = (words: string): Part => createTextPart(`<triad>${escaped(words)}</triad>`);
const notShown = (why: string): Part =>
  note(`You can't see this file, because ${why}. Say so if the user needs its content.`);
const none = (why: string): Reading => ({ kind: "none", why });

/** A file, with the form in which this request has it. */
interface Chosen extends FileMention {
  reading: Reading;
}

export async function chooseFileForms(
  mentions: readonly FileMention[],
  reduced: ReducedFiles,
  files: ShownFiles,
): Promise<FileForms> {
  const ids = [...new Set(mentions.map(({ file }) => file.id).reverse())].reverse();
  const newest = ids.slice(
    Math.max(0, Math.ceil(ids.length / limits.FILES_MAX) - 2) * limits.FILES_MAX,
  ); // F1
  const firsts = newest.map((id) => mentions.find(({ file }) => file.id === id) as FileMention); // F2
  const chosen = await Promise.all(
    firsts.map(async (mention) => ({
      ...mention,
      reading: await loadReading(mention.file, reduced, files),
    })),
  );
  await fitBytes(chosen, files);
  const lengths = allotLengths(chosen, reduced, files);
  const made = new Map<FileMention, (canRead: boolean) => readonly Part[]>();
  const sent: SentFile[] = [];
  let isCut = false;
  for (const [i, one] of chosen.entries()) {
    const { file, message, reading } = one;
    const mention = firsts[i] as FileMention;
    if (reading.kind === "text") {
      const { text, next } = await files.page(
        file.id,
        reading,
        0,
        lengths.get(one) ?? TEXT_BYTES_MAX,
      );
      const isNamed =
        files.reader === "ifCut" &&
        mentions.findLast((other) => other.file.name === file.name)?.file.id === file.id;
      made.set(mention, (canRead) =>
        createTextParts(text, next, reading, canRead ? (isNamed ? file.name : file.id) : undefined),
      );
      sent.push({ file, message, form: "text", bytes: text.length });
      isCut ||= next !== undefined;
      continue;
    }
    const parts = await createBinaryParts(file, reading, files);
    made.set(mention, () => parts);
    const form = reading.kind === "asItIs" && reading.type === PDF ? "pdf" : "picture";
    if (parts.some(({ type }) => type === "file"))
      sent.push({ file, message, form, bytes: countBytes(reading) });
  }
  const partsOf: FileForms["partsOf"] = (mention, canRead) => {
    const first = firsts.find(({ file }) => file.id === mention.file.id);
    if (first === undefined) return [notShown("it is from long ago")];
    return (
      made.get(mention)?.(canRead) ?? [
        note(`This is the same file as ${JSON.stringify(first.file.name)} above.`),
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
  if (level === "none") return none(CANT_READ);
  const reading =
    (await unlessGone(file, files, files.reading(file.id, level === "less"))) ?? none(GONE);
  return level === "less" && reading.kind === "none"
    ? none(`${CANT_READ}, and ${reading.why}`)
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
async function fitBytes(chosen: readonly Chosen[], files: ShownFiles): Promise<void> {
  const isLarge = ({ reading }: Chosen): number => Number(countBytes(reading) > SMALL_BYTES);
  const noRoom = `the files of a request may have only ${REQUEST_BYTES_MAX / MIB} MiB`;
  let room = REQUEST_BYTES_MAX;
  for (const one of chosen.toReversed().sort((a, b) => isLarge(a) - isLarge(b))) {
    if (countBytes(one.reading) <= room) room -= countBytes(one.reading);
    else {
      const reading =
        (await unlessGone(one.file, files, files.reading(one.file.id, true))) ?? none(GONE);
      one.reading =
        reading.kind === "text"
          ? reading
          : none(reading.kind === "none" ? `${noRoom}, and ${reading.why}` : noRoom);
    }
  }
}

/**
 * Returns how many bytes the model gets of each text that the history's budget has not counted in
 * full (rule F3).
 */
function allotLengths(
  chosen: readonly Chosen[],
  reduced: ReducedFiles,
  { contextTokens }: ShownFiles,
): ReadonlyMap<Chosen, number> {
  const lengths = new Map<Chosen, number>();
  const sharing: (readonly [Chosen, number])[] = [];
  for (const one of chosen) {
    if (one.reading.kind !== "text") continue;
    const { total, isPlain } = one.reading;
    if (reduced.has(one.file.id) && one.file.type !== PDF) lengths.set(one, BEGINNING_BYTES);
    else if (!isPlain || total > TEXT_BYTES_MAX)
      sharing.push([one, Math.max(0, Math.min(total, TEXT_BYTES_MAX) - BEGINNING_BYTES)]);
  }
  let room = contextTokens * TEXTS_SHARE * BYTES_PER_TOKEN;
  for (const [i, [one, wanted]] of sharing.sort(([, a], [, b]) => a - b).entries()) {
    const more = Math.min(wanted, Math.floor(room / (sharing.length - i)));
    lengths.set(one, BEGINNING_BYTES + more);
    room -= more;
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
    createTextPart(`Its text, as JSON: ${escaped(JSON.stringify(text))}`),
    ...notes.flatMap((words) => (words ? [note(words)] : [])),
  ];
}

async function createBinaryParts(
  file: FileView,
  reading: Exclude<Reading, TextReading>,
  files: ShownFiles,
): Promise<readonly Part[]> {
  const partOf = ({ type, base64 }: { readonly type: string; readonly base64: string }): Part => ({
    type: "file",
    mediaType: type,
    filename: file.name,
    data: { type: "data", data: base64 },
  });
  if (reading.kind === "none") return [notShown(reading.why)];
  if (reading.kind === "pictures")
    return [
      ...reading.pictures.map(partOf),
      ...(reading.note === undefined ? [] : [note(reading.note)]),
    ];
  const whole = await unlessGone(file, files, files.whole(file.id, REQUEST_BYTES_MAX));
  return [whole === undefined ? notShown(GONE) : partOf(whole)];
}
