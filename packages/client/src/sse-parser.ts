/**
 * Parses a `text/event-stream`. Pure. Chunks may be cut anywhere. It differs from a browser's
 * EventSource in two points:
 *
 * - An event without an `id` line has no id. That distinguishes a task's live events from its
 *   committed ones.
 * - An event that has a name but no `data` line is returned, with empty data. EventSource and the
 *   package eventsource-parser drop such an event.
 */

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
  #rest = "";
  #event = "";
  #id: string | undefined;
  #data: string[] = [];
  /** Characters in `#data`, so that the limit also applies to many short lines. */
  #dataLength = 0;
  #endsWithCr = false;
  readonly #lengthMax: number;

  constructor(lengthMax: number = SSE_EVENT_CHARACTERS_MAX) {
    this.#lengthMax = lengthMax;
  }

  /** Returns the events that this chunk completes, in order. */
  feed(chunk: string): ServerSentEvent[] {
    const events: ServerSentEvent[] = [];
    this.#rest += chunk;
    // A long line is searched once, not with each of its chunks.
    const mayEndLine = this.#endsWithCr || /[\r\n]/.test(chunk);
    if (chunk !== "") this.#endsWithCr = chunk.endsWith("\r");
    while (mayEndLine) {
      const end = /\r\n|\n|\r/.exec(this.#rest);
      // A CR at the end may be the first half of a CRLF.
      if (end === null || (end[0] === "\r" && end.index === this.#rest.length - 1)) break;
      const line = this.#rest.slice(0, end.index);
      this.#rest = this.#rest.slice(end.index + end[0].length);
      const event = this.#line(line);
      if (event !== undefined) events.push(event);
    }
    if (this.#rest.length + this.#dataLength > this.#lengthMax)
      throw new SseOverflowError(this.#lengthMax);
    return events;
  }

  #line(line: string): ServerSentEvent | undefined {
    if (line === "") return this.#dispatch();
    const colon = line.indexOf(":");
    const field = colon < 0 ? line : line.slice(0, colon);
    const value = colon < 0 ? "" : line.slice(line[colon + 1] === " " ? colon + 2 : colon + 1);
    if (field === "event") this.#event = value;
    else if (field === "id" && !value.includes("\0")) this.#id = value;
    else if (field === "data") {
      this.#data.push(value);
      this.#dataLength += value.length + 1;
    }
    return undefined; // a comment (empty field) or an unknown field
  }

  #dispatch(): ServerSentEvent | undefined {
    const complete = this.#data.length > 0 || this.#event !== "";
    const event = {
      event: this.#event || "message",
      ...(this.#id === undefined ? {} : { id: this.#id }),
      data: this.#data.join("\n"),
    };
    this.#event = "";
    this.#id = undefined;
    this.#data = [];
    this.#dataLength = 0;
    return complete ? event : undefined;
  }
}
