/**
 * A model whose answers are in a file that people can read and edit. One run with the agent's own
 * model writes them. Later runs need neither an endpoint nor a key.
 *
 * An answer is found by the instructions, the prompt, and the tool results so far. If the file has
 * no such request, it is compared again without Triad's notes and ids, without what a summary
 * covers, and without the UUIDs that tools have returned. If that fails too, an error says how to
 * record it.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import {
  encodeModelResponse,
  type Json,
  type ModelAnswer,
  type ModelResponse,
  parsedJson,
  TriadError,
} from "@triad/protocol";
import { z } from "zod";
import type { Asked, Model, ModelRequest } from "../../model.ts";
import { answeringModel, inOnePiece } from "../../models/answering-model.ts";
import { findAcrossSummaries } from "./moved-summary.ts";
import { removeTriadTexts } from "./triad-texts.ts";

/** Every test imports this file, but few use recorded answers. */
const loadYaml = (): typeof import("yaml") => createRequire(import.meta.url)("yaml");

const RECORD = "TRIAD_RECORD";
const HEAD = `# Recorded answers of a model, for tests. You may edit them. To record missing answers, run the tests with ${RECORD}=1.\n`;
const SHOWN_LENGTH = 200;

const json = z.json() as z.ZodType<Json>;
const count = z.number().int().min(0).default(0);
const entrySchema = z.strictObject({
  system: z.string().optional(),
  /** The prompt, or the messages as JSON. */
  asked: z.string(),
  /** The tool calls that came before this request, with their results. */
  after: z.array(z.strictObject({ tool: z.string(), input: json, result: json })).optional(),
  answer: z.string().default(""),
  calls: z
    .array(z.strictObject({ tool: z.string(), input: json, id: z.string().optional() }))
    .optional(),
  cutShort: z.enum(["length", "filter"]).optional(),
  tokensIn: count,
  tokensOut: count,
});
type Entry = z.infer<typeof entrySchema>;

/** A value for `model` of runStep, made by recordedAnswers. */
export interface RecordedAnswers {
  /** The absolute path of the YAML file. */
  readonly answersFile: string;
}

/**
 * A model for tests, whose answers are in a file. Run the tests with `TRIAD_RECORD=1` to record the
 * missing ones.
 * @example
 * const model = recordedAnswers("test/answers.yaml");
 * const chat = testConversation(team, { model });
 */
export function recordedAnswers(file: string | URL): RecordedAnswers {
  return { answersFile: file instanceof URL ? fileURLToPath(file) : resolve(file) };
}

/** @param real asks the agent's own model, only for recording */
export function modelOfAnswers(
  { answersFile }: RecordedAnswers,
  real: (asked: Asked, signal: AbortSignal) => Promise<ModelResponse>,
): Model {
  const answerTo = async (
    { request, released: buildLegacyRequest }: Asked,
    signal: AbortSignal,
  ): Promise<ModelAnswer> => {
    const question = toRequestKey(request);
    const entries = readEntries(answersFile);
    const findEntry = (sought: RequestKey): Entry | undefined =>
      entries.find((entry) => isSameRequest(entry, sought)) ??
      entries.find((entry) => isSameRequest(normalize(entry), normalize(sought)));
    const match =
      findEntry(question) ?? (buildLegacyRequest && findEntry(toRequestKey(buildLegacyRequest())));
    if (match !== undefined) return entryToAnswer(match);
    // While answers are recorded, a request that differs only in a note gets its own.
    if (!process.env[RECORD]) {
      const similar =
        findWithoutNotes(entries, question) ??
        (buildLegacyRequest && findWithoutNotes(entries, toRequestKey(buildLegacyRequest()))) ??
        findAcrossSummaries(entries.map(normalize), normalize(question)) ??
        findWithOtherUuids(entries, question);
      if (similar === undefined) throw createMissError(answersFile, question);
      return entryToAnswer(similar);
    }
    const answer = encodeModelResponse(await real({ request }, signal));
    // Read again, because other calls may have been recorded in the meantime.
    write(answersFile, [...readEntries(answersFile), { ...question, ...answerToEntry(answer) }]);
    return answer;
  };
  return { ...answeringModel("recorded answers", inOnePiece(answerTo)), findsByResults: true };
}

type RequestKey = Pick<Entry, "system" | "asked" | "after">;

function toRequestKey({ system, prompt, messages, rounds = [] }: ModelRequest): RequestKey {
  const after = rounds.flatMap(({ calls, results }) =>
    calls.map(({ name, input }, i) => ({ tool: name, input, result: results[i] ?? null })),
  );
  const replies = rounds.flatMap(({ text, reply }) => (reply === undefined ? [] : [text, reply]));
  return {
    ...(system === undefined ? {} : { system }),
    asked: [messages === undefined ? prompt : JSON.stringify(messages), ...replies].join("\n\n"),
    ...(after.length === 0 ? {} : { after }),
  };
}

const isSameRequest = (a: RequestKey, b: RequestKey): boolean =>
  JSON.stringify([a.system, a.asked, a.after]) === JSON.stringify([b.system, b.asked, b.after]);

const IGNORED_FIELDS: ReadonlySet<string> = new Set(["providerOptions", "toolCallId", "input"]);

/**
 * Normalizes a request for comparison. A file keeps only the text and the calls of an answer, so a
 * replayed history lacks the reasoning that the recorded one had. Files of release 0.8.0 and
 * earlier also lack the ids of calls.
 */
function normalize<T extends RequestKey>(question: T): T {
  const messages = parsedJson(question.asked);
  if (!Array.isArray(messages)) return question;
  const asked = JSON.stringify(
    messages,
    function (this: { readonly type?: string }, name, field: unknown) {
      if (IGNORED_FIELDS.has(name) && /^(text|tool-call|tool-result)$/.test(this.type ?? ""))
        return undefined;
      // An answer with reasoning is a list of parts, and the same answer without it is a string.
      if (name === "content" && typeof field === "string") return [{ type: "text", text: field }];
      return name === "content" && Array.isArray(field)
        ? field.filter((part: typeof this | null) => part?.type !== "reasoning")
        : field;
    },
  );
  return { ...question, asked };
}

/**
 * Of several entries that differ only in their notes, returns the one with the most similar words.
 */
function findWithoutNotes(entries: readonly Entry[], sought: RequestKey): Entry | undefined {
  const identify = (question: RequestKey): string => {
    const { system = null, asked, after = null } = normalize(question);
    return JSON.stringify(removeTriadTexts([system, asked, after]));
  };
  const listWords = (question: RequestKey): Set<string> =>
    new Set(JSON.stringify([normalize(question).asked, question.after]).match(/[\p{L}\p{N}]+/gu));
  const [identity, words] = [identify(sought), listWords(sought)];
  const countOtherWords = (entry: Entry): number => {
    const entryWords = listWords(entry);
    return [...entryWords, ...words].filter((word) => entryWords.has(word) !== words.has(word))
      .length;
  };
  return entries
    .filter((entry) => identify(entry) === identity)
    .sort((a, b) => countOtherWords(a) - countOtherWords(b))[0];
}

const UUID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g;

/**
 * Finds an entry that differs only in the UUIDs that tools have returned, and gives it those of this
 * run. Release 0.9.0 has derived other values for `turn.uuid()` in a chat agent's tool.
 */
function findWithOtherUuids(entries: readonly Entry[], sought: RequestKey): Entry | undefined {
  const uuids = listReturnedUuids(sought);
  const translate = (entry: Entry): Entry => {
    const recorded = listReturnedUuids(entry);
    return JSON.parse(
      JSON.stringify(entry).replace(UUID, (one) => uuids[recorded.indexOf(one)] ?? one),
    );
  };
  return uuids.length === 0 ? undefined : findWithoutNotes(entries.map(translate), sought);
}

/** Leaves out the UUIDs of the user's messages, which a tool has only repeated. */
function listReturnedUuids({ asked, after = [] }: RequestKey): readonly string[] {
  const parsed = parsedJson(asked);
  const messages = Array.isArray(parsed) ? parsed : [{ role: "user", content: asked }];
  const { tool = [], user = [] } = Object.groupBy(messages, (one) => String(Object(one).role));
  const userText = JSON.stringify(user);
  const returned = JSON.stringify([tool, after.map(({ result }) => result)]).match(UUID);
  return [...new Set(returned)].filter((uuid) => !userText.includes(uuid));
}

function entryToAnswer({ answer, calls = [], cutShort, tokensIn, tokensOut }: Entry): ModelAnswer {
  return {
    text: answer,
    tokensIn,
    tokensOut,
    ...(calls.length === 0
      ? {}
      : {
          calls: calls.map(({ tool, input, id }, i) => ({
            id: id ?? `call-${i + 1}`,
            name: tool,
            input,
          })),
        }),
    ...(cutShort === undefined ? {} : { cutShort }),
  };
}

function answerToEntry({
  text,
  calls,
  cutShort,
  tokensIn,
  tokensOut,
}: ModelAnswer): Omit<Entry, keyof RequestKey> {
  return {
    answer: text,
    ...(calls === undefined
      ? {}
      : { calls: calls.map(({ name, input, id }) => ({ tool: name, input, id })) }),
    ...(cutShort === undefined ? {} : { cutShort }),
    tokensIn,
    tokensOut,
  };
}

/** @throws TriadError TRIAD_MODEL_UNKNOWN if the file is invalid */
function readEntries(file: string): readonly Entry[] {
  if (!existsSync(file)) return [];
  try {
    return z.array(entrySchema).parse(loadYaml().parse(readFileSync(file, "utf8")) ?? []);
  } catch (cause) {
    const why = cause instanceof z.ZodError ? z.prettifyError(cause) : String(cause);
    throw new TriadError(
      "TRIAD_MODEL_UNKNOWN",
      `the answers in ${file} cannot be read: ${why}`,
      undefined,
      { cause },
    );
  }
}

function write(file: string, entries: readonly Entry[]): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(
    file,
    HEAD + loadYaml().stringify(entries, { lineWidth: 0, blockQuote: "literal" }),
  );
}

function createMissError(file: string, { asked, after }: RequestKey): TriadError {
  const what = `${JSON.stringify(asked.slice(0, SHOWN_LENGTH))}${after === undefined ? "" : `, after ${after.length} tool calls`}`;
  return new TriadError(
    "TRIAD_REPLAY_MISS",
    `${file} has no answer to ${what}; run the test once with ${RECORD}=1 to record it`,
  );
}
