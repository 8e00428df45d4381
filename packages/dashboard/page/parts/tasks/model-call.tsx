/**
 * Shows a model call as its messages. Long instructions are collapsed, and so are the messages that
 * an earlier call of the step has already shown.
 */
import {
  type CallMessage,
  type DecodedModelCall,
  describeEarlyEnd,
  describeParts,
  formatMessage,
  type Json,
  type PartWords,
  parsedJson,
} from "@triad/protocol/words";
import { plural } from "../../format.ts";
import { indentJson } from "../../indent-json.ts";
import { LongText } from "../values/long-text.tsx";
import { NamedValues } from "../values/named-values.tsx";

const FOLDED_LENGTH = 240;
/** Of a long conversation, only the last messages are shown at first. */
const MESSAGES_SHOWN = 6;
const PART_LABELS = {
  text: "",
  thought: "thinks",
  call: "calls",
  result: "result of",
  file: "file",
} as const;

function Part({
  role,
  part: { kind, text, tool },
}: {
  readonly role: string;
  readonly part: PartWords;
}) {
  const value = kind === "call" ? parsedJson(text) : undefined;
  const body =
    value === undefined ? (
      <LongText text={kind === "result" ? indentJson(text) : text} label={`Message: ${role}`} />
    ) : (
      <NamedValues of={value} />
    );
  const isFolded = (role === "system" || kind === "thought") && text.length > FOLDED_LENGTH;
  return (
    <>
      {kind === "text" ? null : (
        <p class="quiet">
          {PART_LABELS[kind]} <strong>{tool}</strong>
        </p>
      )}
      {isFolded ? (
        <details>
          <summary class="one-line" dir="auto">
            {text.slice(0, FOLDED_LENGTH)}
          </summary>
          {body}
        </details>
      ) : (
        body
      )}
    </>
  );
}

function Messages({
  of: messages,
  label,
}: {
  readonly of: readonly CallMessage[];
  readonly label: string;
}) {
  return (
    <ol class="messages" aria-label={label}>
      {messages.map(({ role, parts }, i) => (
        <li key={i} data-role={role}>
          <span class="role">{role}</span>
          <div>
            {describeParts({ role, parts }).map((part, n) => (
              <Part key={n} role={role} part={part} />
            ))}
          </div>
        </li>
      ))}
    </ol>
  );
}

/** @param before the step's previous call */
export function ModelCall({
  call,
  before,
}: {
  readonly call: DecodedModelCall;
  readonly before: DecodedModelCall | undefined;
}) {
  const { messages: sent, response, settings } = call;
  const earlyEndWarning = response && describeEarlyEnd(response);
  const previousMessages = [before?.messages ?? [], before?.response?.message ?? []]
    .flat()
    .map(formatMessage);
  const firstNew = sent.findIndex((one, i) => formatMessage(one) !== previousMessages[i]);
  const collapsedCount = Math.max(
    0,
    firstNew < 0 ? sent.length - 1 : firstNew,
    sent.length - MESSAGES_SHOWN,
  );
  return (
    <div class="model-call">
      {collapsedCount === 0 ? null : (
        <details>
          <summary>{plural(collapsedCount, "earlier message")}</summary>
          <Messages of={sent.slice(0, collapsedCount)} label="Earlier messages" />
        </details>
      )}
      <Messages of={sent.slice(collapsedCount)} label="Sent to the model" />
      {response === undefined ? null : (
        <div class="model-answer">
          <Messages of={[response.message]} label="Model's answer" />
        </div>
      )}
      {earlyEndWarning === undefined ? null : <p class="tone-warn">{earlyEndWarning}</p>}
      {Object.keys(settings).length === 0 ? null : (
        <details>
          <summary>Tools and settings</summary>
          <NamedValues of={settings as Json} />
        </details>
      )}
    </div>
  );
}
