/** Passes messages and clicks from Slack to Triad. Each is confirmed only when Triad has it. */
import { hash } from "node:crypto";
import type { SlackEvent } from "@chat-adapter/slack";
import type { ActionEvent, Chat, Message, Thread } from "chat";
import { type TriadClient, TriadError } from "triad/client";
import type { ButtonValue } from "./from-triad.ts";

/** Slack waits for three seconds. */
const limitTime = () => ({ signal: AbortSignal.timeout(2_500) });

const hasCode = (error: unknown, code: string): boolean =>
  error instanceof TriadError && error.code === code;

/** The ids of some platforms are too long for a conversation. `replyTo` takes them as they are. */
const nameConversation = (thread: Thread): string =>
  `thread-${hash("sha256", thread.id).slice(0, 32)}`;

export function createSlackHandler(
  bot: Chat,
  triad: TriadClient,
  staff: readonly string[],
): (request: Request) => Promise<Response> {
  bot.onNewMention((thread, message) => submitMessage(triad, thread, message));
  bot.onNewMessage(/\S/, async (thread, message) => {
    if (message.author.isBot !== true && (await hasJoined(triad, thread)))
      await submitMessage(triad, thread, message);
  });
  bot.onAction(async (click) => {
    const outcome = await answerQuestion(triad, click, staff);
    await click.thread?.postEphemeral(click.user, outcome, { fallbackToDM: false });
  });

  return async (request) => {
    // The SDK would drop the repetition of an event whose first try has failed. Triad knows better
    // which messages it has.
    request.headers.delete("x-slack-retry-num");
    const work: Promise<unknown>[] = [];
    const response = await bot.webhooks.slack(request, {
      deduplicate: false,
      propagateHandlerErrors: true,
      waitUntil: (promise) => work.push(promise),
    });
    while (work.length > 0) await Promise.all(work.splice(0));
    return response;
  };
}

/** The bot takes part in a thread as long as Triad has its conversation. */
async function hasJoined(triad: TriadClient, thread: Thread): Promise<boolean> {
  try {
    await triad.conversation(nameConversation(thread), { last: 1, ...limitTime() });
    return true;
  } catch (error) {
    if (hasCode(error, "TRIAD_CONVERSATION_NOT_FOUND")) return false;
    throw error;
  }
}

/** The SDK's own `text` has lost all that looks like markup, such as the stars of 20*30*40. */
async function readText({ text = "" }: SlackEvent, { adapter }: Thread): Promise<string> {
  const readLink = async (link: string): Promise<string> => {
    const [target = "", ...words] = link.split("|");
    const label = words.join("|");
    if (target.startsWith("@"))
      return `@${(await adapter.getUser?.(target.slice(1)))?.userName ?? target.slice(1)}`;
    return label === "" || label === target ? target : `${label} (${target})`;
  };
  // Slack puts links and mentions in angle brackets, and escapes those that a person writes.
  const pieces = text
    .split(/<([^<>]+)>/)
    .map((piece, i) => (i % 2 === 0 ? piece : readLink(piece)));
  return (await Promise.all(pieces))
    .join("")
    .replaceAll("&lt;", "<")
    .replaceAll("&gt;", ">")
    .replaceAll("&amp;", "&");
}

async function submitMessage(
  triad: TriadClient,
  thread: Thread,
  { id, raw, author }: Message,
): Promise<void> {
  const conversation = nameConversation(thread);
  const request = {
    input: (await readText(raw as SlackEvent, thread)) || "(a message without text)",
    conversation,
    user: `slack:${author.userId}`,
    replyTo: thread.id,
    idempotencyKey: `${conversation} ${id}`,
  };
  try {
    await triad.submit(request, limitTime());
  } catch (error) {
    // Triad has this message. The names in its text may differ this time.
    if (!hasCode(error, "TRIAD_IDEMPOTENCY_CONFLICT")) throw error;
  }
}

/** Returns what the person who clicked is told. */
async function answerQuestion(
  triad: TriadClient,
  { value = "", user }: ActionEvent,
  staff: readonly string[],
): Promise<string> {
  const { task, choice, onlyFor, ...question }: ButtonValue = JSON.parse(value);
  const by = `slack:${user.userId}`;
  if (onlyFor === undefined && !staff.includes(user.userId))
    return "Only a reviewer can answer this.";
  if (onlyFor !== undefined && onlyFor !== by) return "This question is for somebody else.";
  try {
    await triad.answer(task, choice, { ...question, by, ...limitTime() });
    return `You have answered: ${choice}`;
  } catch (error) {
    if (hasCode(error, "TRIAD_EFFECT_NOT_WAITING") || hasCode(error, "TRIAD_TASK_NOT_FOUND"))
      return "This question is closed.";
    throw error;
  }
}
