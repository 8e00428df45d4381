/**
 * Parses JSON bodies, the only accepted content type. Rejecting `text/plain` and forms also keeps
 * other web pages out: browsers send those to other origins without a preflight request, but never
 * `application/json`.
 */
import { longNumberIn, longNumberProblem, TriadError } from "@triad/protocol/words";
import type { FastifyInstance } from "fastify";
import { checkJsonBounds } from "./body-bounds.ts";
import { textOf, unpacked } from "./body-bytes.ts";
import { QUOTED_LENGTH_MAX } from "./http-limits.ts";

/** Rejects numbers that would lose digits. A rounded order number is another order. */
function changedNumber(text: string): TriadError | undefined {
  const found = longNumberIn(text);
  if (found === undefined) return undefined;
  const path = found.path.join(".").slice(0, QUOTED_LENGTH_MAX).toWellFormed();
  const message = longNumberProblem(found);
  return new TriadError("TRIAD_BAD_REQUEST", `${path || "body"}: ${message}`, [{ path, message }]);
}

/** Fastify's own parser, which this one wraps, rejects `__proto__` and `constructor.prototype`. */
export function acceptJsonOnly(server: FastifyInstance): void {
  const parse = server.getDefaultJsonParser("error", "error");
  server.removeAllContentTypeParsers();
  server.addContentTypeParser(
    "application/json",
    { parseAs: "buffer" },
    (request, sent: Buffer, done) => {
      // Some clients set the content type on every request, even without a body.
      if (sent.length === 0) return done(null, undefined);
      const { "content-encoding": encoding, "content-type": type } = request.headers;
      return unpacked(sent, encoding, request.routeOptions.bodyLimit, (refusal, bytes) => {
        if (refusal !== null) return done(refusal);
        let text: string;
        try {
          text = textOf(bytes, type);
          checkJsonBounds(text);
        } catch (error) {
          return done(error as TriadError);
        }
        return parse(request, text, (error: Error | null, body?: unknown) =>
          done(error ?? changedNumber(text) ?? null, body),
        );
      });
    },
  );
}
