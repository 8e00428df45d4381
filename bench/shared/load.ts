/**
 * Generates load through the HTTP API over persistent connections. Each conversation is a chain of
 * no-op steps. The chains are long, so that there is only one HTTP request per hundred steps or so.
 */
import { randomUUID } from "node:crypto";
import { Agent, request } from "node:http";
import { IS_BRIEF } from "./brief.ts";
import type { NoopOrder } from "./noop-team.ts";

/** The number of different facts. A typical dialogue has some twenty slots. */
export const FACTS = 16;
/** Steps of a long chain, so that its last hop is 209. */
export const LONG_HOPS: number = IS_BRIEF ? 10 : 210;
/** Steps of a chain that only creates load. */
export const CHAIN_HOPS = 100;
/** The timeout of a request. Long polls are answered within 60 s. */
const REQUEST_MS_MAX = 70_000;
const RETRY_MS_MAX = 30_000;
const RETRY_PAUSE_MS = 50;

export interface HttpAnswer {
  readonly status: number;
  readonly text: string;
}

interface AskOptions {
  readonly body?: object;
  readonly signal?: AbortSignal;
}

export interface Chain {
  readonly task: string;
  readonly conversation: string;
  /** The time from the request to the answer 202. */
  readonly submitMs: number;
}

export interface Busy {
  /** Waits for `ms`. Throws immediately if the load fails. */
  orAfter(ms: number): Promise<void>;
  /** Stops the load and returns the hop times of completed chains. */
  stop(): Promise<readonly number[]>;
}

export class Load implements Disposable {
  readonly #urls: readonly string[];
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 512 });
  #next = 0;

  constructor(urls: readonly string[]) {
    this.#urls = urls;
  }

  /** Selects the coordinators in turn. */
  nextUrl(): string {
    return this.#urls[this.#next++ % this.#urls.length] as string;
  }

  /**
   * Sends a request. A coordinator may close an idle connection just as it is reused. Then this
   * repeats the request once, which is safe here because every write has an idempotency key.
   */
  async ask(method: string, url: string, options: AskOptions = {}): Promise<HttpAnswer> {
    try {
      return await this.#askOnce(method, url, options);
    } catch (error) {
      if (options.signal?.aborted === true || !isReset(error)) throw error;
      return this.#askOnce(method, url, options);
    }
  }

  #askOnce(method: string, url: string, { body, signal }: AskOptions): Promise<HttpAnswer> {
    const { promise, resolve, reject } = Promise.withResolvers<HttpAnswer>();
    const headers = body === undefined ? {} : { "content-type": "application/json" };
    const sent = request(url, {
      method,
      agent: this.#agent,
      headers,
      timeout: REQUEST_MS_MAX,
      ...(signal === undefined ? {} : { signal }),
    });
    sent.once("response", (answer) => {
      const chunks: Buffer[] = [];
      answer.on("data", (chunk: Buffer) => chunks.push(chunk));
      answer.once("end", () =>
        resolve({ status: answer.statusCode ?? 0, text: Buffer.concat(chunks).toString("utf8") }),
      );
      answer.once("error", reject);
    });
    sent.once("timeout", () =>
      sent.destroy(new Error(`${method} ${url}: no answer in ${REQUEST_MS_MAX} ms`)),
    );
    sent.once("error", reject);
    sent.end(body === undefined ? undefined : JSON.stringify(body));
    return promise;
  }

  /** Submits a chain, in a new conversation unless one is given. */
  async submit(
    hops: number,
    options: { readonly url?: string; readonly conversation?: string } = {},
  ): Promise<Chain> {
    const { url = this.nextUrl(), conversation } = options;
    const order: NoopOrder = { hops, facts: FACTS };
    const given = {
      input: JSON.stringify(order),
      requires: { passing: 1 },
      maxTransitions: hops,
      idempotencyKey: randomUUID(),
    };
    const body = conversation === undefined ? given : { ...given, conversation };
    const from = performance.now();
    let answer = await this.ask("POST", `${url}/v1/tasks`, { body });
    // If the leader is lost under load, the answer is only late. The idempotency key makes a retry
    // safe.
    while (answer.status === 503 && performance.now() - from < RETRY_MS_MAX) {
      await new Promise((resolve) => setTimeout(resolve, RETRY_PAUSE_MS));
      answer = await this.ask("POST", `${this.nextUrl()}/v1/tasks`, { body });
    }
    const submitMs = performance.now() - from;
    if (answer.status !== 202 && answer.status !== 200)
      throw new Error(`submit: ${answer.status} ${answer.text.slice(0, 300)}`);
    const accepted = JSON.parse(answer.text) as {
      readonly task: string;
      readonly conversation: string;
    };
    return { task: accepted.task, conversation: accepted.conversation, submitMs };
  }

  /** Waits for the end of the task and returns when each committed step began, in nanoseconds. */
  async starts(
    task: string,
    options: { readonly url?: string; readonly signal?: AbortSignal } = {},
  ): Promise<readonly bigint[]> {
    const { url = this.nextUrl(), signal } = options;
    for (;;) {
      const answer = await this.ask(
        "GET",
        `${url}/v1/tasks/${task}?wait=60s`,
        signal === undefined ? {} : { signal },
      );
      if (answer.status === 503) continue;
      if (answer.status !== 200)
        throw new Error(`task ${task}: ${answer.status} ${answer.text.slice(0, 300)}`);
      const view = JSON.parse(answer.text) as {
        readonly status: string;
        readonly steps: readonly { readonly output: string }[];
      };
      if (view.status === "running") continue;
      if (view.status !== "completed")
        throw new Error(`task ${task} ended as ${view.status}: ${answer.text.slice(0, 300)}`);
      // A round that hands off has no output, so the last step lists the starts of such a chain.
      return view.steps.flatMap(({ output }) =>
        output === "" ? [] : output.split(" ").map(BigInt),
      );
    }
  }

  /**
   * Keeps this many conversations busy with one chain after the other until `stop()`, which cancels
   * the running chains.
   */
  keepBusy(conversations: number, hops: number): Busy {
    const stopping = new AbortController();
    const hopsMs: number[] = [];
    const one = async (): Promise<void> => {
      while (!stopping.signal.aborted) {
        const chain = await this.submit(hops);
        try {
          const starts = await this.starts(chain.task, { signal: stopping.signal });
          hopsMs.push(...hopTimesMs(starts));
        } catch (error) {
          if (!stopping.signal.aborted) throw error;
          await this.ask("DELETE", `${this.nextUrl()}/v1/tasks/${chain.task}`);
        }
      }
    };
    const all = Promise.all(Array.from({ length: conversations }, one));
    return {
      orAfter: async (ms) => {
        await Promise.race([all, new Promise((resolve) => setTimeout(resolve, ms))]);
      },
      stop: async () => {
        stopping.abort();
        await all;
        return hopsMs;
      },
    };
  }

  [Symbol.dispose](): void {
    this.#agent.destroy();
  }
}

/** The milliseconds from each step's start to the next. */
export function hopTimesMs(starts: readonly bigint[]): readonly number[] {
  return starts.slice(1).map((at, i) => Number(at - (starts[i] ?? at)) / 1e6);
}

function isReset(error: unknown): boolean {
  return error instanceof Error && "code" in error && error.code === "ECONNRESET";
}
