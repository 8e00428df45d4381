/**
 * The ids that a page gets for answers, calls and questions.
 *
 * A page gives a click to the first message that has the id. So if a task has several messages, all
 * ids of a further one end with a mark.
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

/** Begins each portable id of this task. */
export const createPortablePrefix = (task: string): string => `call_${shortHash(task)}`;

/**
 * A route may later send its saved calls to a provider. These want ids that are unique in the chat,
 * of at most 40 letters, digits and underscores.
 */
export const createPortableId = (task: string, id: string, mark = ""): string =>
  `${createPortablePrefix(task)}${shortHash(id)}${mark.replace("~", "_")}`;
