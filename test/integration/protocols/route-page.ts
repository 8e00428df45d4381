/** What `useChat` has, without React, in front of any route. Like React, it keeps copies. */
import {
  AbstractChat,
  type ChatState,
  DefaultChatTransport,
  getToolName,
  isToolUIPart,
  lastAssistantMessageIsCompleteWithApprovalResponses,
  lastAssistantMessageIsCompleteWithToolCalls,
  type UIMessage,
} from "ai";

export type Route = (request: Request) => Promise<Response>;

export function createChatState(messages: UIMessage[]): ChatState<UIMessage> {
  const state: ChatState<UIMessage> = {
    status: "ready",
    error: undefined,
    messages: structuredClone(messages),
    snapshot: (thing) => structuredClone(thing),
    pushMessage: (message) => void state.messages.push(structuredClone(message)),
    popMessage: () => void state.messages.pop(),
    replaceMessage: (at, message) => void state.messages.splice(at, 1, structuredClone(message)),
  };
  return state;
}

export class RoutePage extends AbstractChat<UIMessage> {
  sendsByItself = false;

  constructor(route: Route, messages: UIMessage[] = []) {
    const state = createChatState(messages);
    const transport = new DefaultChatTransport({
      api: "http://127.0.0.1/api/chat",
      fetch: (url, init) => route(new Request(url, init)),
    });
    super({ state, transport, sendAutomaticallyWhen: () => this.sendsByItself && this.wouldSend });
  }

  /** Whether the manual's `sendAutomaticallyWhen` holds. */
  get wouldSend(): boolean {
    return (
      lastAssistantMessageIsCompleteWithToolCalls(this) ||
      lastAssistantMessageIsCompleteWithApprovalResponses(this)
    );
  }

  get text(): string {
    return (
      this.error?.message ??
      this.lastMessage?.parts.findLast((part) => part.type === "text")?.text ??
      ""
    );
  }

  get calls() {
    return this.lastMessage?.parts.filter(isToolUIPart) ?? [];
  }

  get states(): Record<string, string> {
    return Object.fromEntries(this.calls.map((call) => [getToolName(call), call.state]));
  }

  /** Answers each open approval. */
  async click(approved: boolean, reason?: string): Promise<void> {
    for (const { state, approval } of this.calls)
      if (state === "approval-requested")
        await this.addToolApprovalResponse({
          id: approval.id,
          approved,
          ...(reason && { reason }),
        });
  }

  async pickDay(): Promise<void> {
    for (const { type, state, toolCallId } of this.calls)
      if (type === "tool-pickDay" && state === "input-available")
        await this.addToolOutput({ tool: "pickDay", toolCallId, output: "MONDAY" });
  }

  /** As an editor that uses `setMessages` and `regenerate`. */
  async rewrite(at: number, text: string): Promise<void> {
    const id = this.messages[at]?.id ?? "";
    this.messages = [
      ...this.messages.slice(0, at),
      { id, role: "user", parts: [{ type: "text", text }] },
    ];
    await this.regenerate();
  }
}
