/**
 * Reads a recorded call of a model as messages, whether `turn.generate` made it, or the AI SDK and
 * the frameworks that build on it.
 */
import type { EffectView } from "../api/api-types.ts";
import type { Json } from "../text/json.ts";
import { jsonBeginning, parsedJson } from "../text/json-beginning.ts";

interface MessagePart {
  /**
   * `call`: a tool's arguments. `result`: what it returned. `file`: its type, without the content.
   */
  readonly kind: "text" | "thought" | "call" | "result" | "file";
  readonly text: string;
  readonly tool?: string;
}

export interface ModelMessage {
  /**
   * system, user, assistant or tool. Empty for a note about messages that the log does not have.
   */
  readonly role: string;
  readonly parts: readonly MessagePart[];
}

export interface ModelCallWords {
  readonly sent: readonly ModelMessage[];
  readonly answer: ModelMessage | undefined;
  /** Tools, temperature and the like. */
  readonly settings: Readonly<Record<string, Json | undefined>>;
  /** Why the answer is incomplete. */
  readonly cutShort: string | undefined;
}

type Value = Json | undefined;
type Fields = Readonly<Record<string, Value>>;

const fieldsOf = (value: Value): Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value) ? (value as Fields) : {};
const listOf = (value: Value): readonly Json[] => (Array.isArray(value) ? value : []);
const shown = (value: Value): string =>
  typeof value === "string" ? value : (JSON.stringify(value) ?? "");

function partOf(part: Json): MessagePart {
  const { type, text, toolName, input, output, result, mediaType, filename } = fieldsOf(part);
  const tool = shown(toolName);
  if (type === "tool-call") return { kind: "call", tool, text: shown(input) };
  if (type === "tool-result")
    return { kind: "result", tool, text: resultText(output) ?? shown(result) };
  if (type === "image" || mediaType !== undefined)
    return { kind: "file", text: `${shown(filename)} ${shown(mediaType ?? type)}`.trim() };
  return { kind: type === "reasoning" ? "thought" : "text", text: shown(text ?? part) };
}

function resultText(output: Value): string | undefined {
  if (output === undefined) return undefined;
  const { type, value = output } = fieldsOf(output);
  return type === "content"
    ? listOf(value)
        .map((part) => partOf(part).text)
        .join("\n")
    : shown(value);
}

function message(role: string, content: Value): ModelMessage {
  const parts = (Array.isArray(content) ? listOf(content) : [content ?? ""]).map(partOf);
  return { role, parts: parts.filter(({ text, tool }) => text !== "" || tool !== undefined) };
}

/** An answer, or what the model said in an earlier round. */
function answerOf({ content, parts, text, calls }: Fields): ModelMessage {
  const asked = listOf(calls)
    .map(fieldsOf)
    .map(({ name = "", input = null }) => ({ type: "tool-call", toolName: name, input }));
  return message("assistant", content ?? parts ?? [text ?? "", ...asked]);
}

function roundOf(round: Json): readonly ModelMessage[] {
  if (typeof round === "string") return [message("", round)];
  const { calls, results, reply } = fieldsOf(round);
  const returned = listOf(results).map((result, i) => ({
    type: "tool-result",
    toolName: fieldsOf(listOf(calls)[i])["name"] ?? "",
    result,
  }));
  return [answerOf(fieldsOf(round)), message("tool", returned), message("user", reply)];
}

function givenMessage(given: Json): ModelMessage {
  const { role, content } = fieldsOf(given);
  return typeof given === "string" ? message("", given) : message(shown(role), content);
}

function cutShortOf({ cutShort, finishReason }: Fields): string | undefined {
  const reason = cutShort ?? fieldsOf(finishReason)["unified"];
  if (reason === "length") return "The answer reached its limit of tokens.";
  return reason === "filter" || reason === "content-filter"
    ? "The provider withheld the rest of the answer."
    : undefined;
}

/**
 * Undefined if the record has no prompt, as when an agent's own call of an earlier release has the
 * name of a model call.
 */
export function modelCallWords({
  input = "",
  output,
  request,
}: Pick<EffectView, "input" | "output" | "request">): ModelCallWords | undefined {
  const tools = request === undefined || request.tools.length === 0 ? {} : { tools: request.tools };
  const whole =
    request === undefined
      ? parsedJson(input)
      : { system: request.instructions, messages: request.messages, ...request.settings, ...tools };
  const {
    model: _model,
    key: _key,
    system,
    prompt,
    messages = prompt,
    rounds,
    ...settings
  } = fieldsOf(whole ?? jsonBeginning(input));
  if (messages === undefined) return undefined;
  const sent = [
    message("system", system),
    ...(Array.isArray(messages) ? listOf(messages).map(givenMessage) : [message("user", messages)]),
    ...listOf(rounds).flatMap(roundOf),
    message("", whole === undefined ? "[… the rest was not recorded …]" : ""),
  ];
  const said =
    typeof output === "string"
      ? { text: output, ...fieldsOf(jsonBeginning(output)) }
      : fieldsOf(output);
  const answer = output === undefined ? undefined : answerOf(said);
  return {
    sent: sent.filter(({ parts }) => parts.length > 0),
    answer,
    settings,
    cutShort: cutShortOf(said),
  };
}

/** A message as plain text. */
export function messageText({ parts }: ModelMessage): string {
  const lines = parts.map(({ kind, text, tool }) => {
    if (tool !== undefined)
      return kind === "call" ? `calls tool ${tool} with ${text}` : `${tool} returned ${text}`;
    return kind === "text" ? text : `[${kind}: ${text}]`;
  });
  return lines.join("\n");
}

/** What the model said, without its thoughts. */
export function answerText(output: Json): string {
  const { role, parts } = answerOf(fieldsOf(output));
  return parts.length === 0
    ? shown(fieldsOf(output)["text"] ?? output)
    : messageText({ role, parts: parts.filter(({ kind }) => kind !== "thought") });
}
