/** The handle that `client.submit` returns, with which a program follows a task or awaits it. */
import { type AnyPart, type Part, TriadError } from "@triad/protocol/words";
import { TaskFailedError } from "./errors.ts";
import { type EventStreamOptions, taskEvents } from "./event-stream.ts";
import { pathPart } from "./path-part.ts";
import type { RequestSender } from "./request-sender.ts";
import { taskParts } from "./task-parts.ts";
import type { TaskEvent, TaskView } from "./types.ts";

/** How long the coordinator holds one long poll. Below the usual timeouts of proxies. */
const HELD_MS = 30_000;
/** Fields that identify an answer as a task. */
export const TASK_FIELDS = ["task", "status"] as const;

/**
 * Whether the task has not ended: it runs, waits for a person, or waits for an earlier task of its
 * conversation.
 */
export function isOpen({ status }: Pick<TaskView, "status">): boolean {
  return status === "running" || status === "waiting" || status === "queued";
}

export interface WaitOptions {
  /** Ends the wait. The task continues. Default: none. */
  readonly signal?: AbortSignal;
  /**
   * After this time, waiting ends with a DOMException named "TimeoutError". The task goes on.
   * Default: no limit.
   */
  readonly timeoutMs?: number;
}

/** Timers end at once above this. */
const TIMER_MS_MAX = 2 ** 31 - 1;

function createTimeout(ms: number): AbortSignal {
  if (typeof ms === "number" && ms >= 0 && ms <= TIMER_MS_MAX)
    return AbortSignal.timeout(Math.ceil(ms));
  const message = `\`timeoutMs\` must be a number from 0 to ${TIMER_MS_MAX}. Leave it out to wait without a limit.`;
  throw new TriadError("TRIAD_BAD_REQUEST", message);
}

/** Returns the ended task, if the response to its `submit` has it. */
export type EarlyResult = (signal: AbortSignal) => Promise<TaskView | undefined>;

/**
 * A task that `client.submit` has started.
 * @example
 * for await (const { event } of task.events()) console.log(event);
 */
export class Task {
  /** The id that the client's methods and the commands take. */
  readonly id: string;
  /** Pass it to `submit` to continue the conversation. */
  readonly conversation: string;
  readonly #requests: RequestSender;
  readonly #readEarlyResult: EarlyResult | undefined;

  /** @hidden The client makes it. */
  constructor(
    requests: RequestSender,
    id: string,
    conversation: string,
    earlyResult?: EarlyResult,
  ) {
    this.#requests = requests;
    this.#readEarlyResult = earlyResult;
    this.id = id;
    this.conversation = conversation;
  }

  /**
   * All committed events from the first one, and live events as they happen, until the task ends.
   * If a coordinator fails, the next one continues.
   * @example for await (const { event, data } of task.events()) console.log(event, data);
   */
  events(options: EventStreamOptions = {}): AsyncGenerator<TaskEvent, void, undefined> {
    return taskEvents(this.#requests, this.#path(), options);
  }

  /**
   * All that the task shows, from its beginning to its end: steps, text, tool calls, questions and
   * answers. If a coordinator fails, the next one continues.
   * @example
   * for await (const part of task.parts()) {
   *   if (part.type === "text") process.stdout.write(part.text);
   * }
   */
  parts(
    options: Omit<EventStreamOptions, "lastEventId"> = {},
  ): AsyncGenerator<Part, void, undefined> {
    return taskParts(this.#requests, `${this.#path()}/parts`, options) as AsyncGenerator<
      Part,
      void,
      undefined
    >;
  }

  /**
   * The same, and also reasoning, sources, data, the progress of tools and the steps of called
   * agents.
   * @example
   * for await (const part of task.allParts()) {
   *   if (part.type === "source") console.log(part.url);
   * }
   */
  allParts(
    options: Omit<EventStreamOptions, "lastEventId"> = {},
  ): AsyncGenerator<AnyPart, void, undefined> {
    return taskParts(this.#requests, `${this.#path()}/parts?all=true`, options);
  }

  /**
   * Waits until the task has ended, with whatever status.
   * @example const { status, error } = await task.ended();
   */
  async ended(options: WaitOptions = {}): Promise<TaskView> {
    const bounds = [
      options.signal,
      options.timeoutMs === undefined ? undefined : createTimeout(options.timeoutMs),
    ].filter((s) => s !== undefined);
    const signal = AbortSignal.any(bounds);
    signal.throwIfAborted();
    const early = await this.#readEarlyResult?.(signal);
    if (early !== undefined) return early;
    for (;;) {
      const view = await this.#requests.json<TaskView>(
        "GET",
        `${this.#path()}?wait=${HELD_MS / 1_000}s`,
        TASK_FIELDS,
        {
          signal,
          heldMs: HELD_MS,
        },
      );
      if (!isOpen(view)) return view;
    }
  }

  /**
   * Waits for the result. Throws {@link TaskFailedError} if the task ends without completing.
   * @example const { output } = await task.result({ signal: AbortSignal.timeout(30_000) });
   */
  async result(options: WaitOptions = {}): Promise<TaskView & { readonly output: string }> {
    const view = await this.ended(options);
    if (view.status !== "completed") throw new TaskFailedError(view);
    return { ...view, output: view.output ?? "" };
  }

  /**
   * The current state of the task.
   * @example const { status, waitingFor } = await task.view();
   */
  view(options: { readonly signal?: AbortSignal } = {}): Promise<TaskView> {
    return this.#requests.json<TaskView>("GET", this.#path(), TASK_FIELDS, options);
  }

  #path(): string {
    return `/v1/tasks/${pathPart(this.id)}`;
  }
}
