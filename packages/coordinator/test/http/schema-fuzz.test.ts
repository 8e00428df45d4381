/**
 * Every route of /openapi.json with all kinds of bad paths, queries, headers and bodies: each gets
 * a success or a 4xx with an error code, never a 500, and memory stays bounded.
 */
import fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { expectError, type Harness, harness } from "./harness.ts";
import { hostileRequest, type OpenApi, operationsOf } from "./hostile-requests.ts";

const RUNS_A_ROUTE = 30;
/**
 * More runs for the route with the largest body, because only one in fifty of its requests is valid
 * in every part.
 */
const RUNS_OF_TASKS = 400;
/**
 * The heap may grow by this much after some thousand requests of up to 1.5 MB without garbage
 * collection. A server that kept them would need gigabytes.
 */
const GROWN_BYTES_MAX = 256 * 1024 * 1024;

let h: Harness;
let document: OpenApi;
beforeAll(async () => {
  h = harness({ level: "silent" });
  h.api.addTask("t-known");
  document = (await h.server.inject({ method: "GET", url: "/openapi.json" })).json();
});
afterAll(() => h[Symbol.asyncDispose]());

test("bad requests never cause a 500 on any route, and memory use stays bounded", async () => {
  const operations = operationsOf(document);
  expect(operations.length).toBeGreaterThan(15);
  const succeeded = new Set<string>();
  global.gc?.();
  const before = process.memoryUsage().heapUsed;
  for (const operation of operations) {
    const name = `${operation.method} ${operation.path}`;
    // A successful stream never ends, so only its errors are tested.
    if (operation.streams && !operation.path.includes("{")) continue;
    const requests = hostileRequest(
      operation,
      document,
      operation.streams ? "t-none" : "t-known",
    ).filter(
      // `..` is removed from the path before sending, which leads to the one stream without a path
      // parameter.
      ({ url }) => !operation.streams || !/\.|%2e/i.test(url),
    );
    const runs = fc.asyncProperty(requests, async ({ method, url, headers, body }) => {
      h.api.calls.length = 0;
      const payload = body === undefined ? {} : { payload: body };
      const answer = await h.server.inject({
        method: method as "GET",
        url: `http://localhost${url}`,
        headers,
        ...payload,
      });
      if (answer.statusCode < 400) {
        succeeded.add(name);
        return;
      }
      const { code } = expectError(answer);
      // 501: a part of the API that is not implemented.
      expect([name, code, answer.statusCode < 500 || code === "TRIAD_NOT_AVAILABLE"]).toEqual([
        name,
        code,
        true,
      ]);
    });
    await fc.assert(runs, { numRuns: name === "POST /v1/tasks" ? RUNS_OF_TASKS : RUNS_A_ROUTE });
  }
  global.gc?.();
  expect(process.memoryUsage().heapUsed - before).toBeLessThan(GROWN_BYTES_MAX);
  // If no request ever succeeded, the test would not reach the interesting code.
  expect([...succeeded]).toContain("POST /v1/tasks");
  expect(({} as Record<string, unknown>)["a"]).toBeUndefined();
});
