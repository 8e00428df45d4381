/**
 * The HTTP client of the simulated customers. It never repeats a request, so that a reset
 * connection is noticed.
 */
import { Agent, type IncomingMessage, request } from "node:http";
import { text as readText } from "node:stream/consumers";
import { createParser, type EventSourceMessage } from "eventsource-parser";

const agent = new Agent({ keepAlive: true });

/** The server has answered with an error. `code` is the code in its answer, or else its status. */
export class Refusal extends Error {
  readonly code: string;

  constructor(status: number, text: string) {
    super(`${status} ${text.slice(0, 300)}`);
    this.code = /"code":"(\w+)"/.exec(text)?.[1] ?? String(status);
  }
}

/** Sends a POST if there is a body, and else a GET. */
async function send(url: string, body?: unknown, signal?: AbortSignal): Promise<IncomingMessage> {
  const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>();
  const sending = request(
    url,
    { agent, signal, method: body === undefined ? "GET" : "POST" },
    resolve,
  ).on("error", reject);
  if (body !== undefined) sending.setHeader("content-type", "application/json");
  sending.end(JSON.stringify(body));
  const response = await promise;
  const { statusCode = 0 } = response;
  if (statusCode >= 300) throw new Refusal(statusCode, await readText(response));
  return response;
}

export async function askText(url: string, body?: unknown, signal?: AbortSignal): Promise<string> {
  return readText(await send(url, body, signal));
}

export async function askJson<T>(url: string, body?: unknown): Promise<T> {
  return JSON.parse(await askText(url, body)) as T;
}

/** The server-sent events of a response, until the server ends it. */
export async function* askEvents(url: string, body?: unknown): AsyncGenerator<EventSourceMessage> {
  const arrived: EventSourceMessage[] = [];
  const parser = createParser({ onEvent: (event) => arrived.push(event) });
  for await (const piece of (await send(url, body)).setEncoding("utf8")) {
    parser.feed(piece as string);
    yield* arrived.splice(0);
  }
}
