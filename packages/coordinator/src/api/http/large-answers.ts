/**
 * Sends responses, large ones in pieces. Between two pieces the event loop runs, so that Raft is
 * not delayed, and the next piece is made only when the reader has taken the previous one. Each
 * large response keeps its texts in memory until it is sent, so their number and duration are
 * limited.
 */
import { Readable } from "node:stream";
import { setImmediate as nextIteration } from "node:timers/promises";
import { TriadError } from "@triad/protocol";
import type { FastifyReply } from "fastify";
import { isLarge, jsonPieces } from "./json-pieces.ts";
import { SharedSlots } from "./shared-slots.ts";

/** Large responses sent at the same time. Each holds up to VIEW_BODIES_BYTES_MAX of text. */
const LARGE_ANSWERS_MAX = 8;
/**
 * The connection is closed if the reader has not taken the whole response by then, because others
 * wait for its slot.
 */
const LARGE_ANSWER_MS = 120_000;

export class LargeAnswers {
  private readonly slots = new SharedSlots(LARGE_ANSWERS_MAX);

  /** Throws TRIAD_OVERLOADED if too many large responses are being sent. */
  send(reply: FastifyReply, view: object): FastifyReply {
    if (!isLarge(view)) return reply.send(view);
    const free = this.slots.take(reply.request.caller?.space ?? "");
    if (free === undefined)
      throw new TriadError(
        "TRIAD_OVERLOADED",
        "This coordinator is sending too many large answers. Repeat the request later.",
      );
    const pieces = Readable.from(paced(view), { objectMode: false });
    const late = setTimeout(() => reply.raw.destroy(), LARGE_ANSWER_MS);
    pieces.once("close", () => {
      clearTimeout(late);
      free();
    });
    return reply.type("application/json; charset=utf-8").send(pieces);
  }
}

async function* paced(view: object): AsyncGenerator<Buffer> {
  for (const piece of jsonPieces(view)) {
    yield Buffer.from(piece);
    await nextIteration();
  }
}
