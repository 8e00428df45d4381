/** Requests during which this process was suspended. */
import { afterEach, expect, it, vi } from "vitest";
import { RequestSender } from "../src/request-sender.ts";

afterEach(() => void vi.restoreAllMocks());

const HOUR_MS = 3_600_000;
const BOUNDS = { unreachableMs: 10_000, retryMs: 30_000, tryMs: 10_000 };

/**
 * Each try takes the given time and gets no answer. The try after them succeeds. Between tries, an
 * hour may pass.
 */
function sender(tookMs: readonly number[], stoppedBetween = false): RequestSender {
  const real = performance.now.bind(performance);
  let passedMs = 0;
  vi.spyOn(performance, "now").mockImplementation(() => real() + passedMs);
  const left = [...tookMs];
  const fetch = async (): Promise<Response> => {
    const ms = left.shift();
    if (ms === undefined) return Response.json({ status: "ok" });
    passedMs += ms;
    if (stoppedBetween) setTimeout(() => (passedMs += HOUR_MS), 1);
    throw new DOMException("late", "TimeoutError");
  };
  return new RequestSender({
    transport: { addresses: ["http://one"], fetch, close: async () => undefined },
    ...BOUNDS,
  });
}

it("a request is repeated if the process was suspended for an hour", async () => {
  expect(await sender([HOUR_MS]).json("GET", "/healthz", ["status"])).toEqual({ status: "ok" });
  vi.restoreAllMocks();
  expect(await sender([5, 5], true).json("GET", "/healthz", ["status"])).toEqual({ status: "ok" });
});

it("a request fails with TRIAD_CLUSTER_UNREACHABLE if the coordinator was silent for its whole time", async () => {
  await expect(
    sender([10_001, 10_001, 10_001]).json("GET", "/healthz", ["status"]),
  ).rejects.toMatchObject({
    code: "TRIAD_CLUSTER_UNREACHABLE",
  });
});
