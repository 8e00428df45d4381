/**
 * Keeps the open chat as Triad has it: after a reload, after a lost connection, when another
 * tab writes, when a reviewer has decided, and when a research has ended.
 */
import { useAui, useAuiState } from "@assistant-ui/react";
import { useAISDKChat } from "@assistant-ui/react-ai-sdk";
import { useEffect, useEffectEvent, useState } from "react";
import { NotFound, type Opened, openChat } from "./api.ts";

const BACKOFF_MS = 500;
const BACKOFF_MS_MAX = 10_000;

export interface FollowedChat {
  readonly versions: Opened["versions"];
  readonly waitsForStaff: boolean;
  readonly problem: string | undefined;
  /** Set if there are earlier messages. */
  readonly showEarlier: (() => Promise<void>) | undefined;
}

export function useFollowedChat(): FollowedChat {
  const aui = useAui();
  const chat = useAISDKChat();
  const id = useAuiState((state) => state.threadListItem.remoteId);
  const [opened, setOpened] = useState<Opened>();
  const [isOffline, setOffline] = useState(false);
  const isIdle = chat?.status === "ready" || chat?.status === "error";

  const show = useEffectEvent((next: Opened) => {
    if (chat === undefined) return;
    if (
      next.title !== aui.threadListItem.getState().title ||
      (opened && next.updatedAt !== opened.updatedAt)
    )
      void aui.threads.reload();
    // A message that was refused stays, with its error.
    const last = chat.messages.at(-1);
    if (
      chat.error !== undefined &&
      last?.role === "user" &&
      next.messages.every((one) => one.id !== last.id)
    )
      return;
    const earlier = chat.messages.slice(
      0,
      Math.max(0, chat.messages.map((one) => one.id).indexOf(next.messages[0]?.id ?? "")),
    );
    chat.clearError();
    chat.setMessages([...earlier, ...next.messages]);
    setOpened(
      earlier.length === 0 || opened === undefined ? next : withEarlier(next, opened, earlier),
    );
    if (next.running) void chat.resumeStream();
  });
  const leave = useEffectEvent(() => {
    if (opened === undefined) return;
    aui.threads.switchToNewThread();
    void aui.threads.reload();
  });

  useEffect(() => {
    if (id === undefined || !isIdle) return;
    const left = new AbortController();
    const follow = async (): Promise<void> => {
      let failures = 0;
      for (let version: number | undefined; !left.signal.aborted; ) {
        try {
          const next = await openChat(
            id,
            version === undefined ? {} : { since: String(version) },
            left.signal,
          );
          if (next.version !== version && !left.signal.aborted) show(next);
          version = next.version;
          failures = 0;
          setOffline(false);
        } catch (error) {
          if (left.signal.aborted) return;
          if (error instanceof NotFound) return leave();
          setOffline(true);
          version = undefined;
          const backoffMs = Math.min(BACKOFF_MS * 2 ** failures++, BACKOFF_MS_MAX);
          await new Promise((resolve) => setTimeout(resolve, backoffMs));
        }
      }
    };
    void follow();
    return () => left.abort();
  }, [id, isIdle]);

  const before = opened?.next;
  const showEarlier = async (): Promise<void> => {
    const page = await openChat(id ?? "", { before: before ?? "" });
    chat?.setMessages((messages) => [...page.messages, ...messages]);
    setOpened((now) => now && withEarlier(now, page, page.messages));
  };
  return {
    versions: opened?.versions ?? [],
    waitsForStaff: opened?.waitsForStaff === true,
    problem: isOffline
      ? "The connection is lost. Trying again…"
      : isIdle
        ? (chat?.error?.message ?? opened?.error)
        : undefined,
    showEarlier: before === undefined ? undefined : showEarlier,
  };
}

function withEarlier(
  { next: _, ...newest }: Opened,
  { next, versions }: Opened,
  messages: Opened["messages"],
): Opened {
  const earlier = versions.filter(({ message }) => messages.some(({ id }) => id === message));
  return {
    ...newest,
    versions: [...earlier, ...newest.versions],
    ...(next === undefined ? {} : { next }),
  };
}
