/**
 * Common behaviour of HTTP clients, proxies and browsers: compressed bodies, charsets, idempotency
 * keys in a header, preflight requests.
 */
import { brotliCompressSync, deflateSync, gzipSync } from "node:zlib";
import { limits } from "@triad/protocol";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { BODY_BYTES_MAX } from "../../src/api/http/http-limits.ts";
import { expectError, type Harness, harness } from "./harness.ts";

const APP = "https://app.example.com";
let h: Harness;
beforeAll(() => {
  h = harness({ trustedOrigins: [`${APP}/`] });
  h.api.addTask("t-known");
});
afterAll(() => h[Symbol.asyncDispose]());

const post = (
  url: string,
  payload: string | Buffer,
  headers: Record<string, string | string[]> = {},
) =>
  h.server.inject({
    method: "POST",
    url,
    payload,
    headers: { "content-type": "application/json", ...headers } as Record<string, string>,
  });
const submit = (payload: string | Buffer, headers: Record<string, string>) =>
  post("/v1/tasks", payload, headers);
const lastCall = (): string => JSON.stringify(h.api.calls.at(-1));

describe("a compressed body", () => {
  const body = Buffer.from('{"input":"grüßen"}');
  test.each([
    ["gzip", gzipSync(body)],
    ["GZIP", gzipSync(body)],
    ["x-gzip", gzipSync(body)],
    ["deflate", deflateSync(body)],
    ["br", brotliCompressSync(body)],
    ["identity", body],
  ])("is accepted: %s", async (encoding, packed) => {
    expect((await submit(packed, { "content-encoding": encoding })).statusCode).toBe(202);
    expect(lastCall()).toContain('"input":"grüßen"');
  });

  test.each(["compress", "gzip, br", "zip"])(
    "of an unsupported encoding is refused with a list of the supported ones: %s",
    async (encoding) => {
      const answer = await submit(body, { "content-encoding": encoding });
      const { message } = expectError(answer, "TRIAD_UNSUPPORTED_MEDIA_TYPE");
      expect(message).toContain(`"${encoding}" is not supported. Use one of gzip, deflate, br`);
      expect(answer.headers["accept-encoding"]).toBe("gzip, deflate, br");
    },
  );

  test("is refused if it is not really compressed, or too large when unpacked", async () => {
    expectError(await submit(body, { "content-encoding": "gzip" }), "TRIAD_MALFORMED_JSON");
    const bomb = gzipSync(Buffer.alloc(64 * BODY_BYTES_MAX, " "));
    expect(bomb.length).toBeLessThan(BODY_BYTES_MAX);
    expectError(await submit(bomb, { "content-encoding": "gzip" }), "TRIAD_BODY_TOO_LARGE");
  });
});

describe("the charset of a body", () => {
  test("may have any name if the bytes are UTF-8, also with a byte-order mark", async () => {
    for (const type of [
      "application/json; charset=UTF-8",
      'application/json;charset="utf8"',
      "application/json; charset=ISO-8859-1",
    ]) {
      expect((await submit('\ufeff{"input":"grüßen"}', { "content-type": type })).statusCode).toBe(
        202,
      );
      expect(lastCall()).toContain('"input":"grüßen"');
    }
  });

  test.each([
    ["ISO-8859-1", Buffer.from('{"input":"grüßen"}', "latin1")],
    ["utf-16le", Buffer.from('{"input":"x"}', "utf16le")],
  ])("is named in the refusal if the bytes are %s", async (charset, bytes) => {
    const answer = await submit(bytes, { "content-type": `application/json; charset=${charset}` });
    expect(expectError(answer, "TRIAD_UNSUPPORTED_MEDIA_TYPE").message).toContain(
      `charset "${charset}"`,
    );
  });
});

describe("the Idempotency-Key header", () => {
  test.each([
    ["/v1/tasks", '{"input":"x"}'],
    ["/v1/tasks/t-known/feedback", '{"quality":1}'],
    ["/v1/tasks/t-known/effects/1", '{"repeat":true}'],
    ["/v1/tasks/t-known/retry", "{}"],
    ["/v1/tasks/t-known/retry", ""],
  ])("sets the key of the request: %s %s", async (url, body) => {
    expect((await post(url, body, { "idempotency-key": '"k-1"' })).statusCode).toBeLessThan(300);
    expect(lastCall()).toContain('"k-1"');
  });

  test("is refused if it is empty, too long, sent twice, or not the key in the body", async () => {
    const keys = ["", "k".repeat(limits.KEY_LENGTH_MAX + 1), "k-2", ["k-1", "k-1"]];
    for (const key of keys) {
      const answer = await post("/v1/tasks", '{"input":"x","idempotencyKey":"k-1"}', {
        "idempotency-key": key,
      });
      expect(expectError(answer, "TRIAD_BAD_REQUEST").message).toContain("Idempotency-Key");
    }
  });

  test("is refused for a schedule without an id", async () => {
    const body = { cron: "0 8 * * *", task: { input: "x" } };
    const answer = await post("/v1/schedules", JSON.stringify(body), { "idempotency-key": "k-1" });
    expect(expectError(answer, "TRIAD_BAD_REQUEST").message).toContain("`id`");
    expect(
      (
        await post("/v1/schedules", JSON.stringify({ ...body, id: "s" }), {
          "idempotency-key": "k-1",
        })
      ).statusCode,
    ).toBe(201);
  });

  test("is documented in /openapi.json for every body that has a key", async () => {
    const { paths } = (await h.server.inject("/openapi.json")).json() as {
      paths: Record<string, Record<string, object>>;
    };
    const posts = Object.entries(paths).filter(([, { post: operation }]) =>
      JSON.stringify(operation ?? {}).includes("idempotencyKey"),
    );
    expect(posts.length).toBe(6);
    for (const [path, { post: operation }] of posts)
      expect([
        path,
        (operation as { parameters: { name: string; in: string }[] }).parameters,
      ]).toEqual([
        path,
        expect.arrayContaining([
          expect.objectContaining({ name: "idempotency-key", in: "header", required: false }),
        ]),
      ]);
  });
});

test("a query parameter that is given twice is refused by name", async () => {
  for (const [url, name] of [
    ["/v1/tasks/t-known?wait=0&wait=1s", "wait"],
    ["/v1/tasks?limit=1&limit=2", "limit"],
  ]) {
    const answer = await h.server.inject(url ?? "");
    expect(expectError(answer, "TRIAD_BAD_REQUEST").message).toBe(
      `${name}: is given more than once`,
    );
  }
});

test("a path with a slash at its end works like the path without it", async () => {
  expect((await post("/v1/tasks/", '{"input":"x"}')).statusCode).toBe(202);
  const answer = await h.server.inject({ method: "PUT", url: "/v1/tasks/" });
  expectError(answer, "TRIAD_METHOD_NOT_ALLOWED");
  expect(answer.headers.allow).toBe("GET, HEAD, POST");
});

test("HEAD answers with the status and content type of GET, without the body", async () => {
  for (const url of ["/v1/cluster", "/v1/tasks/t-known", "/healthz", "/metrics", "/openapi.json"]) {
    const [head, get] = [
      await h.server.inject({ method: "HEAD", url }),
      await h.server.inject(url),
    ];
    expect([url, head.statusCode, head.body, head.headers["content-type"]]).toEqual([
      url,
      get.statusCode,
      "",
      get.headers["content-type"],
    ]);
  }
  expect((await h.server.inject({ method: "HEAD", url: "/v1/tasks/none" })).statusCode).toBe(404);
});

describe("a page of another site", () => {
  const question = {
    "access-control-request-method": "POST",
    "access-control-request-headers":
      "content-type,idempotency-key,triad-runtime-context,x-stainless-lang",
  };
  test("may send requests and read the answers if its origin is trusted", async () => {
    const before = await h.server.inject({
      method: "OPTIONS",
      url: "/v1/tasks",
      headers: { origin: APP, ...question },
    });
    expect([before.statusCode, before.headers["access-control-allow-origin"]]).toEqual([204, APP]);
    expect(before.headers["access-control-allow-methods"]).toContain("POST");
    for (const name of question["access-control-request-headers"].split(","))
      expect(String(before.headers["access-control-allow-headers"]).split(/, ?/)).toContain(name);
    const answer = await submit('{"input":"x"}', { origin: APP });
    expect([answer.statusCode, answer.headers["access-control-allow-origin"]]).toEqual([202, APP]);
  });

  test("is refused with the name of the setting if its origin is not trusted", async () => {
    const stranger = { origin: "https://app.example.com:8443", ...question };
    const answer = await h.server.inject({
      method: "OPTIONS",
      url: "/v1/tasks",
      headers: stranger,
    });
    expect(expectError(answer, "TRIAD_ORIGIN_REFUSED").message).toContain("TRIAD_HTTP_ORIGINS");
    expect(answer.headers["access-control-allow-origin"]).toBeUndefined();
  });
});
