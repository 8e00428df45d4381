/**
 * Adds the files to a request, after the lines and the tool results that name them. If the provider
 * refuses the request, it is asked again with less. So one bad file ends no chat, and hides no
 * other.
 */
import {
  APICallError,
  type LanguageModelV4CallOptions,
  UnsupportedFunctionalityError,
} from "@ai-sdk/provider";
import { BoundedMap, messageOf } from "@triad/protocol";
import type { LanguageModelMiddleware } from "ai";
import { TOO_LONG } from "../../loop/recover.ts";
import { READ_FILE } from "../../models/file-reader.ts";
import { type ShownFiles, shownFiles } from "../../models/shown-files.ts";
import { type Forms, formsOf, type Lowered, type Sent } from "./file-forms.ts";
import { type Places, placesIn } from "./file-places.ts";
import { triesOf } from "./file-tries.ts";
import { withoutKey } from "./history-remedies.ts";

type Options = LanguageModelV4CallOptions;

interface Try {
  readonly lowered: Lowered;
  /** Some models take no tools at all. */
  readonly lacksReader?: true;
}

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

function requestOf(
  params: Options,
  { build }: Places,
  forms: Forms,
  { lacksReader }: Try,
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

function triesAfter(
  error: unknown,
  { sent, isCut }: Forms,
  lessons: Lessons,
  { reader }: ShownFiles,
): readonly Try[] {
  const why = messageOf(error);
  // A server's error may pass, so the same request comes once more. A server that is down must not
  // get a request for each file.
  const mayPass = APICallError.isInstance(error) && error.statusCode === 500;
  const suspects = mayPass ? [] : sent.filter((one) => lessons.isSuspect(one));
  return [
    ...(mayPass && sent.length > 0 ? [{ lowered: NOTHING }] : []),
    ...(reader === "ifCut" && isCut && /tool|function/i.test(why)
      ? [{ lowered: NOTHING, lacksReader: true as const }]
      : []),
    ...triesOf(sent, suspects, TOO_LONG.test(why)).map((lowered) => ({ lowered })),
  ];
}

/** @param label names the model */
export function fileParts(label: string): LanguageModelMiddleware {
  const ask = async <T>(params: Options, call: (params: Options) => PromiseLike<T>): Promise<T> => {
    const files = shownFiles.getStore();
    const places = placesIn(params.prompt);
    if (files === undefined || (places.places.length === 0 && files.reader !== "ifCut"))
      return call(params);
    const lessons = new Lessons(label, files, places);
    const { lowered: known } = lessons;
    const tries: Try[] = [{ lowered: NOTHING }];
    let first: { readonly error: unknown; readonly sent: readonly Sent[] } | undefined;
    for (const one of tries) {
      const forms = await formsOf(places.places, new Map([...known, ...one.lowered]), files);
      try {
        const answer = await call(
          requestOf(first === undefined ? params : withoutKey(params), places, forms, one, files),
        );
        lessons.learn(forms.sent, one.lowered);
        for (const { file } of first?.sent.filter((sent) => one.lowered.has(sent.file.id)) ?? []) {
          const loss = forms.sent.some((sent) => sent.file.id === file.id)
            ? "gets less of"
            : "does not see";
          files.warn(
            `the model ${loss} the file ${JSON.stringify(file.name)}, because it refused the request: ${messageOf(first?.error)}`,
          );
        }
        return answer;
      } catch (error) {
        if (!mayBeTheFiles(error)) throw error;
        if (first === undefined) tries.push(...triesAfter(error, forms, lessons, files));
        first ??= { error, sent: forms.sent };
      }
    }
    throw first?.error;
  };
  return {
    specificationVersion: "v4",
    wrapGenerate: ({ model, params }) => ask(params, (own) => model.doGenerate(own)),
    wrapStream: ({ model, params }) => ask(params, (own) => model.doStream(own)),
  };
}
