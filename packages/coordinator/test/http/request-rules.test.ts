/**
 * The server accepts what /openapi.json allows, and vice versa, as far as JSON Schema can express
 * it.
 */
import { Ajv2020 } from "ajv/dist/2020.js";
import fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { expectError, type Harness, harness } from "./harness.ts";
import { hostileRequest, type OpenApi, type Operation, operationsOf } from "./hostile-requests.ts";

let h: Harness;
let document: OpenApi;
let ajv: Ajv2020;
beforeAll(async () => {
  h = harness({ level: "silent" });
  h.api.addTask("t-known");
  document = (await h.server.inject("/openapi.json")).json();
  ajv = new Ajv2020({ strict: false, validateFormats: false });
  ajv.addSchema(document, "document");
});
afterAll(() => h[Symbol.asyncDispose]());

const permits = ({ method, path }: Pick<Operation, "method" | "path">, body: unknown): boolean => {
  const place = [
    "paths",
    path,
    method.toLowerCase(),
    "requestBody",
    "content",
    "application/json",
    "schema",
  ];
  const pointer = place
    .map((word) => encodeURIComponent(word.replaceAll("~", "~0").replaceAll("/", "~1")))
    .join("/");
  return ajv.validate({ $ref: `document#/${pointer}` }, body);
};

async function takes(method: string, path: string, body: unknown): Promise<boolean> {
  const url = path.replace("{id}", "t-known").replace("{n}", "1");
  const headers = { "content-type": "application/json" };
  const answer = await h.server.inject({
    method: method as "POST",
    url,
    headers,
    payload: JSON.stringify(body),
  });
  return answer.statusCode < 400 || expectError(answer).code !== "TRIAD_BAD_REQUEST";
}

const ensemble = (more: object): object => ({
  input: "x",
  strategy: { kind: "ensemble", ...more },
});
const wide = (count: number, value: unknown): object =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`n${i}`, value]));

test.each<readonly [string, object, boolean]>([
  ["/v1/tasks", { input: "x", conversation: "order-17" }, true],
  ["/v1/tasks", { input: "x", conversation: "order 17" }, false],
  ["/v1/tasks", { input: "x", conversation: "a".repeat(129) }, false],
  ["/v1/tasks", { input: "x", facts: { "order number": 1 } }, true],
  ["/v1/tasks", { input: "x", facts: { "": 1 } }, false],
  ["/v1/tasks", { input: "x", facts: { constructor: 1 } }, false],
  ["/v1/tasks", { input: "x", facts: wide(1025, 1) }, false],
  ["/v1/tasks", { input: "x", requires: {} }, true],
  ["/v1/tasks", { input: "x", requires: { a: 0, b: 0 } }, false],
  ["/v1/tasks", { input: "x", requires: { a: 0, b: 1 } }, true],
  ["/v1/tasks", { input: "x", requires: wide(257, 1) }, false],
  ["/v1/tasks", ensemble({ aggregate: "judge" }), false],
  ["/v1/tasks", ensemble({ aggregate: "judge", by: { to: "a" } }), true],
  ["/v1/tasks", ensemble({ by: { to: "a" } }), false],
  ["/v1/tasks", ensemble({ moreThan: 0.5 }), true],
  ["/v1/tasks", ensemble({ moreThan: 0.5, aggregate: "first" }), false],
  ["/v1/tasks", { ...ensemble({}), to: "a" }, false],
  ["/v1/tasks", { input: "x", strategy: { kind: "single" }, to: "a" }, true],
  ["/v1/tasks", { input: "x", startAt: "3 days" }, true],
  ["/v1/tasks", { input: "x", startAt: "2030-12-24T18:00+01:00" }, true],
  ["/v1/tasks", { input: "x", startAt: "Tomorrow at 9 in Berlin" }, true],
  ["/v1/tasks", { input: "x", startAt: "Friday at 9 in Berlin" }, true],
  ["/v1/tasks", { input: "x", startAt: "2h", whenBusy: "queue" }, true],
  ["/v1/tasks", { input: "x", startAt: "2h", whenBusy: "reject" }, false],
  ["/v1/schedules", { id: "morning", cron: "0 8 * * 1-5", task: { input: "x" } }, true],
  ["/v1/schedules", { id: "every morning", cron: "0 8 * * 1-5", task: { input: "x" } }, false],
  ["/v1/tasks/{id}/feedback", {}, false],
  ["/v1/tasks/{id}/feedback", { step: 1 }, false],
  ["/v1/tasks/{id}/feedback", { slotRecall: 1 }, true],
  ["/v1/tasks/{id}/effects/{n}", {}, false],
  ["/v1/tasks/{id}/effects/{n}", { answer: "yes" }, true],
  ["/v1/tasks/{id}/effects/{n}", { answer: "yes", repeat: true }, false],
  ["/v1/routing/explain", { input: "x", conversation: "a/b" }, false],
])("the server and /openapi.json agree about %s %j: %s", async (path, body, isTaken) => {
  expect([permits({ method: "POST", path }, body), await takes("POST", path, body)]).toEqual([
    isTaken,
    isTaken,
  ]);
});

test("/openapi.json allows every body that the server accepts", async () => {
  // The service would check a schedule's pattern, but there is none in this test.
  const withBody = operationsOf(document).filter(
    ({ path, body }) => body !== undefined && path !== "/v1/schedules",
  );
  let taken = 0;
  for (const operation of withBody) {
    const runs = fc.asyncProperty(
      hostileRequest(operation, document, "t-known"),
      async ({ method, url, headers, body }) => {
        const answer = await h.server.inject({
          method: method as "POST",
          url: `http://localhost${url}`,
          headers,
          ...(body === undefined ? {} : { payload: body }),
        });
        if (answer.statusCode >= 400 || body === undefined || body.length === 0) return;
        const sent = JSON.parse(new TextDecoder().decode(body)) as unknown;
        taken++;
        expect([sent, permits(operation, sent)]).toEqual([sent, true]);
      },
    );
    await fc.assert(runs, { numRuns: 100 });
  }
  expect(taken).toBeGreaterThan(10);
});
