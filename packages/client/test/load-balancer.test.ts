/** The client and `chatHandler` with the single address of a load balancer. */
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { chatHandler, TriadClient } from "../src/index.ts";
import type { Fetch } from "../src/transport.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const url = "http://balancer";
type Backend = (init: RequestInit) => Promise<Response>;

const healthy: Backend = async () =>
  Response.json({ status: "running", task: "t-1", conversation: "c" });
const frozen: Backend = ({ signal }) =>
  new Promise((_, reject) => signal?.addEventListener("abort", () => reject(signal.reason)));
const respondWith =
  (status: number, body = "<html>No.</html>", headers = {}): Backend =>
  async () =>
    new Response(body, { status, headers });

/** The backends take turns. Health checks and requests for the members take no turn. */
function balance(...backends: readonly Backend[]): { fetch: Fetch; sent: RequestInit[] } {
  const sent: RequestInit[] = [];
  const fetch: Fetch = (target, init) =>
    /healthz|cluster/.test(target)
      ? healthy(init)
      : (backends[(sent.push(init) - 1) % backends.length] ?? healthy)(init);
  return { fetch, sent };
}

/** Returns the result or the error, after all timers have run. */
async function settle<T>(work: Promise<T>): Promise<T | Error> {
  const outcome = work.catch((error: Error) => error);
  await vi.advanceTimersByTimeAsync(200_000);
  return outcome;
}

describe("the client", () => {
  it("repeats a request that gets no response, with the same idempotency key", async () => {
    const { fetch, sent } = balance(frozen, frozen, healthy);
    const client = await TriadClient.connect({ url, fetch });
    expect(await settle(client.submit({ input: "a" }))).toMatchObject({ id: "t-1" });
    const tries = sent.map(({ body, headers }) => JSON.stringify([body, headers]));
    expect(tries).toEqual(Array(3).fill(expect.stringMatching(/idempotency/i)));
    expect(new Set(tries).size).toBe(1);
  });

  it("loses none of many requests, although some reach the frozen coordinator several times", async () => {
    const client = await TriadClient.connect({ url, ...balance(frozen, healthy, healthy) });
    const tasks = Array.from({ length: 200 }, () => client.submit({ input: "a" }));
    expect(await settle(Promise.all(tasks))).toHaveLength(200);
  });

  it("gives up after three tries if nothing responds", async () => {
    const { fetch, sent } = balance(frozen);
    const client = await TriadClient.connect({ url, fetch });
    const error = await settle(client.submit({ input: "a" }));
    expect([error, sent.length]).toMatchObject([{ code: "TRIAD_CLUSTER_UNREACHABLE" }, 3]);
  });

  it.each([
    [400, "<html>Request Header Or Cookie Too Large</html>"],
    [414, ""],
    [431, "null"],
    [413, '{"error":{"code":"RequestEntityTooLarge","message":"Too large."}}'],
  ])("names the proxy that responds with %i, and does not retry", async (status, body) => {
    const { fetch, sent } = balance(respondWith(status, body));
    const client = await TriadClient.connect({ url, fetch });
    expect(await settle(client.submit({ input: "a" }))).toMatchObject({
      code: "TRIAD_CLUSTER_UNREACHABLE",
      message: expect.stringContaining(`A proxy or another server at ${url} rejected the request`),
      details: { status },
    });
    expect(sent).toHaveLength(1);
  });
});

describe("chatHandler", () => {
  const resume = (fetch: Fetch): Promise<Response> =>
    chatHandler({ url, fetch })(new Request("http://app/api/chat/1/stream"));

  it.each([
    ["no response", frozen],
    ["a proxy's 502", respondWith(502)],
    ["a proxy's 504", respondWith(504)],
  ])("repeats a request after %s", async (_, failing) => {
    const { fetch } = balance(failing, failing, healthy);
    expect(await settle(resume(fetch))).toMatchObject({ status: 200 });
  });

  it("does not repeat a request at once if the response has Retry-After", async () => {
    const { fetch, sent } = balance(respondWith(503, "", { "retry-after": "5" }));
    const { status, headers } = await resume(fetch);
    expect([status, headers.get("retry-after"), sent.length]).toEqual([503, "5", 1]);
  });

  it("replaces a proxy's error page, and keeps the errors of a coordinator", async () => {
    const rejected = await resume(balance(respondWith(413)).fetch);
    expect(await rejected.text()).toMatch(/^A proxy or another server rejected .* 413/);
    const own = '{"error":{"code":"TRIAD_BAD_REQUEST","message":"No."}}';
    expect(await (await resume(balance(respondWith(400, own)).fetch)).text()).toBe(own);
  });
});
