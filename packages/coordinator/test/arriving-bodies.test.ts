/** The limit on arriving bytes also holds for a body without Content-Length. */
import { request } from "node:http";
import Fastify from "fastify";
import { expect, onTestFinished, test } from "vitest";
import { limitArrivingBodies } from "../src/api/http/arriving-bodies.ts";

const MIB = 1024 * 1024;

test("a chunked body is refused when the limit is reached, and then counts no more", async () => {
  const server = Fastify({ bodyLimit: 32 * MIB, forceCloseConnections: true });
  onTestFinished(() => server.close());
  limitArrivingBodies(server, 4 * MIB);
  const outcomes: unknown[] = [];
  server.addHook("onError", async (_request, _reply, { code }) => void outcomes.push(code));
  server.post<{ Body: string }>("/", async ({ body }) => outcomes.push(body.length));
  const url = await server.listen({ host: "127.0.0.1", port: 0 });

  // The server may close the connection while the client still writes.
  const send = (bytes: number): Promise<unknown> =>
    new Promise((resolve) => {
      const headers = { "content-type": "text/plain", "transfer-encoding": "chunked" };
      request(url, { method: "POST", headers }, resolve)
        .on("error", resolve)
        .end("x".repeat(bytes));
    });
  for (const bytes of [2 * MIB, 16 * MIB, 2 * MIB]) await send(bytes);
  expect(outcomes).toEqual([2 * MIB, "TRIAD_OVERLOADED", 2 * MIB]);
});
