import {
  AbstractChat,
  type ChatInit,
  type ChatState,
  DefaultChatTransport,
  isToolUIPart,
  lastAssistantMessageIsCompleteWithApprovalResponses,
  lastAssistantMessageIsCompleteWithToolCalls,
  type UIMessage,
} from "ai";
import { expect, vi } from "vitest";
import type { House } from "./house.ts";

/** What `useChat` has, without React. */
export class Page extends AbstractChat<UIMessage> {
  constructor(
    house: Pick<House, "url" | "fetchWith"> & { readonly keys: { readonly full: string } },
    id: string,
    model: string,
    key = house.keys.full,
    more: Pick<ChatInit<UIMessage>, "onToolCall" | "onData"> = {},
  ) {
    const state: ChatState<UIMessage> = {
      status: "ready",
      error: undefined,
      messages: [],
      snapshot: (thing) => structuredClone(thing),
      pushMessage: (message) => void state.messages.push(message),
      popMessage: () => void state.messages.pop(),
      replaceMessage: (at, message) => void state.messages.splice(at, 1, message),
    };
    super({
      ...more,

      id,
      state,
      transport: new DefaultChatTransport({
        api: "/v1/chat",
        fetch: (path, init) => house.fetchWith(key)(`${house.url}${path}`, init),
        body: { model },
      }),
      sendAutomaticallyWhen: (chat) =>
        lastAssistantMessageIsCompleteWithToolCalls(chat) ||
        lastAssistantMessageIsCompleteWithApprovalResponses(chat),
    });
  }

  get text(): string {
    return (
      this.lastMessage?.parts.map((part) => (part.type === "text" ? part.text : "")).join("") ?? ""
    );
  }

  tool(message = -1) {
    return this.messages.at(message)?.parts.findLast(isToolUIPart);
  }

  async type(text: string): Promise<string> {
    await this.sendMessage({ text });
    return this.error?.message ?? this.text;
  }

  shows(text: string): Promise<void> {
    return vi.waitFor(
      () => expect([this.status, this.text]).toEqual(["ready", expect.stringContaining(text)]),
      20_000,
    );
  }
}
