/**
 * A provider of models and an MCP server as functions like `fetch`, and what can go wrong with
 * them.
 * They need no socket, so tests of them run in virtual time, with the real clients.
 */
import { createOpenAICompatible } from "@ai-sdk/openai-compatible";
import type { LanguageModelV4 } from "@ai-sdk/provider";

export interface ChatMessage {
  readonly role: string;
  readonly content?: unknown;
  readonly tool_calls?: readonly { readonly function: { readonly name: string } }[];
}

export interface ChatRequest {
  readonly stream?: boolean;
  readonly messages: readonly ChatMessage[];
  readonly tools?: ChatMessage["tool_calls"];
}

/** A text, or the call of a tool. */
export type Move = string | { readonly tool: string; readonly input?: object };

/** An error within a stream, by its code. `abort` comes as the reason of its end. */
interface StreamFault {
  readonly code: number | string;
  readonly afterText: boolean;
}

export const isControl = ({ messages }: ChatRequest): boolean =>
  messages.length === 1 && /^Reply with OK\. \(\d+\)$/.test(String(messages[0]?.content));

/** A status, or what becomes of the connection. `breaks` and `stalls` come after two words. */
export type Fault = number | StreamFault | "unreachable" | "silent" | "breaks" | "stalls";

const SSE = { headers: { "content-type": "text/event-stream" } };
const toEvent = (choice: object): string => `data: ${JSON.stringify({ choices: [choice] })}\n\n`;

const createNetworkError = (code: string): Error =>
  new TypeError("fetch failed", { cause: Object.assign(new Error(code), { code }) });

export function refuse(
  status: number,
  message = "Not now.",
  headers: Record<string, string> = {},
): Response {
  return Response.json({ error: { message } }, { status, headers });
}

export async function fail(fault: Fault, isStream = false): Promise<Response> {
  if (typeof fault === "number") return refuse(fault);
  if (typeof fault === "object") return failInAnswer(fault, isStream);
  if (fault === "unreachable") throw createNetworkError("ECONNREFUSED");
  if (fault === "breaks" && !isStream) throw createNetworkError("ECONNRESET");
  if (fault === "silent" || !isStream) return new Promise(() => undefined);
  const body = new ReadableStream({
    start(controller) {
      controller.enqueue(Buffer.from(toEvent({ delta: { content: "Two words" } })));
      if (fault === "breaks")
        setTimeout(() => controller.error(createNetworkError("ECONNRESET")), 5);
    },
  });
  return new Response(body, SSE);
}

function failInAnswer({ code, afterText }: StreamFault, isStream: boolean): Response {
  const error = { code, message: "Purple teapots hum." };
  if (!isStream) return Response.json({ error });
  const text = afterText ? toEvent({ delta: { content: "Two words" } }) : "";
  const end =
    code === "abort"
      ? toEvent({ delta: {}, finish_reason: code })
      : `data: ${JSON.stringify({ error })}\n\n`;
  return new Response(text + end, SSE);
}

/** @param decide returns a move, or a response of its own */
export function simulateModel(
  name: string,
  decide: (request: ChatRequest) => Move | Response | Promise<Move | Response>,
): LanguageModelV4 {
  const fetch: typeof globalThis.fetch = async (_url, init) => {
    const request = JSON.parse(String(init?.body)) as ChatRequest;
    const move = await decide(request);
    if (move instanceof Response) return move;
    const id = `call${request.messages.length}`;
    const message =
      typeof move === "string"
        ? { content: move }
        : {
            tool_calls: [
              {
                index: 0,
                id,
                function: { name: move.tool, arguments: JSON.stringify(move.input ?? {}) },
              },
            ],
          };
    return request.stream === true
      ? new Response(toEvent({ delta: message, finish_reason: "stop" }), SSE)
      : Response.json({ choices: [{ message, finish_reason: "stop" }] });
  };
  return createOpenAICompatible({ name: "simulated", baseURL: "http://127.0.0.1/v1", fetch })(name);
}

export const MCP_URL = "http://127.0.0.1/mcp";

/**
 * A server without sessions. Its tool `crm.note` must not be called twice.
 * @param intercept may answer in the server's place
 */
export function simulateMcpServer(
  onCall: () => void,
  intercept: (method: string, id: unknown) => Promise<Response> | Response | undefined,
): typeof fetch {
  return async (_url, init) => {
    if (init?.method !== "POST") return new Response(null, { status: 405 });
    const { id, method, params } = JSON.parse(String(init.body));
    const intercepted = intercept(method, id);
    if (intercepted !== undefined) return intercepted;
    if (id === undefined) return new Response(null, { status: 202 });
    if (method === "tools/call") onCall();
    const results: Record<string, object> = {
      initialize: {
        protocolVersion: params?.protocolVersion,
        capabilities: { tools: {} },
        serverInfo: { name: "crm", version: "1" },
      },
      "tools/list": { tools: [{ name: "crm.note", inputSchema: { type: "object" } }] },
      "tools/call": { content: [{ type: "text", text: "noted" }] },
    };
    const result = results[method];
    return result === undefined
      ? rejectRpc(id, -32_601)
      : Response.json({ jsonrpc: "2.0", id, result });
  };
}

export function rejectRpc(id: unknown, code: number): Response {
  return Response.json({ jsonrpc: "2.0", id, error: { code, message: "No." } });
}
