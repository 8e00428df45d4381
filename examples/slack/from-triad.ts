/**
 * Posts Triad's answers and questions in their threads. Each is confirmed only when Slack has it.
 */

import type { TaskView, WaitingView } from "@triad/client";
import { Actions, Button, Card, CardText, type Chat, type Thread } from "chat";
import { Webhook, WebhookVerificationError } from "standardwebhooks";

type Question = WaitingView & { readonly task: string };

interface Notice {
  readonly type: string;
  readonly data: Pick<TaskView, "replyTo" | "output" | "user"> & { readonly question?: Question };
}

/** A button carries all that its answer needs. */
export interface ButtonValue
  extends Pick<Question, "task" | "step" | "member" | "n" | "questionId"> {
  readonly choice: string;
  /** The user who must answer. Without it, the staff does. */
  readonly onlyFor?: string;
}

const REMEMBER_MS = 24 * 3_600_000;
/** Slack refuses a longer row of buttons, and a longer label. */
const BUTTONS_MAX = 25;
const LABEL_LENGTH_MAX = 75;

/** Slack refuses a section with more than 3,000 characters. */
const splitText = (text: string): string[] => text.match(/.{1,2900}(?:\n|$)|.{1,2900}/gsu) ?? [];

export function createTriadHandler(
  bot: Chat,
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
    const posted = `posted:${request.headers.get("webhook-id")}`;
    if (replyTo?.startsWith("slack:") && !(await bot.getState().get(posted))) {
      await postNotice(bot.thread(replyTo), notice);
      await bot.getState().set(posted, true, REMEMBER_MS);
    }
    return new Response(null, { status: 204 });
  };
}

async function postNotice(thread: Thread, { type, data }: Notice): Promise<void> {
  if (data.question !== undefined) await thread.post(buildQuestionCard(data.question, data.user));
  else if (type !== "task.waiting")
    for (const markdown of splitText(data.output ?? "Sorry, I could not finish that."))
      await thread.post({ markdown });
}

function buildQuestionCard(asked: Question, user: string | undefined): ReturnType<typeof Card> {
  const { task, step, member, n, questionId, answeredBy, choices = [] } = asked;
  const onlyFor = answeredBy === "user" ? user : undefined;
  const buttons = choices.map((choice, index) => {
    const value: ButtonValue = { task, step, member, n, questionId, choice, onlyFor };
    return Button({
      id: `choice-${index}`,
      label: choice.slice(0, LABEL_LENGTH_MAX),
      value: JSON.stringify(value),
    });
  });
  const rows = Map.groupBy(buttons, (_, index) => Math.floor(index / BUTTONS_MAX)).values();
  const texts = splitText(asked.question ?? "The staff must check something in the dashboard.");
  return Card({
    children: [...texts.map((text) => CardText(text)), ...rows.map((row) => Actions(row))],
  });
}
