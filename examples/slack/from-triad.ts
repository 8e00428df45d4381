/**
 * Posts Triad's answers and questions in their threads. Each is confirmed only when Slack has it.
 */

import { setTimeout as sleep } from "node:timers/promises";
import type { SlackAdapter } from "@chat-adapter/slack";
import type { Chat } from "chat";
import { Webhook, WebhookVerificationError } from "standardwebhooks";
import type { TaskView, WaitingView } from "triad/client";

type Question = WaitingView & { readonly task: string };

interface Notice {
  readonly type: string;
  readonly data: Pick<TaskView, "task" | "replyTo" | "output" | "user"> & {
    readonly question?: Question;
  };
}

/** A button carries all that its answer needs. */
export interface ButtonValue
  extends Pick<Question, "task" | "step" | "member" | "n" | "questionId"> {
  readonly choice: string;
  /** The user who must answer. Without it, the staff does. */
  readonly onlyFor?: string;
}

const REMEMBER_MS = 24 * 3_600_000;
/** Slack takes one post a second in a channel. */
const POST_PAUSE_MS = 1_000;
/** A post may take 10 s, and must end before Triad repeats its notice after 15 s. */
const POSTING_MS_MAX = 4_500;
/** Slack refuses a longer row of buttons, and a longer label. */
const BUTTONS_MAX = 25;
const LABEL_LENGTH_MAX = 75;

/** Slack refuses a section with more than 3,000 characters. */
const splitText = (text: string): string[] => text.match(/.{1,2900}(?:\n|$)|.{1,2900}/gsu) ?? [];

export function createTriadHandler(
  bot: Chat,
  slack: SlackAdapter,
  secret: string,
): (request: Request) => Promise<Response> {
  const webhook = new Webhook(secret);
  return async (request) => {
    let notice: Notice;
    try {
      notice = webhook.verify(await request.text(), Object.fromEntries(request.headers)) as Notice;
    } catch (error) {
      if (error instanceof WebhookVerificationError) return new Response(null, { status: 401 });
      throw error;
    }
    const { replyTo } = notice.data;
    const posts = replyTo?.startsWith("slack:") ? listPosts(slack, replyTo, notice) : [];
    // A repeated notice goes on after its last piece.
    const key = `posted:${request.headers.get("webhook-id")}`;
    let posted = (await bot.getState().get<number>(key)) ?? 0;
    const endMs = Date.now() + POSTING_MS_MAX;
    for (const [i, post] of posts.slice(posted).entries()) {
      if (i > 0) await sleep(POST_PAUSE_MS);
      if (Date.now() > endMs) return new Response(null, { status: 503 });
      await post();
      await bot.getState().set(key, ++posted, REMEMBER_MS);
    }
    return new Response(null, { status: 204 });
  };
}

function listPosts(
  slack: SlackAdapter,
  thread: string,
  { type, data }: Notice,
): (() => Promise<unknown>)[] {
  if (data.question !== undefined) {
    const { channel, threadTs } = slack.decodeThreadId(thread);
    const blocks = buildQuestionBlocks(data.question, data.user);
    const message = {
      channel,
      thread_ts: threadTs,
      text: "A question waits for an answer.",
      blocks,
    };
    return [() => slack.webClient.chat.postMessage(message)];
  }
  if (type === "task.waiting") return [];
  // A webhook leaves out an output above 64 KiB.
  const withoutOutput =
    type === "task.completed"
      ? `The answer is too long for Slack. Read it with triad tasks show ${data.task}`
      : "Sorry, I could not finish that.";
  const pieces = splitText(data.output ?? withoutOutput);
  return pieces.map((markdown) => () => slack.postMessage(thread, { markdown }));
}

/** The SDK's cards are markup. A person must approve exactly the arguments that the call has. */
function buildQuestionBlocks(asked: Question, user: string | undefined): { type: string }[] {
  const plain = (text: string) => ({ type: "plain_text", text, emoji: false });
  const { task, step, member, n, questionId, answeredBy, choices = [] } = asked;
  const onlyFor = answeredBy === "user" ? user : undefined;
  const buttons = choices.map((choice, index) => {
    const value: ButtonValue = { task, step, member, n, questionId, choice, onlyFor };
    return {
      type: "button",
      action_id: `choice-${index}`,
      text: plain(choice.slice(0, LABEL_LENGTH_MAX)),
      value: JSON.stringify(value),
    };
  });
  const rows = Map.groupBy(buttons, (_, index) => Math.floor(index / BUTTONS_MAX)).values();
  const texts = splitText(asked.question ?? "An operator must check something in the dashboard.");
  if (asked.wholeAt !== undefined)
    texts.push(
      `Read all of it before you answer: in the dashboard, or with triad tasks show ${asked.task}`,
    );
  return [
    ...texts.map((text) => ({ type: "section", text: plain(text) })),
    ...rows.map((elements) => ({ type: "actions", elements })),
  ];
}
