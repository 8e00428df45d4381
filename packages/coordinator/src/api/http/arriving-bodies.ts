/**
 * Bounds the memory of large JSON bodies that are still arriving. Spaces (tenants) share the limit, so
 * one of them can't keep the others out. Small requests are never refused here.
 */

import { finished } from "node:stream";
import { hasShare, TriadError } from "@triad/protocol";
import type { FastifyInstance } from "fastify";
import { BODY_BYTES_MAX } from "./http-limits.ts";

const ARRIVING_BYTES_MAX = 256 * 1024 * 1024;

export function limitArrivingBodies(server: FastifyInstance): void {
  const bySpace = new Map<string, number>();
  let total = 0;
  const count = (space: string, bytes: number): void => {
    const own = (bySpace.get(space) ?? 0) + bytes;
    total += bytes;
    if (own === 0) bySpace.delete(space);
    else bySpace.set(space, own);
  };
  server.addHook("preParsing", (request, _reply, payload, done) => {
    const bytes = Number(request.headers["content-length"] ?? 0);
    // A file is not held in memory, and a body above its route's limit is not read.
    if (
      bytes <= BODY_BYTES_MAX ||
      bytes > request.routeOptions.bodyLimit ||
      request.url.startsWith("/v1/files")
    )
      return done(null, payload);
    const space = request.caller?.space ?? "";
    if (!hasShare(bySpace.get(space) ?? 0, total, ARRIVING_BYTES_MAX))
      return done(
        new TriadError(
          "TRIAD_OVERLOADED",
          "Too many large requests are arriving at this coordinator. Repeat this one later.",
        ),
      );
    count(space, bytes);
    finished(request.raw, () => count(space, -bytes));
    done(null, payload);
  });
}
