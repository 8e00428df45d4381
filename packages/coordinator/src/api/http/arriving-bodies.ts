/**
 * Bounds the memory of large JSON bodies. Tenants (`space`) share the limit, so one of them can't
 * keep the others out. Small requests pass at once.
 *
 * A body takes several times its size until it is stored. So a burst of them is read a few at a
 * time, and the others wait in their senders' sockets.
 */
import { finished } from "node:stream";
import { hasShare, limits, Semaphore, TriadError } from "@triad/protocol";
import type { FastifyInstance, FastifyReply, FastifyRequest } from "fastify";
import { BODY_BYTES_MAX } from "./http-limits.ts";

const ARRIVING_BYTES_MAX = 256 * 1024 * 1024;
const READ_AT_ONCE_BYTES = 2 * limits.VALUE_BYTES_MAX;
/** After this time the next body is read anyway, so that a slow sender holds nobody up. */
const PERMIT_TIMEOUT_MS = 2_000;
/** A body that waited much longer would run into the request timeout. */
const WAIT_MS_MAX = 20_000;

/** One tenant's bodies in flight: their total size, and a semaphore that is weighted by bytes. */
interface Arrivals {
  bytes: number;
  readonly reading: Semaphore;
}

interface Account {
  add(bytes: number): Arrivals | undefined;
}

export function limitArrivingBodies(
  server: FastifyInstance,
  bytesMax: number = ARRIVING_BYTES_MAX,
): void {
  const bySpace = new Map<string, Arrivals>();
  let total = 0;

  /** Counts bytes of a request until it has arrived. `add` returns undefined if they don't fit. */
  const openAccount = (request: FastifyRequest, reply: FastifyReply): Account => {
    const space = request.caller?.space ?? "";
    let counted = 0;
    const release = (): void => {
      const arrivals = bySpace.get(space);
      if (arrivals === undefined) return;
      arrivals.bytes -= counted;
      total -= counted;
      counted = 0;
      if (arrivals.bytes === 0) bySpace.delete(space);
    };
    // A request that is rejected midway never ends, so the end of its response releases it too.
    for (const { raw } of [request, reply]) finished(raw, release);
    return {
      add(bytes) {
        const arrivals = bySpace.get(space) ?? {
          bytes: 0,
          reading: new Semaphore(READ_AT_ONCE_BYTES),
        };
        if (!hasShare(arrivals.bytes, total, bytesMax)) return undefined;
        bySpace.set(space, arrivals);
        arrivals.bytes += bytes;
        total += bytes;
        counted += bytes;
        return arrivals;
      },
    };
  };

  server.addHook("preParsing", (request, reply, payload, done) => {
    const { bodyLimit } = request.routeOptions;
    // A file is not held in memory.
    if (bodyLimit <= BODY_BYTES_MAX || request.url.startsWith("/v1/files"))
      return done(null, payload);
    if (request.headers["transfer-encoding"] !== undefined)
      countChunks(request, reply, openAccount(request, reply));
    const bytes = Number(request.headers["content-length"] ?? 0);
    // A body above its route's limit is not read.
    if (bytes <= BODY_BYTES_MAX || bytes > bodyLimit) return done(null, payload);
    const arrivals = openAccount(request, reply).add(bytes);
    if (arrivals === undefined) return done(createOverloadError());
    if (!answersWhenStored(request)) return done(null, payload);
    const sinceMs = performance.now();
    void arrivals.reading.run(async () => {
      done(null, payload);
      if (performance.now() - sinceMs < WAIT_MS_MAX) await awaitResponseOrTimeout(reply);
    }, bytes);
  });
}

/** A body without `Content-Length` shows its size only while it arrives. */
function countChunks({ raw }: FastifyRequest, reply: FastifyReply, account: Account): void {
  let arrived = 0;
  const count = (chunk: Buffer | string): void => {
    const bytes = Buffer.byteLength(chunk);
    arrived += bytes;
    if (reply.sent || raw.destroyed || arrived <= BODY_BYTES_MAX || account.add(bytes)) return;
    raw.off("data", count).pause();
    void reply.header("connection", "close").send(createOverloadError());
  };
  // A listener for `data` starts the stream, so it must not come before the parser's.
  raw.once("resume", () => raw.on("data", count));
}

/**
 * Whether the route responds as soon as the body is stored. The routes of other protocols respond
 * only when the task has run, which is too long to hold the semaphore.
 */
const answersWhenStored = ({ routeOptions, url }: FastifyRequest): boolean =>
  routeOptions.bodyLimit === limits.VALUE_REQUEST_BYTES_MAX && url.startsWith("/v1/");

function awaitResponseOrTimeout({ raw }: FastifyReply): Promise<void> {
  const { promise, resolve } = Promise.withResolvers<void>();
  const timer = setTimeout(resolve, PERMIT_TIMEOUT_MS);
  finished(raw, () => resolve());
  return promise.finally(() => clearTimeout(timer));
}

const createOverloadError = (): TriadError =>
  new TriadError(
    "TRIAD_OVERLOADED",
    "Too many large requests are arriving at this coordinator. Repeat this one later.",
  );
