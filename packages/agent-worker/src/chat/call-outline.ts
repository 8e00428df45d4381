/**
 * A replay finds a model's answer by the call's number, because a prompt may have the time in it, or
 * rows of a database. If the code skips a call, the next one has that number. An outline tells such
 * calls apart. It has only what stays the same when a prompt is built again.
 */
import { crc32 } from "node:zlib";
import type { LanguageModelV4CallOptions, LanguageModelV4Message } from "@ai-sdk/provider";

/** Its numbers are checksums. */
export interface CallOutline {
  /** Of the model, the format of its answer, and the number of the assistant's messages. */
  readonly form: number;
  readonly tools: readonly number[];
  /** The first words of the instructions. */
  readonly instructions: readonly number[];
  /** Of the last message with the role `user`, without times and UUIDs. */
  readonly question: number;
  /** The prompt has the user's own last words. */
  readonly quotesUser: boolean;
}

const WORDS_KEPT = 24;
const SHARED_WORDS_MIN = 0.7;
const TIME_OR_ID =
  /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|\d\d?:\d\d(?::\d\d(?:\.\d+)?)?|\b1\d{12}\b/gi;

export function outlineCall(
  label: string,
  { prompt, tools = [], responseFormat }: LanguageModelV4CallOptions,
  userText: string,
): CallOutline {
  const { system = [], user = [], assistant = [] } = Object.groupBy(prompt, ({ role }) => role);
  const words = readText(system[0])
    .slice(0, 1_000)
    .match(/\p{L}+/gu);
  return {
    form: crc32(JSON.stringify([label, responseFormat?.type ?? "text", assistant.length])),
    tools: tools.slice(0, WORDS_KEPT).map(({ name }) => crc32(name)),
    instructions: [...new Set(words)].slice(0, WORDS_KEPT).map((word) => crc32(word)),
    question: crc32(readText(user.at(-1)).replaceAll(TIME_OR_ID, "")),
    quotesUser: user.findLast((message) => readText(message).includes(userText)) !== undefined,
  };
}

export function isSameCall(recorded: CallOutline, now: CallOutline): boolean {
  if (recorded.form !== now.form) {
    return false;
  }
  const hasSameQuestion = recorded.question === now.question;
  if (now.tools.length === 0) {
    return hasSameQuestion && areAlike(recorded.instructions, now.instructions);
  }
  // Its tools say what a call is for. So an application may add anything around the user's words.
  const answersUser = recorded.quotesUser && now.quotesUser;
  return areAlike(recorded.tools, now.tools) && (hasSameQuestion || answersUser);
}

function areAlike(before: readonly number[], now: readonly number[]): boolean {
  const fewest = Math.min(before.length, now.length);
  if (fewest === 0) {
    return before.length === now.length;
  }
  return before.filter((word) => now.includes(word)).length >= SHARED_WORDS_MIN * fewest;
}

function readText(message: LanguageModelV4Message | undefined): string {
  const { content = "" } = message ?? {};
  if (typeof content === "string") {
    return content;
  }
  return content.map((part) => (part.type === "text" ? part.text : "")).join("");
}
