/**
 * Creates and parses the ids that the chat UI gets for answers, tool calls and questions.
 *
 * `useChat` applies an approval or a tool result to the first message that contains its id. One
 * task can span several assistant messages, which may repeat a call. So all ids in each message
 * after the first get a suffix, called a mark.
 */
import { createHash } from "node:crypto";

const MARK = /[~_][0-9a-f]{8}$/;

export const createMark = (digest: string): string => `~${digest.slice(0, 8)}`;
export const readMark = (id: string): string => MARK.exec(id)?.[0] ?? "";
export const removeMark = (id: string): string => id.replace(MARK, "");

const ANSWER = "answer-";
export const createAnswerId = ({
  task,
  mark,
}: {
  readonly task: string;
  readonly mark: string;
}): string => `${ANSWER}${task}${mark}`;
export const parseAnswerId = (id: string): string | undefined =>
  id.startsWith(ANSWER) ? id.slice(ANSWER.length).replace(/~[0-9a-f]{8}$/, "") : undefined;

const shortHash = (text: string): string =>
  createHash("sha256").update(text).digest("hex").slice(0, 12);

/** The prefix of all portable ids of this task. */
export const createPortablePrefix = (task: string): string => `call_${shortHash(task)}`;

/**
 * Creates a call id that model providers accept, because a route may later send its saved calls to
 * one. Providers require ids that are unique in the chat and have at most 40 letters, digits and
 * underscores.
 */
export const createPortableId = (task: string, id: string, mark = ""): string =>
  `${createPortablePrefix(task)}${shortHash(id)}${mark.replace("~", "_")}`;
