/**
 * Reads server-sent events with fetch. A browser's EventSource can't send a token or switch to
 * another address.
 */
import { SseParser } from "@triad/client/sse-parser";
import { type Ask, request } from "./cluster.ts";

export interface StreamEvent {
  readonly event: string;
  readonly id?: string;
  readonly data: unknown;
}

/**
 * Yields the events of a stream until it ends.
 * @throws if it breaks or is refused. Returns normally if `signal` fires.
 */
export async function* eventsOf(
  path: string,
  options: Ask & { readonly signal: AbortSignal; readonly silenceMs?: number },
): AsyncGenerator<StreamEvent> {
  const quiet = new AbortController();
  const signal = AbortSignal.any([options.signal, quiet.signal]);
  const answer = await request(path, { ...options, signal });
  const reader = answer.body?.pipeThrough(new TextDecoderStream()).getReader();
  if (reader === undefined) return;
  const parser = new SseParser();
  try {
    for (;;) {
      const timer =
        options.silenceMs === undefined
          ? undefined
          : setTimeout(() => quiet.abort(), options.silenceMs);
      const { done, value } = await reader.read().finally(() => clearTimeout(timer));
      if (done) return;
      for (const { event, id, data } of parser.feed(value)) {
        yield { event, ...(id === undefined ? {} : { id }), data: JSON.parse(data) as unknown };
      }
    }
  } finally {
    await reader.cancel().catch(() => undefined);
  }
}
