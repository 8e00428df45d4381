/**
 * Web pages from elsewhere can't control a cluster on the same machine. The coordinator's own
 * pages, other programs, and origins that the operator names can.
 */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { expectError, type Harness, harness } from "./harness.ts";

const TRUSTED = "https://triad.example.com";
let open: Harness;
let secured: Harness;
beforeAll(() => {
  open = harness({ trustedOrigins: [TRUSTED] });
  secured = harness({ token: "secret", trustedOrigins: [TRUSTED] });
});
afterAll(async () => {
  await open[Symbol.asyncDispose]();
  await secured[Symbol.asyncDispose]();
});

const drain = (h: Harness, headers: Record<string, string>) =>
  h.server.inject({
    method: "POST",
    url: "/v1/workers/w1/drain",
    headers: { authorization: "Bearer secret", ...headers },
  });
const read = (h: Harness, headers: Record<string, string>) =>
  h.server.inject({
    method: "GET",
    url: "/v1/cluster",
    headers: { authorization: "Bearer secret", ...headers },
  });

describe("a request that changes something", () => {
  test.each([
    ["another site", "http://evil.example", "127.0.0.1:7070"],
    ["another port of this machine", "http://127.0.0.1:8080", "127.0.0.1:7070"],
    ["another name of this machine", "http://localhost:7070", "127.0.0.1:7070"],
    ["a sandboxed page", "null", "127.0.0.1:7070"],
    ["an empty origin", "", "127.0.0.1:7070"],
    ["an invalid origin", "http://127.0.0.1:7070@evil.example", "127.0.0.1:7070"],
    ["a file", "file://", "127.0.0.1:7070"],
    ["a port that begins with the right one", "http://127.0.0.1:70700", "127.0.0.1:7070"],
  ])("from %s is refused before it reaches the coordinator", async (_what, origin, host) => {
    for (const h of [open, secured]) {
      const calls = h.api.calls.length;
      expectError(await drain(h, { origin, host }), "TRIAD_ORIGIN_REFUSED");
      expect(h.api.calls.length).toBe(calls);
    }
  });

  test.each([
    ["a program, which sends no origin", {}],
    ["the coordinator's own page", { origin: "http://127.0.0.1:7070", host: "127.0.0.1:7070" }],
    ["its own page by name", { origin: "http://localhost:7070", host: "LOCALHOST:7070" }],
    ["its own page over IPv6", { origin: "http://[::1]:7070", host: "[::1]:7070" }],
    ["its own page at the default port", { origin: "http://localhost", host: "localhost:80" }],
    ["its own page behind TLS", { origin: "https://localhost", host: "localhost" }],
    ["a trusted origin", { origin: TRUSTED, host: "127.0.0.1:7070" }],
    ["a proxy that keeps the host name", { origin: TRUSTED, host: "triad.example.com" }],
  ])("from %s is accepted", async (_what, headers: Record<string, string>) => {
    for (const h of [open, secured]) expect((await drain(h, headers)).statusCode).toBeLessThan(300);
  });

  test("is refused on every route if it comes from another site", async () => {
    const headers = {
      origin: "http://evil.example",
      host: "localhost",
      authorization: "Bearer secret",
      "content-type": "application/json",
    };
    const { paths } = (
      await open.server.inject({ method: "GET", url: "/openapi.json" })
    ).json() as { paths: Record<string, object> };
    const changing = Object.entries(paths).flatMap(([path, methods]) =>
      Object.keys(methods).map(
        (method) => [method.toUpperCase(), path.replaceAll(/\{\w+\}/g, "x")] as const,
      ),
    );
    for (const [method, url] of changing.filter(([method]) => method !== "GET")) {
      const answer = await open.server.inject({
        method: method as "POST",
        url,
        headers,
        payload: "{}",
      });
      expectError(answer, "TRIAD_ORIGIN_REFUSED");
    }
    expect(changing.filter(([method]) => method !== "GET").length).toBeGreaterThan(5);
  });
});

describe("a request with a foreign host name (DNS rebinding)", () => {
  const rebound = { host: "evil.example:7070", origin: "http://evil.example:7070" };

  test("is refused if the server has no token", async () => {
    expectError(await drain(open, rebound), "TRIAD_ORIGIN_REFUSED");
    expectError(await read(open, { host: rebound.host }), "TRIAD_ORIGIN_REFUSED");
    for (const host of [
      "127.0.0.1.evil.example",
      "localhost.evil.example",
      "evil.example",
      "10.0.0.1:7070",
      "1270.0.0.1",
      "[::2]",
      "a b",
    ])
      expectError(await read(open, { host }), "TRIAD_ORIGIN_REFUSED");
    for (const host of [
      "127.0.0.1",
      "127.1.2.3:7072",
      "localhost:7070",
      "[::1]:7070",
      "triad.example.com",
    ])
      expect((await read(open, { host })).statusCode).toBe(200);
  });

  test("is accepted if the server has a token and the request includes it", async () => {
    expect((await read(secured, { host: "triad.internal:7070" })).statusCode).toBe(200);
    expectError(
      await read(secured, { host: "triad.internal:7070", authorization: "" }),
      "TRIAD_UNAUTHORIZED",
    );
  });
});
