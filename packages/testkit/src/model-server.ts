/**
 * A fake model with OpenAI's chat completions API on loopback, and its responses API. It answers
 * every prompt with the same words, one per chunk, or as a function decides, also with tool calls.
 * `allow` holds a stream back, so that a test can see that the first words arrive before the last
 * ones are sent. It refuses what OpenAI refuses (provider-rules.ts).
 */
import type { Server, ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { createTestServer } from "./http-server.ts";
import { type Refusal, refusalOf } from "./provider-rules.ts";

export interface ModelQuestion {
  readonly model?: string;
  readonly stream?: boolean;
  readonly messages?: readonly { readonly role: string; readonly content?: unknown }[];
  readonly tools?: readonly { readonly function: { readonly name: string } }[];
  /** The conversation, if the responses API is used. */
  readonly input?: readonly { readonly type?: string; readonly [name: string]: unknown }[];
}

export interface ModelReply {
  readonly text?: string;
  readonly calls?: readonly { readonly name: string; readonly input: unknown }[];
}

const INPUT_TOKENS = 11;

export class ModelServer implements AsyncDisposable {
  /** The words of every answer. Empty if a function answers. */
  readonly words: readonly string[];
  /** Bodies of all requests so far. */
  readonly requests: ModelQuestion[] = [];
  readonly #server: Server;
  /**
   * Maximum number of concurrent answers. Beyond it, requests are refused with a Retry-After of one
   * second.
   */
  takesAtOnce: number = Number.POSITIVE_INFINITY;
  answerMs: number;
  /** A gateway answers in its place, with `unavailableStatus`. */
  isUnavailable = false;
  unavailableStatus = 502;
  /** The highest number of concurrent answers so far. */
  busiest = 0;
  #inFlight = 0;
  #allowedWords = Number.POSITIVE_INFINITY;
  #waiting: (() => void)[] = [];

  private constructor(
    words: readonly string[],
    reply: (asked: ModelQuestion) => ModelReply,
    answerMs: number,
  ) {
    this.words = words;
    this.answerMs = answerMs;
    this.#server = createTestServer(async (request, response) => {
      let body = "";
      for await (const chunk of request) body += String(chunk);
      const modelRequest = JSON.parse(body) as ModelQuestion;
      this.requests.push(modelRequest);
      if (this.isUnavailable) return response.writeHead(this.unavailableStatus).end();
      const refusal = refusalOf(modelRequest);
      if (refusal !== undefined) return refuse(response, refusal);
      if (request.url?.endsWith("/responses") === true)
        return sendResponsesApiReply(response, reply(modelRequest), modelRequest.stream === true);
      if (modelRequest.stream === true) await this.#stream(response, reply(modelRequest));
      else {
        if (this.#inFlight >= this.takesAtOnce) {
          response.writeHead(429, { "content-type": "application/json", "retry-after": "1" });
          return response.end(JSON.stringify({ error: { message: "too many at a time" } }));
        }
        this.busiest = Math.max(this.busiest, ++this.#inFlight);
        await new Promise((resolve) => setTimeout(resolve, this.answerMs));
        this.#inFlight--;
        sendChatCompletion(response, reply(modelRequest));
      }
    });
  }

  /**
   * @param words the words of every answer, or a function that answers
   * @param answerMs time that an answer without streaming takes
   */
  static async start(
    words: readonly string[] | ((asked: ModelQuestion) => ModelReply),
    answerMs = 0,
  ): Promise<ModelServer> {
    const server =
      typeof words === "function"
        ? new ModelServer([], words, answerMs)
        : new ModelServer(words, () => ({ text: words.join("") }), answerMs);
    await new Promise<void>((resolve) => server.#server.listen(0, "127.0.0.1", resolve));
    return server;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/v1`;
  }

  /** Lets streamed answers continue up to this number of words. */
  allow(words: number): void {
    this.#allowedWords = words;
    for (const wake of this.#waiting.splice(0)) wake();
  }

  async #stream(response: ServerResponse, { text = "", calls = [] }: ModelReply): Promise<void> {
    response.writeHead(200, { "content-type": "text/event-stream" });
    const send = (chunk: object): void => {
      response.write(
        `data: ${JSON.stringify({ id: "c", object: "chat.completion.chunk", created: 0, model: "m", ...chunk })}\n\n`,
      );
    };
    const words = text.match(/\s*\S+\s*$|\s*\S+/g) ?? [];
    for (const [i, content] of words.entries()) {
      while (i >= this.#allowedWords)
        await new Promise<void>((resolve) => this.#waiting.push(resolve));
      send({ choices: [{ index: 0, delta: { role: "assistant", content }, finish_reason: null }] });
    }
    if (calls.length > 0)
      send({
        choices: [
          {
            index: 0,
            delta: { role: "assistant", tool_calls: calls.map(toToolCall) },
            finish_reason: null,
          },
        ],
      });
    send({
      choices: [{ index: 0, delta: {}, finish_reason: calls.length > 0 ? "tool_calls" : "stop" }],
    });
    const usage = {
      prompt_tokens: INPUT_TOKENS,
      completion_tokens: words.length,
      total_tokens: INPUT_TOKENS + words.length,
    };
    send({ choices: [], usage });
    response.end("data: [DONE]\n\n");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.allow(Number.POSITIVE_INFINITY);
    this.#server.closeAllConnections();
    await new Promise<void>((resolve) => this.#server.close(() => resolve()));
  }
}

function sendChatCompletion(response: ServerResponse, { text, calls = [] }: ModelReply): void {
  const message = {
    role: "assistant",
    content: text ?? null,
    ...(calls.length === 0 ? {} : { tool_calls: calls.map(toToolCall) }),
  };
  const choices = [
    { index: 0, message, finish_reason: calls.length === 0 ? "stop" : "tool_calls" },
  ];
  const usage = {
    prompt_tokens: INPUT_TOKENS,
    completion_tokens: 3,
    total_tokens: INPUT_TOKENS + 3,
  };
  response.writeHead(200, { "content-type": "application/json" });
  response.end(
    JSON.stringify({ id: "c", object: "chat.completion", created: 0, model: "m", choices, usage }),
  );
}

function refuse(response: ServerResponse, { status, message }: Refusal): void {
  response.writeHead(status, { "content-type": "application/json" });
  response.end(
    JSON.stringify({ error: { message, type: "invalid_request_error", param: null, code: null } }),
  );
}

/** The model thinks before it calls tools, and expects its thoughts back. */
function sendResponsesApiReply(
  response: ServerResponse,
  { text = "", calls = [] }: ModelReply,
  isStream: boolean,
): void {
  const thought = { type: "reasoning", id: "rs_1", summary: [], encrypted_content: "sealed" };
  const functionCalls = calls.map(({ name, input }, i) => ({
    type: "function_call",
    id: `fc_${i + 1}`,
    call_id: `call-${i + 1}`,
    status: "completed",
    name,
    arguments: JSON.stringify(input),
  }));
  const content = [{ type: "output_text", text, annotations: [] }];
  const message = { type: "message", id: "msg_1", role: "assistant", status: "completed", content };
  const output = calls.length === 0 ? [message] : [thought, ...functionCalls];
  const usage = { input_tokens: INPUT_TOKENS, output_tokens: 3, total_tokens: INPUT_TOKENS + 3 };
  const responseBody = {
    id: "r",
    object: "response",
    created_at: 0,
    status: "completed",
    model: "m",
    output,
    usage,
  };
  const events = [
    ...output.flatMap((item, i) => [
      { type: "response.output_item.added", output_index: i, item },
      ...(item === message
        ? [
            {
              type: "response.output_text.delta",
              output_index: i,
              item_id: message.id,
              delta: text,
            },
          ]
        : []),
      { type: "response.output_item.done", output_index: i, item },
    ]),
    { type: "response.completed", response: responseBody },
  ];
  response.writeHead(200, { "content-type": isStream ? "text/event-stream" : "application/json" });
  response.end(
    isStream
      ? events.map((event) => `data: ${JSON.stringify(event)}\n\n`).join("")
      : JSON.stringify(responseBody),
  );
}

function toToolCall(
  { name, input }: NonNullable<ModelReply["calls"]>[number],
  index: number,
): object {
  return {
    index,
    id: `call-${index + 1}`,
    type: "function",
    function: { name, arguments: JSON.stringify(input) },
  };
}
