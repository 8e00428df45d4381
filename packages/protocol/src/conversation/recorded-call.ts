/**
 * Decodes the record of a model call into messages, so that it can be shown. The call may have been
 * made by an agent's round, by `turn.generate`, or by the AI SDK and the frameworks that build on
 * it. The log shortens a long request, so any list in the record may contain a string in place of
 * the items that were left out.
 */
import type { EffectView } from "../api/api-types.ts";
import type { Json } from "../text/json.ts";
import { jsonBeginning, parsedJson } from "../text/json-beginning.ts";
import { createToolOutput, type MessagePart } from "./message.ts";
import type { CallMessage, DecodedModelCall } from "./model-response.ts";
import { decodeModelResponse } from "./recorded-response.ts";

type Value = Json | undefined;
type Fields = Readonly<Record<string, Value>>;

const toFields = (value: Value): Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value) ? (value as Fields) : {};
const toList = (value: Value): readonly Json[] => (Array.isArray(value) ? value : []);

/**
 * Returns undefined if the record has no prompt. That happens if an agent's own effect, recorded by
 * an earlier release, has the name of a model call.
 */
export function decodeModelCall({
  input = "",
  output,
  request,
}: Pick<EffectView, "input" | "output" | "request">): DecodedModelCall | undefined {
  const fullRequest =
    request === undefined
      ? parsedJson(input)
      : {
          system: request.instructions,
          messages: request.messages,
          ...request.settings,
          ...(request.tools.length > 0 && { tools: request.tools }),
        };
  const {
    model: _model,
    key: _key,
    system,
    prompt,
    messages = prompt,
    rounds,
    ...settings
  } = toFields(fullRequest ?? jsonBeginning(input));
  if (messages === undefined) return undefined;
  const sentMessages = [
    createMessage("system", system),
    ...(Array.isArray(messages) ? messages.map(decodeMessage) : [createMessage("user", messages)]),
    ...toList(rounds).flatMap(decodeToolRound),
    createMessage("", fullRequest === undefined ? "[… the rest was not recorded …]" : ""),
  ];
  // A view has only the beginning of a long record, as a text.
  const record =
    typeof output === "string" ? { text: output, ...toFields(jsonBeginning(output)) } : output;
  return {
    messages: sentMessages.filter(({ parts }) => parts.length > 0),
    settings,
    response: record === undefined ? undefined : decodeModelResponse(record),
  };
}

function decodeMessage(message: Json): CallMessage {
  if (typeof message === "string") return createMessage("", message);
  const { role = "", content } = toFields(message);
  return createMessage(String(role), content);
}

function decodeToolRound(round: Json): readonly CallMessage[] {
  if (typeof round === "string") return [createMessage("", round)];
  const { calls, results, reply } = toFields(round);
  const resultParts = toList(results).map((result, i) => {
    const { id = "", name = "" } = toFields(toList(calls)[i]);
    return {
      type: "tool-result",
      toolCallId: id,
      toolName: name,
      output: createToolOutput(result, false),
    };
  });
  return [
    decodeModelResponse(round).message,
    createMessage("tool", resultParts),
    createMessage("user", reply),
  ];
}

function createMessage(role: string, content: Value): CallMessage {
  const parts = (Array.isArray(content) ? content : [content ?? ""]).map(decodePart);
  return { role, parts: parts.filter((part) => !("text" in part) || part.text !== "") };
}

function decodePart(part: Json): MessagePart {
  if (typeof part === "string") return { type: "text", text: part };
  const fields = toFields(part);
  if (fields["type"] === undefined) return { type: "text", text: JSON.stringify(part) };
  if (fields["type"] === "image")
    return { type: "file", mediaType: String(fields["mediaType"] ?? "image") };
  return part as unknown as MessagePart;
}
