/** A chat agent that waits for its provider follows each form of the header `Retry-After`. */
import { APICallError } from "ai";
import { expect, it } from "vitest";
import { describeFailure } from "../../src/chat/chat-models.ts";
import { readOutage } from "../../src/effects/retry/outages.ts";

function readWaitMs(responseHeaders: Record<string, string>): number | undefined {
  const request = { url: "http://provider.test", requestBodyValues: {} };
  const error = new APICallError({ ...request, message: "busy", statusCode: 429, responseHeaders });
  return readOutage(describeFailure(error, { label: "mock:model" }))?.retryAfterMs;
}

it.each([
  [{ "retry-after": "7" }, 7_000],
  [{ "retry-after-ms": "1500" }, 1_500],
  [{ "retry-after": "soon" }, 0],
  [{}, 0],
])("reads %j as %i ms", (headers, waitMs) => {
  expect(readWaitMs(headers)).toBe(waitMs);
});

it("reads a date", () => {
  const inOneHour = new Date(Date.now() + 3_600_000).toUTCString();
  expect(readWaitMs({ "retry-after": inOneHour })).toBeGreaterThan(3_000_000);
});
