/** The chat page. The browser keeps the messages, and Triad sends the latest answer again after a reload. */
import { type UseChatHelpers, useChat } from "@ai-sdk/react";
import {
  getToolName,
  isToolUIPart,
  lastAssistantMessageIsCompleteWithApprovalResponses,
  lastAssistantMessageIsCompleteWithToolCalls,
  type UIMessage,
} from "ai";
import { Children, type ReactNode, useEffect } from "react";
import { createRoot } from "react-dom/client";

if (location.hash === "") history.replaceState(null, "", `#${crypto.randomUUID()}`);
const id = location.hash.slice(1);
const stored: UIMessage[] = JSON.parse(localStorage.getItem(id) ?? "[]");

function Chat(): ReactNode {
  const chat = useChat({
    id,
    messages: stored,
    resume: true,
    sendAutomaticallyWhen: (state) =>
      lastAssistantMessageIsCompleteWithToolCalls(state) || lastAssistantMessageIsCompleteWithApprovalResponses(state),
  });
  const { messages, status, error } = chat;
  useEffect(() => {
    localStorage.setItem(id, JSON.stringify(messages));
    scrollTo(0, document.body.scrollHeight);
  }, [messages]);
  const isBusy = status === "submitted" || status === "streaming";
  return (
    <>
      <h1>Shop</h1>
      <a href="/">New chat</a>
      <div role="log">
        {messages.map((message) => (
          <article key={message.id} className={message.role}>
            {Children.toArray(message.parts.map((part) => shown(part, chat, !isBusy && message === messages.at(-1))))}
          </article>
        ))}
      </div>
      {error && (
        <p role="alert">
          {error.message}
          <button type="button" onClick={() => location.reload()}>
            Reload
          </button>
        </p>
      )}
      <form action={(form) => void chat.sendMessage({ text: String(form.get("text")) })}>
        <input name="text" aria-label="Message" placeholder="I want a refund" autoComplete="off" required />
        <button type="submit" disabled={isBusy}>
          Send
        </button>
        <button type="button" disabled={!isBusy} onClick={() => fetch(`/api/chat/${id}/stop`, { method: "POST" })}>
          Stop
        </button>
      </form>
    </>
  );
}

function shown(part: UIMessage["parts"][number], chat: UseChatHelpers<UIMessage>, canAnswer: boolean): ReactNode {
  if (part.type === "text") return <p>{part.text}</p>;
  if (!isToolUIPart(part)) return null;
  const buttons = (choices: string[], choose: (choice: string) => unknown): ReactNode =>
    choices.map((choice) => (
      <button key={choice} type="button" disabled={!canAnswer} onClick={() => choose(choice)}>
        {choice}
      </button>
    ));
  const tool = getToolName(part);
  if (tool === "ask") {
    const { question, choices } = part.input as { question: string; choices?: string[] };
    const answer = (output: string | null): unknown => output !== null && chat.addToolOutput({ tool, toolCallId: part.toolCallId, output });
    const form = choices ? buttons(choices, answer) : buttons(["Answer"], () => answer(prompt(question)));
    return (
      <p>
        {question} {part.state === "input-available" ? form : <b>{String(part.output)}</b>}
      </p>
    );
  }
  const result = part.state === "output-denied" ? "refused" : (part.errorText ?? JSON.stringify(part.output));
  return (
    <p>
      <code>
        {tool}({JSON.stringify(part.input)}) {result && `→ ${result}`}
      </code>
      {part.state === "approval-requested" &&
        buttons(["Allow", "Refuse"], (choice) => chat.addToolApprovalResponse({ id: part.approval.id, approved: choice === "Allow" }))}
    </p>
  );
}

createRoot(document.getElementById("chat") as HTMLElement).render(<Chat />);
