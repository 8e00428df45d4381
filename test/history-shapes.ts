/** What routes do to a chat before they pass it to a model. */
import type { UIMessage } from "ai";

export type Shape = (messages: UIMessage[]) => UIMessage[];

/** Changes the parts of each answer before the last message. */
const changeAnswers =
  (change: (parts: UIMessage["parts"]) => UIMessage["parts"]): Shape =>
  (messages) =>
    messages.map((message) =>
      message.role === "assistant" && message !== messages.at(-1)
        ? { ...message, parts: change(message.parts) }
        : message,
    );
const keepExchanges =
  (count: number): Shape =>
  (messages) =>
    messages.slice(messages.flatMap(({ role }, at) => (role === "user" ? at : [])).at(-count));

export const SHAPES = {
  whole: (messages) => messages,
  onlyTexts: changeAnswers((parts) => parts.filter(({ type }) => type === "text").slice(-1)),
  withNotes: changeAnswers((parts) =>
    parts.map((part) => (part.type === "text" ? { ...part, text: `${part.text} (read)` } : part)),
  ),
  window: keepExchanges(2),
  withGap: (messages) => (messages.length > 6 ? messages.toSpliced(2, 2) : messages),
  summarized: (messages) => [
    { id: "ask", role: "user", parts: [{ type: "text", text: "Sum it up." }] },
    {
      id: "sum",
      role: "assistant",
      parts: [{ type: "text", text: `${Math.ceil(messages.length / 4)}` }],
    },
    ...keepExchanges(2)(messages),
  ],
} satisfies Record<string, Shape>;
