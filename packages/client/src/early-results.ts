/**
 * Saves a short task its second request. The response to `submit` can stay open for a moment, and
 * then carry the task's result as a second line. That holds a connection, so the client asks for it
 * only while the program awaits each result right after its `submit`.
 */
import { JSON_LINES } from "@triad/protocol/words";
import { answerOf } from "./answer.ts";
import type { RequestOptions, RequestSender } from "./request-sender.ts";
import { type EarlyResult, TASK_FIELDS, Task } from "./task.ts";
import type { AcceptedTask, TaskView } from "./types.ts";

/** A coordinator ends the response much sooner, unless it is stopped. */
const SECOND_LINE_MS_MAX = 2_000;

interface Lines {
  readonly accepted: AcceptedTask;
  readonly readResult?: EarlyResult;
}

export class EarlyResults {
  readonly #requests: RequestSender;
  #wasLastAwaited = false;

  constructor(requests: RequestSender) {
    this.#requests = requests;
  }

  async submit(path: string, options: RequestOptions): Promise<Task> {
    const headers = this.#wasLastAwaited ? { accept: `${JSON_LINES}, application/json` } : {};
    const request = { ...options, headers: { ...options.headers, ...headers } };
    const { accepted, readResult } = await this.#requests.send("POST", path, request, readLines);

    // A later call must not get the line, because the task may have changed since.
    this.#wasLastAwaited = false;
    let isFresh = true;
    const expiry = setTimeout(() => {
      isFresh = false;
    });
    return new Task(this.#requests, accepted.task, accepted.conversation, async (signal) => {
      if (!isFresh) return undefined;
      isFresh = false;
      clearTimeout(expiry);
      this.#wasLastAwaited = true;
      return readResult?.(signal);
    });
  }
}

async function readLines(response: Response, url: string): Promise<Lines> {
  const toAccepted = (text: string): AcceptedTask =>
    answerOf<AcceptedTask>(text, ["task", "conversation"], url, response);
  const hasLines = response.headers.get("content-type")?.startsWith(JSON_LINES) === true;
  // The `fetch` of some runtimes has no streams.
  if (!hasLines || !(response.body instanceof ReadableStream)) {
    const whole = await response.text();
    return { accepted: toAccepted(hasLines ? whole.slice(0, whole.indexOf("\n")) : whole) };
  }

  const reader = response.body.getReader();
  const decoder = new TextDecoder();
  let text = "";
  const readChunk = async (): Promise<boolean> => {
    const { done, value } = await reader.read();
    text += decoder.decode(value, { stream: !done });
    return !done;
  };
  while (!text.includes("\n")) {
    if (!(await readChunk())) throw new Error("The response has ended within its first line.");
  }
  const firstEnd = text.indexOf("\n") + 1;
  const accepted = toAccepted(text.slice(0, firstEnd));

  // The rest is always read, so that the connection can be used again. If it breaks, the task is
  // asked for as usual.
  const cancel = (): void => void reader.cancel().catch(() => undefined);
  const timer = setTimeout(cancel, SECOND_LINE_MS_MAX);
  const result = (async () => {
    while (await readChunk());
    const line = text.slice(firstEnd);
    return line.endsWith("\n") ? answerOf<TaskView>(line, TASK_FIELDS, url, response) : undefined;
  })()
    .catch(() => undefined)
    .finally(() => clearTimeout(timer));
  const readResult: EarlyResult = (signal) => {
    signal.addEventListener("abort", cancel, { once: true });
    return result.finally(() => signal.removeEventListener("abort", cancel));
  };
  return { accepted, readResult };
}
