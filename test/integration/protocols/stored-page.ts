/** A page of a stored chat behind `chatHandler`: what `useChat` has, without React. */
import {
  type ChatHandlerOptions,
  type ChatList,
  chatHandler,
  type OpenedChat,
} from "@triad/client";
import {
  AbstractChat,
  type ChatState,
  DefaultChatTransport,
  getToolName,
  isToolUIPart,
  type UIMessage,
} from "ai";
import { expect, vi } from "vitest";
import type { House } from "./house.ts";

const API = "http://127.0.0.1/api/chat";
export const WAIT_MS = 30_000;

/** The server of one user's pages. */
export class Site {
  readonly fetch: typeof fetch;

  constructor(house: House, user: string, options: ChatHandlerOptions = { history: "stored" }) {
    this.fetch = (url, init) =>
      chatHandler({ url: house.url, token: house.keys.full, user: () => user, ...options })(
        new Request(url, init),
      );
  }

  request(method: string, path: string, body?: unknown): Promise<Response> {
    const sent =
      body === undefined
        ? {}
        : { headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
    return this.fetch(`${API}${path}`, { method, ...sent });
  }

  async json<T>(method: string, path: string, body?: unknown): Promise<T> {
    const answer = await this.request(method, path, body);
    if (!answer.ok) throw new Error(`${answer.status} ${await answer.text()}`);
    return (await answer.json()) as T;
  }

  list(query = ""): Promise<ChatList> {
    return this.json("GET", query);
  }

  open(id: string, query = ""): Promise<OpenedChat<UIMessage>> {
    return this.json("GET", `/${id}${query}`);
  }
}

/** What a page sends of its messages. */
export const BODIES = {
  all: (messages: UIMessage[]) => ({ messages }),
  last: (messages: UIMessage[]) => ({ message: messages.at(-1) }),
  parent: (messages: UIMessage[]) => ({
    message: messages.at(-1),
    parentId: messages.at(-2)?.id ?? null,
  }),
} as const;

export class StoredPage extends AbstractChat<UIMessage> {
  constructor(
    site: Site,
    id: string,
    sends: keyof typeof BODIES = "last",
    messages: UIMessage[] = [],
  ) {
    const state: ChatState<UIMessage> = {
      status: "ready",
      error: undefined,
      messages,
      snapshot: (thing) => structuredClone(thing),
      pushMessage: (message) => void state.messages.push(message),
      popMessage: () => void state.messages.pop(),
      replaceMessage: (at, message) => void state.messages.splice(at, 1, message),
    };
    const transport = new DefaultChatTransport({
      api: API,
      fetch: site.fetch,
      prepareSendMessagesRequest: ({ messages: all, trigger, messageId }) => ({
        body: { id, trigger, messageId, ...BODIES[sends](all) },
      }),
    });
    super({ id, state, transport });
  }

  get text(): string {
    return (
      this.lastMessage?.parts.map((part) => (part.type === "text" ? part.text : "")).join("") ?? ""
    );
  }

  /** The task of the last answer. */
  get task(): string {
    return this.lastMessage?.id.replace(/^answer-|~.*$/g, "") ?? "";
  }

  /**
   * As JSON has them. After `resume`, the SDK also keeps the text of a call's input as `rawInput`.
   */
  get shown(): unknown {
    return JSON.parse(
      JSON.stringify(this.messages, (name, value) => (name === "rawInput" ? undefined : value)),
    );
  }

  /** @param replaced the place of the message that this one replaces */
  async type(text: string, replaced?: number): Promise<string> {
    const messageId = replaced === undefined ? undefined : this.messages[replaced]?.id;
    await this.sendMessage({ text, ...(messageId === undefined ? {} : { messageId }) });
    return this.error?.message ?? this.text;
  }

  /** Answers the open approval, question or tool of the last message, if it has one. */
  async click(approved: boolean): Promise<void> {
    const tools = this.lastMessage?.parts.filter(isToolUIPart) ?? [];
    const asked = tools.find(
      ({ state, providerExecuted }) =>
        state === (providerExecuted ? "approval-requested" : "input-available"),
    );
    if (asked === undefined) return;
    const call = { tool: getToolName(asked), toolCallId: asked.toolCallId };
    if (asked.approval !== undefined)
      await this.addToolApprovalResponse({ id: asked.approval.id, approved });
    else if (call.tool === "ask") await this.addToolOutput({ ...call, output: "Rome" });
    else
      await this.addToolOutput(
        approved
          ? { ...call, output: { city: "Rome" } }
          : { ...call, state: "output-error", errorText: "No." },
      );
    await this.sendMessage();
  }

  shows(text: string): Promise<void> {
    return vi.waitFor(() => expect(this.text).toContain(text), WAIT_MS);
  }
}
