/**
 * The page: it equals the stored chat, and each call ends. people/chat-page.ts checks as it goes
 * that each click is sent, and that an idle page sends nothing.
 */
import { getToolName, isTextUIPart, isToolUIPart, type UIMessage } from "ai";
import type { OpenedChat } from "triad/client";
import type { Play } from "../play.ts";

/** Without these fields, the chat has no message yet. */
export type StoredChat = Partial<
  Pick<OpenedChat, "running" | "versions"> & { messages: UIMessage[] }
>;

/** What a reader sees of a message: its text, and its calls in any order. */
export function describeMessage(message: UIMessage | undefined): string {
  const parts = message?.parts ?? [];
  const text = parts
    .filter(isTextUIPart)
    .map((part) => part.text)
    .join("");
  const calls = parts.filter(isToolUIPart).map((call) => {
    const receipt = JSON.stringify(call.output ?? null).match(/receipt\d+/) ?? [];
    return [getToolName(call), call.state, ...receipt].join(":");
  });
  return [text.replaceAll(/\s+/g, " "), ...calls.sort()].join(" | ");
}

/** The page has followed this answer to the model's last words. */
const isFinished = (message: UIMessage | undefined): message is UIMessage =>
  describeMessage(message).includes("Finished");

/** An idle page learns neither of a new question of a background task, nor of an answer elsewhere. */
const omitBackgroundQuestions = (message: UIMessage): UIMessage => ({
  ...message,
  parts: message.parts.filter(
    (part) => !isToolUIPart(part) || !part.toolCallId.startsWith("background_"),
  ),
});

export function checkShownMessages(play: Play, messages: readonly UIMessage[]): void {
  const leak = messages.find((message) => JSON.stringify(message).includes("question-for-staff"));
  if (leak) play.trace.fail("privacy/staff-question", describeMessage(leak));
  const last = messages.at(-1);
  if (isFinished(last)) checkCallsHaveEnded(play, omitBackgroundQuestions(last));
}

/** @param streamed the page's last message */
export function checkStoredChat(
  play: Play,
  { messages = [], running }: StoredChat,
  streamed: UIMessage | undefined,
): void {
  const { trace, tasks } = play;
  checkShownMessages(play, messages);
  const ids = messages.map(({ id }) => id);
  if (running) trace.fail("page/still-running", "all tasks have ended");
  if (new Set(ids).size < ids.length) trace.fail("page/id-twice", ids.join());
  // A typed answer splits a task's message, and only its last piece goes on.
  for (const { task } of tasks.rows)
    checkCallsHaveEnded(
      play,
      messages.findLast(({ id }) => id.includes(task)),
    );
  // Only Stop stores the text that a step has streamed, and a deletion that cancels it does not.
  if (!isFinished(streamed) || play.isDeleting) return;
  const answer = omitBackgroundQuestions(streamed);
  const stored = describeMessage(
    messages.map(omitBackgroundQuestions).find(({ id }) => id === streamed.id),
  );
  // A stream ends with this notice if an undo then waits for an operator. It is never stored.
  const shown = describeMessage(answer).replace(/A reviewer is being asked\.(?= \||$)/, "");
  if (stored !== shown && stored !== describeMessage(removeEarlierCalls(answer, messages)))
    trace.fail("page/differs-from-stored", `${shown}, but stored: ${stored}`);
}

/**
 * A typed message repeats the open calls in the next piece of the answer. If one of them ends
 * before the question does, the stored chat has it only in an earlier piece.
 */
function removeEarlierCalls(streamed: UIMessage, stored: readonly UIMessage[]): UIMessage {
  const isSame = (a: string, b: string): boolean => a.split("~")[0] === b.split("~")[0];
  const pieces = stored.filter(({ id }) => id !== streamed.id && isSame(id, streamed.id));
  const earlier = pieces.flatMap(({ parts }) => parts.filter(isToolUIPart));
  const own = stored.find(({ id }) => id === streamed.id)?.parts.filter(isToolUIPart) ?? [];
  const isEarlier = (part: UIMessage["parts"][number]): boolean =>
    isToolUIPart(part) &&
    !own.some(({ toolCallId }) => toolCallId === part.toolCallId) &&
    earlier.some(
      ({ toolCallId, state }) => isSame(part.toolCallId, toolCallId) && part.state === state,
    );
  return { ...streamed, parts: streamed.parts.filter((part) => !isEarlier(part)) };
}

function checkCallsHaveEnded({ trace }: Play, message: UIMessage | undefined): void {
  if (message?.parts.filter(isToolUIPart).some(({ state }) => !state.startsWith("output-")))
    trace.fail("page/call-stays-open", describeMessage(message));
}
