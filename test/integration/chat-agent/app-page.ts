/** A page of teams/chat-app.ts, with the chat client of its own version of `ai`. */
import type { RunChatOptions, TriadClient } from "@triad/client";
import { type AbstractChat, isToolUIPart, type UIMessage, type UIMessageChunk } from "ai";
import { createChatState } from "../protocols/route-page.ts";
import { chat, SDKS, type Settings } from "../teams/chat-app.ts";
import { createTurnWithoutTriad } from "./without-triad.ts";
import { World } from "./world.ts";

export class AppPage {
  readonly world = new World();
  readonly user = crypto.randomUUID();
  /** Of all its requests. */
  readonly chunks: UIMessageChunk[] = [];
  chat: AbstractChat<UIMessage>;
  options: Partial<RunChatOptions> = {};
  private readonly client: TriadClient | undefined;
  private readonly body: Settings;

  /** Without a client, the route calls the AI SDK itself. */
  constructor(client: TriadClient | undefined, settings: Partial<Settings> = {}) {
    this.client = client;
    this.body = { url: this.world.url, version: 7, provider: "anthropic", has: [], ...settings };
    this.chat = this.load([]);
  }

  get calls() {
    return this.chat.lastMessage?.parts.filter(isToolUIPart) ?? [];
  }

  get texts(): readonly string[] {
    return (
      this.chat.lastMessage?.parts.flatMap((part) => (part.type === "text" ? part.text : [])) ?? []
    );
  }

  say(...plan: World["plan"]): Promise<void> {
    this.world.plan = plan;
    return this.chat.sendMessage({ text: "Hello." });
  }

  /** Answers all approvals and calls of the page, and sends nothing. Returns a copy of the messages. */
  async click(approved = true): Promise<UIMessage[]> {
    for (const { state, approval, toolCallId } of this.calls) {
      if (state === "approval-requested") {
        await this.chat.addToolApprovalResponse({ id: approval.id, approved });
      } else if (state === "input-available") {
        await this.chat.addToolOutput({ tool: "draw", toolCallId, output: "drawn" });
      }
    }
    return structuredClone(this.chat.messages);
  }

  /** The chat gets a new id. */
  reload(messages: UIMessage[] = this.chat.messages): void {
    this.chat = this.load(messages);
  }

  /** A request that the page does not show, as from another tab. */
  async request(
    messages: UIMessage[],
    options: Partial<RunChatOptions> = {},
    client = this.client,
  ): Promise<UIMessageChunk[]> {
    return Array.fromAsync(
      await (client as TriadClient).runChat({ ...this.describe(messages), ...options }),
    );
  }

  private describe(messages: UIMessage[]): RunChatOptions {
    const { user, body, options } = this;
    return { id: this.chat.id, agent: "assistant", user, messages, body, ...options };
  }

  private async route(messages: UIMessage[]): Promise<Response> {
    const answer = await (this.client?.runChat(this.describe(messages)) ??
      chat({
        id: this.chat.id,
        messages,
        body: this.body,
        turn: createTurnWithoutTriad(SDKS[this.body.version]),
      }));
    return answer instanceof Response
      ? answer
      : SDKS[this.body.version].createUIMessageStreamResponse({ stream: answer as ReadableStream });
  }

  private load(messages: UIMessage[]): AbstractChat<UIMessage> {
    const sdk = SDKS[this.body.version];
    const { chunks } = this;
    class Transport extends sdk.DefaultChatTransport<UIMessage> {
      override processResponseStream(stream: ReadableStream<Uint8Array>) {
        const watch = new TransformStream<UIMessageChunk, UIMessageChunk>({
          transform(chunk, controller) {
            chunks.push(structuredClone(chunk));
            controller.enqueue(chunk);
          },
        });
        return super.processResponseStream(stream).pipeThrough(watch);
      }
    }
    const transport = new Transport({
      fetch: (_url, init) => this.route(JSON.parse(String(init?.body)).messages),
    });
    return new (class extends sdk.AbstractChat<UIMessage> {})({
      state: createChatState(messages),
      transport,
    });
  }
}
