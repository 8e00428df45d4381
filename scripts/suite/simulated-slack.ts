/**
 * A simulated Slack on loopback. It sends signed events and clicks to a bot, and notes its posts.
 */
import { createHmac } from "node:crypto";
import { createServer, type Server } from "node:http";
import { text } from "node:stream/consumers";

export const SIGNING_SECRET = "the-secret-of-a-simulated-slack";
const BOT = "UBOT";
const CHANNEL = "C1";

export interface Post {
  readonly thread: string;
  readonly text: string;
  /** As JSON. */
  readonly blocks: string;
  readonly buttons: readonly { readonly text: { readonly text: string } }[];
}

export interface SlackMessage {
  readonly thread: string;
  readonly ts: string;
  readonly text: string;
  readonly mentionsBot?: boolean;
}

export class SimulatedSlack implements AsyncDisposable {
  readonly posts: Post[] = [];
  /** The messages that only one person sees, each after that person's id. */
  readonly ephemerals: string[] = [];
  /** It refuses the posts that contain this text. */
  refusedText: string | undefined;
  refusals = 0;
  readonly #server: Server;
  readonly #botUrl: string;

  constructor(port: number, botUrl: string) {
    this.#botUrl = botUrl;
    this.#server = createServer(async (request, response) => {
      const fields = Object.fromEntries(new URLSearchParams(await text(request)));
      response.setHeader("content-type", "application/json");
      response.end(JSON.stringify(this.#answerCall(request.url ?? "", fields)));
    }).listen(port, "127.0.0.1");
  }

  #answerCall(path: string, fields: Readonly<Record<string, string>>): object {
    const {
      thread_ts: thread = "",
      markdown_text: markdown = "",
      text = markdown,
      blocks = "[]",
      user,
    } = fields;
    switch (path) {
      case "/auth.test":
        return { ok: true, user_id: BOT, bot_id: "B1", user: "desk" };
      case "/users.info":
        return { ok: true, user: { id: user, name: user === BOT ? "desk" : user, profile: {} } };
      case "/chat.postEphemeral":
        this.ephemerals.push(`${user} ${text}`);
        return { ok: true, message_ts: "9.0" };
      case "/chat.postMessage": {
        if (this.refusedText !== undefined && text.includes(this.refusedText)) {
          this.refusals++;
          return { ok: false, error: "service_unavailable" };
        }
        const rows: readonly { readonly elements?: Post["buttons"] }[] = JSON.parse(blocks);
        this.posts.push({
          thread,
          text,
          blocks,
          buttons: rows.flatMap(({ elements = [] }) => elements),
        });
        return { ok: true, channel: CHANNEL, ts: `9.${this.posts.length}` };
      }
      default:
        return { ok: false, error: "unknown_method" };
    }
  }

  /** Returns whether the bot has confirmed it, like `click`. */
  sendEvent({ thread, ts, text, mentionsBot }: SlackMessage, retry: number): Promise<boolean> {
    const words = mentionsBot
      ? { type: "app_mention", text: `<@${BOT}> ${text}` }
      : { type: "message", text };
    const event = { ...words, user: "UCUSTOMER", channel: CHANNEL, ts, thread_ts: thread };
    const body = JSON.stringify({ type: "event_callback", team_id: "T1", event_id: ts, event });
    return this.#sendSigned(body, {
      "content-type": "application/json",
      ...(retry > 0 && { "x-slack-retry-num": String(retry) }),
    });
  }

  click({ thread, buttons }: Post, label: string, user: string): Promise<boolean> {
    const payload = JSON.stringify({
      type: "block_actions",
      user: { id: user },
      channel: { id: CHANNEL },
      message: { ts: "9.0", thread_ts: thread },
      actions: buttons.filter((button) => button.text.text === label),
    });
    return this.#sendSigned(String(new URLSearchParams({ payload })), {
      "content-type": "application/x-www-form-urlencoded",
    });
  }

  async #sendSigned(body: string, given: Readonly<Record<string, string>>): Promise<boolean> {
    const seconds = String(Math.floor(Date.now() / 1_000));
    const signature = createHmac("sha256", SIGNING_SECRET).update(`v0:${seconds}:${body}`);
    const headers = {
      ...given,
      "x-slack-request-timestamp": seconds,
      "x-slack-signature": `v0=${signature.digest("hex")}`,
    };
    const response = await fetch(this.#botUrl, { method: "POST", headers, body });
    await response.body?.cancel();
    return response.ok;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await this.#server[Symbol.asyncDispose]();
  }
}
