/** Answers a request to a protocol adapter with server-sent events. */
import { breakOff, pumpEvents, type StreamEvent } from "../../api/http/event-stream.ts";
import type { AdapterCall } from "../../api/http/routes/protocol-routes.ts";

/** @returns whether the reader got all of them */
export async function sendEvents(
  { request, reply, signal, streaming }: AdapterCall,
  events: AsyncIterable<StreamEvent | string>,
  headers: Readonly<Record<string, string>> = {},
): Promise<boolean> {
  reply.hijack();
  // If the coordinator stops, the connection is broken off. Ending the stream normally would make
  // half an answer look complete.
  signal.addEventListener("abort", () => breakOff(reply.raw), { once: true });
  const outcome = await pumpEvents(reply.raw, events, signal, { ...streaming, headers });
  if (outcome.kind === "failed")
    request.log.error({ err: outcome.error, url: request.url }, "the answer's stream failed");
  return outcome.kind === "ended";
}

/** An event without a name. */
export const formatDataLine = (data: unknown): string => `data: ${JSON.stringify(data)}\n\n`;
