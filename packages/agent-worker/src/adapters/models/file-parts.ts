/**
 * Adds the bytes of files to a request, after the lines and the tool results that name them. The model is told of each file that it does not get, and why.
 *
 * - F1: Only the newest files are sent. Old ones drop out ten at once, so that the provider's cache seldom misses.
 * - F2: If a provider refuses a request with files, it is asked again with fewer. It does not get those for a while, so one bad file ends no chat.
 */
import {
  APICallError,
  type LanguageModelV4CallOptions,
  type LanguageModelV4FilePart,
  type LanguageModelV4Prompt,
  type LanguageModelV4TextPart,
  UnsupportedFunctionalityError,
} from "@ai-sdk/provider";
import { BoundedMap, type FileView, fileLine, filesIn, limits, messageOf, PICTURE_TYPES, splitAtFiles, TriadError } from "@triad/protocol";
import type { LanguageModelMiddleware } from "ai";
import { type ShownFiles, shownFiles, TEXT_BYTES_MAX } from "../../models/shown-files.ts";
import { withoutKey } from "./history-remedies.ts";

type Message = LanguageModelV4Prompt[number];
type Part = LanguageModelV4TextPart | LanguageModelV4FilePart;
type Piece = string | FileView | Part;
/** A file at one place of the prompt. */
interface Place {
  readonly file: FileView;
  /** The number of its message. */
  readonly message: number;
  part: Part;
}

/** For all files of a request. Providers take 20 to 50 MB. */
const BYTES_MAX = 20 * 1024 * 1024;
const REFUSALS_KEPT = 4_096;
/** A good file may have been left out together with a bad one. */
const REFUSAL_MS = 600_000;
const REFUSED: ReadonlySet<number | undefined> = new Set([400, 413, 415, 422, 500]);

const text = (words: string): Part => ({ type: "text", text: words });
const notShown = (why: string): Part =>
  text(`<triad>You can't see this file, because ${why}. Say so if the user needs its content.</triad>`);
const CANT_READ = notShown("your model can't read it");

/** The messages of a history are the same objects in each round. */
const inResults = new WeakMap<object, readonly FileView[]>();

function filesOfResults({ role, content }: Message): readonly FileView[] {
  if (role !== "tool") return [];
  return content.flatMap((part) => {
    const value: unknown = part.type === "tool-result" && part.output.type === "json" ? part.output.value : undefined;
    if (typeof value !== "object" || value === null) return [];
    const files = inResults.get(value) ?? filesIn(value);
    inResults.set(value, files);
    return files;
  });
}

/** Returns the places of the files, and a function that builds the prompt with their parts. */
function placesIn(prompt: LanguageModelV4Prompt): { readonly places: readonly Place[]; readonly build: () => LanguageModelV4Prompt } {
  const places: Place[] = [];
  const pieces = prompt.map((message, i): readonly (Part | Place)[] | undefined => {
    const place = (file: FileView): Place => places[places.push({ file, message: i, part: CANT_READ }) - 1] as Place;
    const before = places.length;
    const all: readonly Piece[] =
      message.role === "user"
        ? message.content.flatMap((part): readonly Piece[] => (part.type === "text" ? splitAtFiles(part.text) : [part]))
        : filesOfResults(message).flatMap((file) => [fileLine(file), file]);
    const own = all.flatMap((one): (Part | Place)[] =>
      typeof one !== "string" ? ["id" in one ? place(one) : one] : one.trim() === "" ? [] : [text(one)],
    );
    return places.length === before ? undefined : own;
  });
  const build = (): LanguageModelV4Prompt =>
    prompt.flatMap((message, i): Message[] => {
      const content = pieces[i]?.map((one) => ("file" in one ? one.part : one));
      if (content === undefined) return [message];
      return message.role === "user" ? [{ ...message, content }] : [message, { role: "user", content }];
    });
  return { places, build };
}

async function partOf({ id, name, type, bytes }: FileView, room: number, files: ShownFiles): Promise<Part> {
  const isText = type === "text/plain";
  if (!isText && type !== "application/pdf" && !PICTURE_TYPES.includes(type))
    return notShown("only pictures, PDFs and short texts are shown to you");
  const bytesMax = Math.min(room, isText ? TEXT_BYTES_MAX : BYTES_MAX);
  try {
    // A tool or a user may have written the reference, so the cluster's own type and size count.
    const whole = bytes > bytesMax ? undefined : await files.whole(id, bytesMax);
    if (whole?.type !== type) return notShown("it is too large");
    if (isText)
      return text(`Its text, as JSON: ${JSON.stringify(Buffer.from(whole.base64, "base64").toString()).replaceAll("<", "\\u003c")}`);
    return { type: "file", mediaType: type, filename: name, data: { type: "data", data: whole.base64 } };
  } catch (error) {
    // Anything else may pass, and the step's next attempt reads the file.
    if (!(error instanceof TriadError) || (error.code !== "TRIAD_FILE_NOT_FOUND" && error.code !== "TRIAD_NOT_AVAILABLE")) throw error;
    files.warn(`the model does not see the file ${JSON.stringify(name)}: ${error.message}`);
    return notShown("it is no longer stored");
  }
}

/** F1 */
async function load(places: readonly Place[], label: string, files: ShownFiles): Promise<void> {
  const first = Math.max(0, Math.ceil(places.length / limits.FILES_MAX) - 2) * limits.FILES_MAX;
  let room = BYTES_MAX;
  for (const [i, place] of [...places.entries()].reverse()) {
    if (i < first) place.part = notShown("it is from long ago");
    else if ((refused.get(`${label} ${place.file.id}`) ?? -Infinity) + REFUSAL_MS < performance.now())
      place.part = await partOf(place.file, room, files);
    if (place.part.type === "file") room -= place.file.bytes;
  }
}

/** F2: the files to leave out in each further try. The newest is the likeliest cause, and then a PDF. */
function triesWithout(sent: readonly Place[]): readonly (readonly Place[])[] {
  const newest = sent.filter(({ message }) => message === sent.at(-1)?.message);
  const documents = sent.filter(({ file }) => !PICTURE_TYPES.includes(file.type));
  const older = sent.filter((place) => !newest.includes(place));
  const some = [documents, newest, older].filter(({ length }) => length > 0 && length < sent.length);
  return sent.length === 0 ? [] : [...some, sent];
}

const mayBeTheFiles = (error: unknown): boolean =>
  UnsupportedFunctionalityError.isInstance(error) || (APICallError.isInstance(error) && REFUSED.has(error.statusCode));

/** The times of refusals, by model and file. A step may make a new object of the same model for each call. */
const refused = new BoundedMap<number>(REFUSALS_KEPT);

/** @param label names the model */
export function fileParts(label: string): LanguageModelMiddleware {
  const ask = async <T>(params: LanguageModelV4CallOptions, call: (params: LanguageModelV4CallOptions) => PromiseLike<T>): Promise<T> => {
    const files = shownFiles.getStore();
    const { places, build } = placesIn(params.prompt);
    if (files === undefined || places.length === 0) return call(params);
    await load(places, label, files);
    const sent = places.filter(({ part }) => part.type === "file" || !part.text.startsWith("<triad>"));
    const parts = sent.map(({ part }) => part);
    let firstError: unknown;
    const tries = [[], ...triesWithout(sent)];
    for (const without of tries) {
      for (const [i, place] of sent.entries()) place.part = without.includes(place) ? CANT_READ : (parts[i] as Part);
      try {
        const answer = await call({ ...(without.length === 0 ? params : withoutKey(params)), prompt: build() });
        for (const { file } of without) {
          refused.set(`${label} ${file.id}`, performance.now(), 1);
          files.warn(
            `the model does not see the file ${JSON.stringify(file.name)}, because it refused the request: ${messageOf(firstError)}`,
          );
        }
        return answer;
      } catch (error) {
        if (!mayBeTheFiles(error)) throw error;
        // A server's error may pass, so the same request comes once more.
        if (firstError === undefined && sent.length > 0 && APICallError.isInstance(error) && error.statusCode === 500)
          tries.splice(1, 0, []);
        firstError ??= error;
      }
    }
    throw firstError;
  };
  return {
    specificationVersion: "v4",
    wrapGenerate: ({ model, params }) => ask(params, (own) => model.doGenerate(own)),
    wrapStream: ({ model, params }) => ask(params, (own) => model.doStream(own)),
  };
}
