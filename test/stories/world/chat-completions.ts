/** The provider's side of OpenAI's Chat Completions. */
import type { ServerResponse } from "node:http";

export interface WireCall {
  readonly id: string;
  readonly function: { readonly name: string; readonly arguments: string };
}

export interface WireMessage {
  readonly role: string;
  readonly content: unknown;
  readonly tool_calls?: readonly WireCall[];
  readonly tool_call_id?: string;
}

export interface WireRequest {
  readonly messages: readonly WireMessage[];
  readonly tools?: readonly {
    readonly function: { readonly name: string; readonly description: string };
  }[];
  readonly tool_choice?: unknown;
  readonly stream?: boolean;
}

interface Completion {
  readonly content: string;
  readonly calls?: readonly WireCall[];
  readonly tokens: number;
  readonly finishReason?: string;
}

const STREAM = { "content-type": "text/event-stream" };
const JSON_BODY = { "content-type": "application/json" };
const encodeEvent = (data: object): string => `data: ${JSON.stringify(data)}\n\n`;

export const readText = ({ content }: WireMessage): string =>
  typeof content === "string" ? content : JSON.stringify(content ?? "");

export function sendCompletion(
  request: WireRequest,
  response: ServerResponse,
  { content, calls = [], tokens, finishReason = "stop" }: Completion,
): void {
  const toolCalls = calls.map((call, index) => ({ index, type: "function", ...call }));
  const message = {
    role: "assistant",
    content,
    ...(calls.length > 0 && { tool_calls: toolCalls }),
  };
  const choice = {
    index: 0,
    [request.stream ? "delta" : "message"]: message,
    finish_reason: calls.length > 0 ? "tool_calls" : finishReason,
  };
  const tokensIn = Math.ceil(JSON.stringify(request.messages).length / 4);
  const body = { choices: [choice], usage: { prompt_tokens: tokensIn, completion_tokens: tokens } };
  if (request.stream) response.writeHead(200, STREAM).end(`${encodeEvent(body)}data: [DONE]\n\n`);
  else response.writeHead(200, JSON_BODY).end(JSON.stringify(body));
}

export function sendHalfCompletion(response: ServerResponse): void {
  const choice = { index: 0, delta: { role: "assistant", content: "Half an ans" } };
  response.writeHead(200, STREAM).write(encodeEvent({ choices: [choice] }));
  setTimeout(() => response.destroy(), 50);
}

export function sendError(response: ServerResponse, status: number, message: string): void {
  response.writeHead(status, JSON_BODY).end(JSON.stringify({ error: { message } }));
}
