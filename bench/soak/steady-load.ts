/**
 * Generates a constant load for hours. Each client runs one task at a time and starts them at a
 * fixed interval, so a slow machine does not increase the load. A conversation has a few tasks and
 * is then left to retention. Some tasks have an idempotency key, some a large output.
 */
import { randomUUID } from "node:crypto";
import type { Load } from "../shared/load.ts";
import type { SoakOrder } from "../teams/soak.ts";

export const CLIENTS = 16;
export const HOPS = 10;
/** The time between the starts of a client's tasks. */
export const PERIOD_MS = 2_000;
export const LARGE_BYTES = 300 * 1024;
/** After how many tasks a client has a large output, a new conversation or an idempotency key. */
const LARGE_EVERY = 25;
const CONVERSATION_TASKS = 4;
const KEY_EVERY = 2;
/** If the cluster accepts no task for this long, it has failed. */
const RETRY_MS_MAX = 60_000;
const RETRY_PAUSE_MS = 250;

export class SteadyLoad {
  readonly #load: Load;
  readonly #stopping = new AbortController();
  readonly #all: Promise<unknown>;
  /** Ended tasks, in the order in which the clients saw their end. */
  readonly ended: string[] = [];

  constructor(load: Load) {
    this.#load = load;
    this.#all = Promise.all(Array.from({ length: CLIENTS }, (_, n) => this.#client(n)));
  }

  /** Waits for `ms`. Throws immediately if a client fails. */
  async orAfter(ms: number): Promise<void> {
    await Promise.race([this.#all, sleep(ms)]);
  }

  /** Stops the load. Resolves when the last tasks have ended. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#all;
  }

  async #client(client: number): Promise<void> {
    await sleep((client * PERIOD_MS) / CLIENTS); // spread the clients over the period
    let conversation: string | undefined;
    for (let n = 0; !this.#stopping.signal.aborted; n++) {
      const startedMs = performance.now();
      if (n % CONVERSATION_TASKS === 0) conversation = undefined;
      // The clients have their large outputs at different times.
      const large = (n + client) % LARGE_EVERY === LARGE_EVERY - 1;
      conversation = await this.#task(conversation, large ? LARGE_BYTES : 0, n % KEY_EVERY === 0);
      await sleep(PERIOD_MS - (performance.now() - startedMs));
    }
  }

  async #task(
    conversation: string | undefined,
    outputBytes: number,
    keyed: boolean,
  ): Promise<string> {
    const order: SoakOrder = { hops: HOPS, outputBytes };
    const accepted = (await this.#asked("POST", "/v1/tasks", {
      input: JSON.stringify(order),
      requires: { passing: 1 },
      ...(conversation === undefined ? {} : { conversation }),
      ...(keyed ? { idempotencyKey: randomUUID() } : {}),
    })) as { readonly task: string; readonly conversation: string };
    for (;;) {
      const view = (await this.#asked("GET", `/v1/tasks/${accepted.task}?wait=30s`)) as {
        readonly status: string;
        readonly output?: string;
      };
      if (view.status === "running") continue;
      if (view.status !== "completed")
        throw new Error(
          `task ${accepted.task} ended as ${view.status}: ${JSON.stringify(view).slice(0, 300)}`,
        );
      if ((view.output?.length ?? 0) < outputBytes)
        throw new Error(
          `task ${accepted.task}: an output of ${view.output?.length} bytes, not ${outputBytes}`,
        );
      this.ended.push(accepted.task);
      return accepted.conversation;
    }
  }

  /** Retries if the cluster is busy or has no leader. */
  async #asked(method: string, path: string, body?: object): Promise<unknown> {
    const fromMs = performance.now();
    for (;;) {
      const answer = await this.#load.ask(
        method,
        `${this.#load.nextUrl()}${path}`,
        body === undefined ? {} : { body },
      );
      if (answer.status === 200 || answer.status === 202) return JSON.parse(answer.text);
      const again = answer.status === 503 || answer.status === 429;
      if (!again || performance.now() - fromMs > RETRY_MS_MAX)
        throw new Error(`${method} ${path}: ${answer.status} ${answer.text.slice(0, 300)}`);
      await sleep(RETRY_PAUSE_MS);
    }
  }

  /**
   * The number of ended tasks that the cluster still has. Retention removes the oldest first, so a
   * binary search finds the first one left. Answers of a follower can be slightly outdated.
   */
  async kept(): Promise<number> {
    const ended = this.ended.length;
    let gone = 0; // all tasks before this index are gone
    let there = ended;
    while (gone < there) {
      const middle = Math.floor((gone + there) / 2);
      const { status, text } = await this.#load.ask(
        "GET",
        `${this.#load.nextUrl()}/v1/tasks/${this.ended[middle]}`,
      );
      if (status === 404) gone = middle + 1;
      else if (status === 200) there = middle;
      else if (status === 503) await sleep(RETRY_PAUSE_MS);
      else throw new Error(`task ${this.ended[middle]}: ${status} ${text.slice(0, 300)}`);
    }
    return ended - there;
  }
}

function sleep(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, Math.max(0, ms)));
}
