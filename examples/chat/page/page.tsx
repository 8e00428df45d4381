/** A chat page on assistant-ui. Triad has the list of chats and their messages. */
import { useChat } from "@ai-sdk/react";
import {
  type AssistantRuntime,
  AssistantRuntimeProvider,
  useAuiState,
  useRemoteThreadListRuntime,
} from "@assistant-ui/react";
import { useAISDKRuntime } from "@assistant-ui/react-ai-sdk";
import {
  lastAssistantMessageIsCompleteWithApprovalResponses,
  lastAssistantMessageIsCompleteWithToolCalls,
} from "ai";
import { LampDesk, Menu } from "lucide-react";
import { type ReactNode, useEffect, useState } from "react";
import { createRoot } from "react-dom/client";
import { NotFound, newChatId, threadList, transport } from "./api.ts";
import { Sidebar } from "./sidebar.tsx";
import { Thread } from "./thread.tsx";

function useThreadRuntime(): AssistantRuntime {
  const id = useAuiState(
    ({ threadListItem }) => threadListItem.remoteId ?? newChatId(threadListItem.id),
  );
  const chat = useChat({
    id,
    transport,
    sendAutomaticallyWhen: (state) =>
      lastAssistantMessageIsCompleteWithToolCalls(state) ||
      lastAssistantMessageIsCompleteWithApprovalResponses(state),
  });
  return useAISDKRuntime(chat, {
    // A message that is typed while a question is open answers it.
    cancelPendingToolCallsOnSend: false,
    // The result of a research follows another answer, and stays a message of its own.
    joinStrategy: "none",
  });
}

const showInAddress = (id: string | undefined): void =>
  history.replaceState(null, "", id === undefined ? "/" : `/#${id}`);

function App({
  user,
  first,
}: {
  readonly user: string;
  readonly first: string | undefined;
}): ReactNode {
  const runtime = useRemoteThreadListRuntime({
    adapter: threadList,
    runtimeHook: useThreadRuntime,
    initialThreadId: first,
    onThreadIdChange: showInAddress,
  });
  return (
    <AssistantRuntimeProvider runtime={runtime}>
      <Layout user={user} />
    </AssistantRuntimeProvider>
  );
}

function Layout({ user }: { readonly user: string }): ReactNode {
  const thread = useAuiState((state) => state.threadListItem.id);
  const title = useAuiState((state) => state.threadListItem.title) ?? "New chat";
  const [showsList, setShowsList] = useState(false);
  useEffect(() => {
    document.title = `${title} · Lumen`;
  }, [title]);
  return (
    <div className="layout" data-list={showsList}>
      <Sidebar user={user} onLeave={() => setShowsList(false)} />
      <main>
        <header>
          <button
            type="button"
            className="icon narrow"
            aria-label="Show the chats"
            onClick={() => setShowsList(true)}
          >
            <Menu />
          </button>
          <h1>{title}</h1>
        </header>
        <Thread key={thread} user={user} />
      </main>
    </div>
  );
}

function SignIn(): ReactNode {
  return (
    <main className="sign-in">
      <form method="post" action="/sign-in">
        <LampDesk className="logo" />
        <h1>Welcome to Lumen</h1>
        <p>This example asks for no password. The same name opens the same chats in any browser.</p>
        <label htmlFor="name">Your name</label>
        <input id="name" name="name" maxLength={40} autoComplete="off" required />
        <button type="submit" className="primary">
          Sign in
        </button>
      </form>
    </main>
  );
}

/** The chat in the address, if it is this user's. */
async function firstChat(): Promise<string | undefined> {
  const id = location.hash.slice(1);
  try {
    return id === "" ? undefined : (await threadList.fetch(id)).remoteId;
  } catch (error) {
    if (!(error instanceof NotFound)) return id;
    showInAddress(undefined);
    return undefined;
  }
}

async function start(): Promise<void> {
  const { user } = await (await fetch("/api/me")).json();
  const page = user === undefined ? <SignIn /> : <App user={user} first={await firstChat()} />;
  createRoot(document.getElementById("app") as HTMLElement).render(page);
}

void start();
