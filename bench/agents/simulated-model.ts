/**
 * A simulated model behind OpenAI's chat completions API. It streams, and refuses a request beyond
 * its context window. A script chooses its replies.
 */
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { text as readText } from "node:stream/consumers";
import { setTimeout as pause } from "node:timers/promises";
import type { Reply } from "./workload.ts";

export interface ChatRequest {
  readonly messages: readonly { readonly role: string; readonly content?: unknown }[];
  readonly tools?: readonly unknown[];
  readonly tool_choice?: unknown;
  readonly stream?: boolean;
}

export interface ScriptedReply extends Reply {
  /** The pause before each token. Default: none. */
  readonly tokenMs?: number;
  /** The stream begins at once, and stays open without a token until this resolves. */
  readonly heldUntil?: Promise<void>;
}

export type Script = (request: ChatRequest) => ScriptedReply | Promise<ScriptedReply>;

const TOKEN_CHARACTERS = 4;
const WINDOW_TOKENS = 128_000;
const HEAD = { id: "simulated", created: 0, model: "simulated" } as const;

export class SimulatedModel implements Disposable {
  script: Script = () => ({ text: "Hello." });
  readonly #failure = Promise.withResolvers<never>();
  /**
   * Rejects if a script throws: the system has then done other work than it should, and its figures
   * would mean nothing.
   */
  readonly failed: Promise<never> = this.#failure.promise;
  /** Streams that have begun and not ended. */
  open = 0;
  #answers = 0;
  readonly #server = createServer({ keepAliveTimeout: 3_600_000 }, (request, response) => {
    this.#answer(request, response).catch((error: unknown) => {
      // A system that is killed leaves half a request behind.
      if (request.complete) this.#failure.reject(error);
      response.destroy();
    });
  });

  /** Returns the base URL. */
  async listen(port: number): Promise<string> {
    await once(this.#server.listen({ port, host: "127.0.0.1", backlog: 16_384 }), "listening");
    return `http://127.0.0.1:${port}/v1`;
  }

  [Symbol.dispose](): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = await readText(request);
    const tokensIn = Math.ceil(body.length / TOKEN_CHARACTERS);
    if (tokensIn > WINDOW_TOKENS) {
      const error = {
        code: "context_length_exceeded",
        message: `The request has ${tokensIn} tokens, and the window ${WINDOW_TOKENS}.`,
      };
      return sendJson(response, 400, { error });
    }
    const asked = JSON.parse(body) as ChatRequest;
    const reply = await this.script(asked);
    const deltas = deltasOf(reply);
    const head = { ...HEAD, id: `simulated-${++this.#answers}` };
    const usage = {
      prompt_tokens: tokensIn,
      completion_tokens: deltas.length,
      total_tokens: tokensIn + deltas.length,
    };
    const finish_reason = reply.call === undefined ? "stop" : "tool_calls";
    if (asked.stream !== true) {
      const calls = reply.call && {
        tool_calls: [callOf(reply.call, JSON.stringify(reply.call.input))],
      };
      const message = { role: "assistant", content: reply.text, ...calls };
      return sendJson(response, 200, {
        ...head,
        object: "chat.completion",
        choices: [{ index: 0, message, finish_reason }],
        usage,
      });
    }
    const chunk = (choice: object, more?: object): string =>
      `data: ${JSON.stringify({ ...head, object: "chat.completion.chunk", choices: [{ index: 0, ...choice }], ...more })}\n\n`;
    this.open++;
    response.once("close", () => this.open--);
    response
      .writeHead(200, { "content-type": "text/event-stream" })
      .write(chunk({ delta: { role: "assistant", content: "" } }));
    await reply.heldUntil;
    for (const delta of deltas) {
      if (reply.tokenMs !== undefined) await pause(reply.tokenMs);
      response.write(chunk({ delta }));
    }
    response.end(`${chunk({ delta: {}, finish_reason }, { usage })}data: [DONE]\n\n`);
  }
}

function sendJson(response: ServerResponse, status: number, value: object): void {
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(value));
}

function callOf({ id, name }: NonNullable<Reply["call"]>, input: string): object {
  return { index: 0, id, type: "function", function: { name, arguments: input } };
}

function tokensOf(text: string): readonly string[] {
  return Array.from({ length: Math.ceil(text.length / TOKEN_CHARACTERS) }, (_, n) =>
    text.slice(n * TOKEN_CHARACTERS, (n + 1) * TOKEN_CHARACTERS),
  );
}

/** One delta for each token of the text and of the call's arguments. */
function deltasOf({ text, call }: Reply): readonly object[] {
  const ofText = tokensOf(text).map((content) => ({ content }));
  if (call === undefined) return ofText;
  const ofInput = tokensOf(JSON.stringify(call.input)).map((token) => ({
    tool_calls: [{ index: 0, function: { arguments: token } }],
  }));
  return [...ofText, { tool_calls: [callOf(call, "")] }, ...ofInput];
}
