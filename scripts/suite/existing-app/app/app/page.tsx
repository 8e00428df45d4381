"use client";
import { useChat } from "@ai-sdk/react";
import { isToolUIPart, lastAssistantMessageIsCompleteWithApprovalResponses } from "ai";

export default function Page() {
  const chat = useChat({
    sendAutomaticallyWhen: lastAssistantMessageIsCompleteWithApprovalResponses,
  });
  const parts = chat.messages.at(-1)?.parts ?? [];
  const asked = parts.filter(isToolUIPart).find((part) => part.state === "approval-requested");
  return (
    <main data-status={chat.status}>
      <p>{chat.error?.message ?? parts.map((part) => (part.type === "text" ? part.text : ""))}</p>
      {asked?.approval && (
        <button
          type="button"
          onClick={() => chat.addToolApprovalResponse({ id: asked.approval.id, approved: true })}
        >
          Allow
        </button>
      )}
      <form action={(form) => void chat.sendMessage({ text: String(form.get("text")) })}>
        <input name="text" aria-label="Message" />
      </form>
    </main>
  );
}
