/** Mocks of `useChat` and React's hooks for a component that renders once, on the SDK's own chat class. */
import { AbstractChat, type ChatInit, type UIMessage } from "ai";
import { createChatState } from "../../protocols/route-page.ts";

export class MountedChat extends AbstractChat<UIMessage> {
  /** Settles when the automatic resume has ended. */
  resumed: Promise<void> = Promise.resolve();

  setMessages(messages: UIMessage[]): void {
    this.messages = messages;
  }
}

export const useMemo = <T>(compute: () => T): T => compute();
export const useRef = <T>(current: T): { current: T } => ({ current });

export function useChat(options: ChatInit<UIMessage> & { readonly resume: boolean }): MountedChat {
  const chat = new MountedChat({ ...options, state: createChatState(options.messages ?? []) });
  if (options.resume) {
    // React runs effects after the render.
    chat.resumed = Promise.resolve().then(() => chat.resumeStream());
  }
  return chat;
}
