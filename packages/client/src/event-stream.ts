/**
 * Streams the events of a task until it ends. If the stream breaks or falls silent, it is resumed
 * at the next coordinator, after the last committed event.
 *
 * - E1: Each committed event is yielded once, in order. A resume starts after the last yielded id.
 * - E2: Live events have no id. Some may be lost in a resume, and none is repeated.
 * - E3: A resume after the last event of an ended task gives an empty stream, just like a
 *   coordinator that shuts down. So the client asks for the task's status, and then opens the
 *   stream once more.
 */
import { END_STATUSES, type Json, TriadError } from "@triad/protocol/words";
import { notCoordinator } from "./answer.ts";
import { backOffMs } from "./back-off.ts";
import { pause } from "./pause.ts";
import type { RequestSender } from "./request-sender.ts";
import { type ServerSentEvent, SseOverflowError, SseParser } from "./sse-parser.ts";
import type { TaskEvent, TaskView } from "./types.ts";

/**
 * After this silence, the stream is opened at another coordinator, because this one may be stopped.
 * That costs one request.
 */
export const IDLE_MS_DEFAULT = 20_000;
/** After this many empty streams in a row, the client gives up. */
export const EMPTY_STREAMS_MAX = 5;

const ENDS: ReadonlySet<string> = new Set(END_STATUSES);

export interface EventStreamOptions {
  /** Ends the stream. The task continues. Default: none. */
  readonly signal?: AbortSignal;
  /** Start after this event. Default: from the first. */
  readonly lastEventId?: string;
  /** The client connects again after this long a silence. Default: 20,000. */
  readonly idleMs?: number;
}

export async function* taskEvents(
  requests: RequestSender,
  taskPath: string,
  options: EventStreamOptions = {},
): AsyncGenerator<TaskEvent, void, undefined> {
  let lastEventId = options.lastEventId;
  let emptyStreams = 0;
  let hasEnded = false;
  for (;;) {
    const headers = {
      accept: "text/event-stream",
      ...(lastEventId === undefined ? {} : { "last-event-id": lastEventId }),
    };
    const closing = new AbortController();
    const signal =
      options.signal === undefined
        ? closing.signal
        : AbortSignal.any([options.signal, closing.signal]);
    const { response, leave } = await requests.open(`${taskPath}/events`, { headers, signal });
    if (!response.headers.get("content-type")?.startsWith("text/event-stream")) {
      closing.abort();
      throw notCoordinator("the answer is not an event stream", response);
    }
    let empty = true;
    let closedCleanly = true;
    let sawFinalEvent = false;
    try {
      for await (const event of eventsOf(response, options.idleMs ?? IDLE_MS_DEFAULT)) {
        // Silence is no error: a step may take long, and a person may take days to answer.
        empty = false;
        if (event === "alive") continue;
        if (event === "idle") break;
        if (event.id !== undefined) lastEventId = event.id;
        yield {
          event: event.event,
          ...(event.id === undefined ? {} : { id: event.id }),
          data: parseEventData(event.data),
        } as TaskEvent;
        // A retried task has events after its failure. The coordinator ends the stream after the
        // last one.
        sawFinalEvent = ENDS.has(event.event);
      }
    } catch (error) {
      options.signal?.throwIfAborted();
      if (error instanceof SseOverflowError)
        throw new TriadError(
          "TRIAD_CLUSTER_UNREACHABLE",
          `The event stream is not from a coordinator: ${error.message}.`,
        );
      closedCleanly = false;
      // Any other error means that the connection broke. The next coordinator continues after
      // lastEventId.
    } finally {
      closing.abort();
    }
    if (sawFinalEvent && closedCleanly) return;
    emptyStreams = empty ? emptyStreams + 1 : 0;
    if (emptyStreams > EMPTY_STREAMS_MAX)
      throw new TriadError(
        "TRIAD_CLUSTER_UNREACHABLE",
        "The event stream keeps ending without an event.",
      );
    if (empty && closedCleanly && hasEnded) return; // E3
    if (empty && lastEventId !== undefined) {
      const { status } = await requests.json<TaskView>(
        "GET",
        taskPath,
        ["status"],
        options.signal === undefined ? {} : { signal: options.signal },
      );
      hasEnded = ENDS.has(status);
    }
    // Makes the next request go to another coordinator.
    leave();
    await pause(backOffMs(emptyStreams, 1, Math.random()), options.signal);
  }
}

/**
 * Yields the events of a response, and "alive" whenever bytes arrive. After `idleMs` of silence, it
 * yields "idle" and ends.
 */
export async function* eventsOf(
  response: Response,
  idleMs: number,
  parser: SseParser = new SseParser(),
): AsyncGenerator<ServerSentEvent | "idle" | "alive", void, undefined> {
  if (response.body === null) return;
  const reader = response.body
    .pipeThrough(new TextDecoderStream() as ReadableWritablePair<string, Uint8Array<ArrayBuffer>>)
    .getReader();
  try {
    for (;;) {
      const chunk = await withIdleTimeout(reader.read(), idleMs);
      if (chunk === "idle") {
        yield "idle";
        return;
      }
      if (chunk.done) return;
      yield "alive"; // a comment is not an event, but shows that the coordinator is alive
      yield* parser.feed(chunk.value);
    }
  } finally {
    await reader.cancel().catch(() => undefined); // a broken stream is already cancelled
  }
}

async function withIdleTimeout<T>(promise: Promise<T>, ms: number): Promise<T | "idle"> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const idle = new Promise<"idle">((resolve) => {
    timer = setTimeout(() => resolve("idle"), ms);
  });
  try {
    return await Promise.race([promise, idle]);
  } finally {
    clearTimeout(timer);
    // If the timer won, the abandoned read fails when the stream is cancelled.
    promise.catch(() => undefined);
  }
}

function parseEventData(text: string): Json {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return text; // coordinators send JSON; other text is returned unchanged
  }
}
