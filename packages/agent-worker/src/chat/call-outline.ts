/**
 * Detects when a replay of a chat agent has matched a model call with the wrong record.
 *
 * The replay finds a recorded response by the number of the call and not by its prompt, because a
 * prompt may contain the current time or rows from a database. But if the code skips a call in the
 * replay, the next call gets that number. An *outline* tells such calls apart. It has only the
 * features of a call that stay the same when the prompt is built again.
 */
import { crc32 } from "node:zlib";
import type { LanguageModelV4CallOptions, LanguageModelV4Message } from "@ai-sdk/provider";

/** All numbers in an outline are CRC-32 checksums. */
export interface CallOutline {
  /** The checksum of the model, the response format and the number of assistant messages. */
  readonly form: number;
  readonly tools: readonly number[];
  /** The first words of the instructions. */
  readonly instructions: readonly number[];
  /** The checksum of the last message with the role `user`, without times and UUIDs. */
  readonly question: number;
  /** The prompt contains the text of the user's last message. */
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
  // The tools already say what a call is for. So the application may add anything around the user's
  // message.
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

export function readText(message: LanguageModelV4Message | undefined): string {
  const { content = "" } = message ?? {};
  if (typeof content === "string") {
    return content;
  }
  return content.map((part) => (part.type === "text" ? part.text : "")).join("");
}
