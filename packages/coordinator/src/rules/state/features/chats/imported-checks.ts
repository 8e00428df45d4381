/**
 * A request may import the earlier messages of a chat. Those marked `needsCheck` must pass the
 * input guardrails like a new message. This appends them to the texts that the guardrails read
 * (`observations`), and then drops or rewrites them by the verdicts.
 */
import { type Heard, type MessageCheck, parsedJson, type StepFinished } from "@triad/protocol";
import { applyRewrite, type InputRecord } from "../../records/input-records.ts";

/** The earlier messages of a request, as the guardrails get them. */
export function listEarlierMessages({
  observations,
  history = [],
  imported = [],
}: InputRecord): Pick<MessageCheck, "observations" | "history"> {
  const texts = imported.flatMap(({ needsCheck, events }) =>
    needsCheck ? (events[0] ?? { by: "user", text: "" }) : [],
  );
  return {
    observations: [
      ...observations,
      ...texts.map(({ text, body }: Heard) => ({ by: "user", text, ...(body && { body }) })),
    ],
    history: [
      ...history,
      ...texts.map((_text, n) => ({ observation: observations.length + n, files: [] })),
    ],
  };
}

/**
 * Drops each refused message and the assistant's reply to it. Tool calls stay, because they have
 * happened.
 */
export function applyImportVerdicts(
  { observations, imported }: InputRecord,
  { dropped, rewritten }: Pick<StepFinished, "dropped" | "rewritten">,
): Pick<InputRecord, "imported"> {
  if (imported === undefined) return {};
  let observationIndex = observations.length - 1;
  let isAfterRefusedMessage = false;
  return {
    imported: imported.map(({ needsCheck, follows, ...message }) => {
      // `shown` is the message as the UI displays it. `key` is a digest by which later requests
      // recognise a message that a route has passed. Such messages may have gaps between them, and
      // `follows` says that there is none before this one.
      const { shown, events, key } = message;
      const isOfUser = events[0]?.by === "user";
      if (needsCheck) observationIndex++;
      const isDropped = needsCheck === true && dropped?.includes(observationIndex) === true;
      if (key !== undefined && (isOfUser || !follows)) isAfterRefusedMessage = false;
      if (needsCheck && isOfUser) isAfterRefusedMessage = isDropped;
      const rewrite =
        needsCheck && rewritten?.find(({ observation }) => observation === observationIndex);
      const redacted = rewrite ? { ...message, shown: replaceText(shown, rewrite.text) } : message;
      if (isDropped) return { ...redacted, events: [] };
      // The key is dropped, because the same text may later be the reply to another message.
      if (isAfterRefusedMessage && events.some(({ by }) => by === "assistant"))
        return { shown, events: events.filter(({ by }) => by !== "assistant") };
      return { ...redacted, events: events.map((event) => applyRewrite(event, rewrite)) };
    }),
  };
}

/** Replaces the text parts of a `UIMessage`, which is given as JSON. */
function replaceText(shown: string, text: string): string {
  const message = Object(parsedJson(shown));
  if (!Array.isArray(message.parts)) return shown;
  const others = message.parts.filter((part: unknown) => Object(part).type !== "text");
  return JSON.stringify({ ...message, parts: [...others, { type: "text", text }] });
}
