/**
 * The files at `/`, and which pages may read answers: file names, security policies, encodings,
 * ETags, tokens, and pages of the cluster's other coordinators.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { brotliCompressSync, gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { originsOf } from "../../src/api/http/cluster-origins.ts";
import type { DashboardOptions } from "../../src/api/http/routes/dashboard-routes.ts";
import { expectError, harness } from "./harness.ts";

let folder: string;
let page: DashboardOptions;
const OTHER = "http://127.0.0.1:7072";

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "triad-page-"));
  writeFileSync(join(folder, "index.html"), "<!doctype html><title>page</title>");
  writeFileSync(join(folder, "app-1.js"), "export {};");
  writeFileSync(join(folder, "app-1.js.gz"), gzipSync("export {};"));
  writeFileSync(join(folder, "app-1.js.br"), brotliCompressSync("export {};"));
  writeFileSync(join(folder, "secret.txt"), "not a file of a page");
  mkdirSync(join(folder, "experiments"));
  writeFileSync(join(folder, "experiments", "index.json"), "[]");
  page = { folder, experimentsFolder: join(folder, "experiments"), origins: originsOf([OTHER]) };
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe("the page", () => {
  it("has a policy that forbids loading from elsewhere, and is never stale after an upgrade", async () => {
    await using h = harness({ page });
    const answer = await h.server.inject("/");
    expect([
      answer.statusCode,
      answer.headers["content-type"],
      answer.headers["cache-control"],
    ]).toEqual([200, "text/html; charset=utf-8", "no-cache"]);
    const policy = String(answer.headers["content-security-policy"]);
    expect(policy).toContain("default-src 'none'");
    expect(policy).toContain("script-src 'self'");
    expect(policy).not.toMatch(/unsafe|\*/);
    expect(policy).toContain(`connect-src 'self' ${OTHER}`);
    expect([answer.headers["etag"], answer.headers["last-modified"]]).toEqual([
      undefined,
      undefined,
    ]);
  });

  it("answers with 304 for an experiment's file that has not changed", async () => {
    await using h = harness({ page });
    const url = "/experiments/index.json";
    const { headers } = await h.server.inject(url);
    const again = await h.server.inject({
      url,
      headers: { "if-none-match": String(headers["etag"]) },
    });
    expect([again.statusCode, again.body]).toEqual([304, ""]);
  });

  it("has files that are cached forever, and compressed if the client accepts that", async () => {
    await using h = harness({ page });
    const plain = await h.server.inject("/assets/app-1.js");
    expect([plain.statusCode, plain.body, plain.headers["content-encoding"]]).toEqual([
      200,
      "export {};",
      undefined,
    ]);
    expect(plain.headers["cache-control"]).toContain("immutable");
    const zipped = await h.server.inject({
      url: "/assets/app-1.js",
      headers: { "accept-encoding": "gzip, br;q=0" },
    });
    expect([zipped.headers["content-encoding"], zipped.rawPayload]).toEqual([
      "gzip",
      gzipSync("export {};"),
    ]);
    const ofBrowser = await h.server.inject({
      url: "/assets/app-1.js",
      headers: { "accept-encoding": "gzip, deflate, br, zstd" },
    });
    expect(ofBrowser.headers).toMatchObject({
      "content-encoding": "br",
      "content-type": "application/javascript; charset=utf-8",
    });
    const refused = await h.server.inject({
      url: "/assets/app-1.js",
      headers: { "accept-encoding": "gzip;q=0" },
    });
    expect(refused.headers["content-encoding"]).toBeUndefined();
  });

  it("serves no files except its own", async () => {
    await using h = harness({ page });
    for (const name of [
      "secret.txt",
      "app-2.js",
      "..%2findex.html",
      "%2e%2e%2f%2e%2e%2fetc%2fpasswd",
      "experiments",
    ]) {
      expectError(await h.server.inject(`/assets/${name}`), "TRIAD_ROUTE_NOT_FOUND");
    }
    expect((await h.server.inject("/experiments/index.json")).body).toBe("[]");
    expectError(await h.server.inject("/experiments/..%2findex.html"), "TRIAD_ROUTE_NOT_FOUND");
    expectError(await h.server.inject("/experiments/none.svg"), "TRIAD_ROUTE_NOT_FOUND");
  });

  it("needs no token, but its API requests do", async () => {
    await using h = harness({ page, token: "secret" });
    expect((await h.server.inject("/")).statusCode).toBe(200);
    expect((await h.server.inject("/assets/app-1.js")).statusCode).toBe(200);
    for (const url of ["/v1/tasks", "/v1/events", "/v1/conversations/c-1/timeline"]) {
      expectError(await h.server.inject(url), "TRIAD_UNAUTHORIZED");
    }
  });

  it("explains how to build it if it is not built", async () => {
    await using h = harness({ page: { ...page, folder: join(folder, "nowhere") } });
    expect(expectError(await h.server.inject("/"), "TRIAD_NOT_AVAILABLE").message).toContain(
      "scripts/bootstrap",
    );
  });
});

describe("pages of the cluster's other coordinators", () => {
  it("may read answers, unlike pages of other origins", async () => {
    await using h = harness({ page, token: "secret" });
    const preflight = {
      origin: OTHER,
      "access-control-request-method": "GET",
      "access-control-request-headers": "authorization",
    };
    const asked = await h.server.inject({
      method: "OPTIONS",
      url: "/v1/cluster",
      headers: preflight,
    });
    expect([asked.statusCode, asked.headers["access-control-allow-origin"]]).toEqual([204, OTHER]);
    expect(asked.headers["access-control-allow-headers"]).toContain("authorization");
    const read = await h.server.inject({
      url: "/v1/cluster",
      headers: { origin: OTHER, authorization: "Bearer secret" },
    });
    expect([
      read.statusCode,
      read.headers["access-control-allow-origin"],
      read.headers["vary"],
    ]).toEqual([200, OTHER, "Origin"]);
    // The page must be able to read a refusal too, because it then asks for the token.
    const refused = await h.server.inject({ url: "/v1/cluster", headers: { origin: OTHER } });
    expect([refused.statusCode, refused.headers["access-control-allow-origin"]]).toEqual([
      401,
      OTHER,
    ]);
    for (const origin of [
      "http://127.0.0.1:7073",
      "https://127.0.0.1:7072",
      "http://evil.example",
      "null",
    ]) {
      const stranger = await h.server.inject({
        url: "/v1/cluster",
        headers: { origin, authorization: "Bearer secret" },
      });
      expect(stranger.headers["access-control-allow-origin"]).toBeUndefined();
      const before = await h.server.inject({
        method: "OPTIONS",
        url: "/v1/cluster",
        headers: { ...preflight, origin },
      });
      expect(before.headers["access-control-allow-origin"]).toBeUndefined();
    }
  });

  it("include the other names of loopback, and no invalid addresses", () => {
    expect(originsOf(["http://127.0.0.1:7070", "nonsense"])).toEqual([
      "http://127.0.0.1:7070",
      "http://localhost:7070",
      "http://[::1]:7070",
    ]);
    expect(originsOf(["http://10.0.0.7:7070/x"])).toEqual(["http://10.0.0.7:7070"]);
  });

  it("may read the event stream", async () => {
    await using h = harness({ page });
    const url = await h.open();
    const controller = new AbortController();
    const answer = await fetch(`${url}/v1/events`, {
      headers: { origin: OTHER },
      signal: controller.signal,
    });
    expect([
      answer.headers.get("access-control-allow-origin"),
      answer.headers.get("content-type"),
    ]).toEqual([OTHER, "text/event-stream; charset=utf-8"]);
    const first = await answer.body?.getReader().read();
    expect(new TextDecoder().decode(first?.value)).toContain("event: hello");
    controller.abort();
  });
});

describe("the queries of the page", () => {
  it("are checked, and refused if they are invalid", async () => {
    await using h = harness();
    await h.server.inject(
      "/v1/tasks?status=running,failed&agent=hotels&q=x&limit=7&after=open.1.t-1",
    );
    expect(h.api.queries).toEqual([
      { status: ["running", "failed"], agent: "hotels", q: "x", limit: 7, after: "open.1.t-1" },
    ]);
    for (const query of [
      "status=done",
      "limit=0",
      "limit=201",
      "limit=x",
      "agent=a.b",
      "else=1",
      `q=${"x".repeat(201)}`,
    ]) {
      expectError(await h.server.inject(`/v1/tasks?${query}`), "TRIAD_BAD_REQUEST");
    }
    for (const url of ["/v1/tasks/t-1/steps/0", "/v1/tasks/t-1/steps/x", "/v1/tasks/%20/steps/1"]) {
      expectError(await h.server.inject(url), "TRIAD_TASK_NOT_FOUND");
    }
    expectError(
      await h.server.inject("/v1/conversations/c-2/timeline"),
      "TRIAD_CONVERSATION_NOT_FOUND",
    );
    expect((await h.server.inject("/v1/conversations/c-1/timeline")).json()).toMatchObject({
      conversation: "c-1",
    });
  });
});
