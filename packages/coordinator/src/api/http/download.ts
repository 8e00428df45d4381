/** Sends a body of any length at its reader's pace. After an error, the connection is closed. */
import type { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import type { FastifyReply } from "fastify";

/** A reader that takes nothing for this long is cut off. */
const STALLED_MS = 120_000;

interface Download {
  /** For the log, such as "a backup". */
  readonly name: string;
  readonly type: string;
  readonly body: Readable;
  readonly signal: AbortSignal;
}

export async function sendDownload(
  reply: FastifyReply,
  { name, type, body, signal }: Download,
): Promise<void> {
  try {
    reply.hijack();
    reply.raw.setTimeout(STALLED_MS, () => reply.raw.destroy());
    reply.raw.writeHead(200, {
      "content-type": type,
      "cache-control": "no-store",
      connection: "close",
    });
    await pipeline(body, reply.raw, { signal });
  } catch (error) {
    // The signal also fires when the connection closes after the last byte.
    if (reply.raw.writableFinished) return;
    reply.raw.destroy();
    reply.log.warn({ error: String(error) }, `${name} was interrupted`);
  }
}
