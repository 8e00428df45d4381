/**
 * Adds the files to a request, after the lines and the tool results that name them. If the provider
 * refuses the request, this says which files could be left out. So one bad file ends no chat, and
 * hides no other.
 */
import {
  APICallError,
  type LanguageModelV4CallOptions,
  UnsupportedFunctionalityError,
} from "@ai-sdk/provider";
import { BoundedMap, messageOf } from "@triad/protocol";
import type { LanguageModelMiddleware } from "ai";
import { READ_FILE } from "../../../models/file-reader.ts";
import {
  type AdapterTry,
  adapterTry,
  type Lowered,
  type Reduction,
} from "../../../models/reductions.ts";
import { type ShownFiles, shownFiles } from "../../../models/shown-files.ts";
import { chooseFileForms, type Forms, type Sent } from "./file-forms.ts";
import { locateFiles, type Places } from "./file-places.ts";
import { listTries, shortenDocuments } from "./file-tries.ts";

type Options = LanguageModelV4CallOptions;

const LESSONS_KEPT = 16_384;
/** The cause may have been another one, which has passed. */
const REFUSAL_MS = 600_000;
const REFUSED: ReadonlySet<number | undefined> = new Set([400, 413, 415, 422, 500]);
const NOTHING: Lowered = new Map();

const mayBeTheFiles = (error: unknown): boolean =>
  UnsupportedFunctionalityError.isInstance(error) ||
  (APICallError.isInstance(error) && REFUSED.has(error.statusCode));

/**
 * By model, conversation and files. A step may make a new object of the same model for each call.
 */
const refused = new BoundedMap<{ readonly lowered: Lowered; readonly untilMs: number }>(
  LESSONS_KEPT,
);
const taken = new BoundedMap<true>(LESSONS_KEPT);

/** What a model has refused and taken in one conversation. */
class Lessons {
  private readonly scope: string;
  private readonly ids: readonly string[];

  constructor(label: string, { conversation }: ShownFiles, { places }: Places) {
    this.scope = `${label} ${conversation}`;
    this.ids = [...new Set(places.map(({ file }) => file.id))];
  }

  get lowered(): Lowered {
    const lessons = [...this.ids, this.ids.join()].map((ids) =>
      refused.get(`${this.scope} ${ids}`),
    );
    return new Map(
      lessons.flatMap((one) =>
        one !== undefined && one.untilMs > performance.now() ? [...one.lowered] : [],
      ),
    );
  }

  isSuspect({ file, form }: Sent): boolean {
    return taken.get(`${this.scope} ${file.id} ${form}`) === undefined;
  }

  /**
   * A file is blamed only if it was left out alone. Several stay out only as long as the
   * conversation has the same files.
   */
  learn(sent: readonly Sent[], lowered: Lowered): void {
    for (const { file, form } of sent) taken.set(`${this.scope} ${file.id} ${form}`, true, 1);
    if (lowered.size === 0) return;
    const ids = lowered.size === 1 ? [...lowered.keys()] : this.ids;
    refused.set(
      `${this.scope} ${ids.join()}`,
      { lowered, untilMs: performance.now() + REFUSAL_MS },
      ids.length,
    );
  }
}

function buildRequest(
  params: Options,
  { build }: Places,
  forms: Forms,
  { lacksReader }: Reduction,
  { reader }: ShownFiles,
): Options {
  const { tools = [], toolChoice, ...rest } = params;
  const wasCalled = params.prompt.some(
    ({ role, content }) =>
      role === "tool" &&
      content.some((part) => part.type === "tool-result" && part.toolName === READ_FILE),
  );
  const goes = reader === "ifCut" && (lacksReader === true || !(forms.isCut || wasCalled));
  const prompt = build((place) =>
    forms.partsOf(place, reader !== undefined && !goes && toolChoice?.type !== "none"),
  );
  if (!goes) return { ...params, prompt };
  const others = tools.filter(({ name }) => name !== READ_FILE);
  return others.length === 0 ? { ...rest, prompt } : { ...params, tools: others, prompt };
}

/** @param suspects the files that the model has not taken before */
function listReductions(
  error: unknown,
  { sent, isCut }: Forms,
  suspects: readonly Sent[],
  { reader }: ShownFiles,
): readonly Reduction[] {
  const isServerError = APICallError.isInstance(error) && error.statusCode === 500;
  if (!mayBeTheFiles(error) || (isServerError && suspects.length === 0)) return [];
  const mayBeTheReader = reader === "ifCut" && isCut && /tool|function/i.test(messageOf(error));
  return [
    ...(mayBeTheReader ? [{ lacksReader: true as const }] : []),
    ...listTries(sent, suspects).map((files) => ({ files })),
  ];
}

function warnOfLosses(
  { places }: Places,
  { sent }: Forms,
  { reduction, why }: AdapterTry,
  files: ShownFiles,
): void {
  for (const id of reduction.files?.keys() ?? []) {
    const name = places.find(({ file }) => file.id === id)?.file.name ?? id;
    const loss = sent.some(({ file }) => file.id === id) ? "gets less of" : "does not see";
    files.warn(
      `the model ${loss} the file ${JSON.stringify(name)}, because it refused the request: ${why}`,
    );
  }
}

/** @param label names the model */
export function createFileMiddleware(label: string): LanguageModelMiddleware {
  const ask = async <T>(params: Options, call: (params: Options) => PromiseLike<T>): Promise<T> => {
    const files = shownFiles.getStore();
    const current = adapterTry.getStore();
    if (files === undefined || current === undefined) return call(params);
    const places = locateFiles(params.prompt);
    if (places.places.length === 0 && files.reader !== "ifCut") return call(params);
    const lessons = new Lessons(label, files, places);
    const { reduction } = current;
    const { files: lowered = NOTHING } = reduction;
    const forms = await chooseFileForms(
      places.places,
      new Map([...lessons.lowered, ...lowered]),
      files,
    );
    current.onAccepted.push(() => {
      lessons.learn(forms.sent, lowered);
      warnOfLosses(places, forms, current, files);
    });
    try {
      return await call(buildRequest(params, places, forms, reduction, files));
    } catch (error) {
      const suspects = forms.sent.filter((one) => lessons.isSuspect(one));
      current.offered = listReductions(error, forms, suspects, files);
      if (shortenDocuments(suspects).size > 0)
        current.shortened = { files: shortenDocuments(forms.sent) };
      throw error;
    }
  };
  return {
    specificationVersion: "v4",
    wrapGenerate: ({ model, params }) => ask(params, (own) => model.doGenerate(own)),
    wrapStream: ({ model, params }) => ask(params, (own) => model.doStream(own)),
  };
}
