/**
 * Parses a `text/event-stream` whose chunks may be cut anywhere. Unlike in a browser's EventSource,
 * an event without an `id` line has no id. That distinguishes a task's live events from its
 * committed ones.
 */
import { createParser, type EventSourceParser } from "eventsource-parser";

/**
 * Limit for one event. A committed step has at most an inline body and some JSON, so a longer event
 * does not come from a coordinator.
 */
export const SSE_EVENT_CHARACTERS_MAX: number = 4 * 1024 * 1024;

export interface ServerSentEvent {
  readonly event: string;
  readonly id?: string;
  readonly data: string;
}

export class SseOverflowError extends Error {
  constructor(lengthMax: number = SSE_EVENT_CHARACTERS_MAX) {
    super(`an event of the stream is longer than ${lengthMax} characters`);
    this.name = "SseOverflowError";
  }
}

export class SseParser {
  readonly #events: ServerSentEvent[] = [];
  readonly #parser: EventSourceParser;

  constructor(lengthMax: number = SSE_EVENT_CHARACTERS_MAX) {
    this.#parser = createParser({
      maxBufferSize: lengthMax,
      onEvent: ({ event = "message", id, data }) =>
        this.#events.push({ event, ...(id === undefined ? {} : { id }), data }),
      onError: ({ type }) => {
        // The standard says to ignore the other errors, such as an unknown field.
        if (type === "max-buffer-size-exceeded") throw new SseOverflowError(lengthMax);
      },
    });
  }

  /** Returns the events that this chunk completes, in order. */
  feed(chunk: string): ServerSentEvent[] {
    this.#parser.feed(chunk);
    return this.#events.splice(0);
  }
}
