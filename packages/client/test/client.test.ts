import type { ServerResponse } from "node:http";
import { describe, expect, it } from "vitest";
import { backOffMs } from "../src/back-off.ts";
import { TaskFailedError, TriadClient, TriadError } from "../src/index.ts";
import { deadAddress, refuse, reply, scriptedCoordinator } from "./scripted-coordinator.ts";

const accepted = { task: "t-1", conversation: "c-1", status: "accepted", commitIndex: 7 };
const view = (status: string, more: object = {}): object => ({
  task: "t-1",
  conversation: "c-1",
  status,
  facts: {},
  steps: [],
  ...more,
});

/**
 * After an address was silent, the client also asks for the members. These requests are not
 * counted.
 */
const isOfCaller = ({ path }: { readonly path: string }): boolean => !path.endsWith("/v1/cluster");

async function errorOf(promise: Promise<unknown>): Promise<TriadError> {
  const error: unknown = await promise.then(
    () => undefined,
    (reason: unknown) => reason,
  );
  if (error instanceof TriadError) return error;
  throw new Error(`no TriadError but ${String(error)}`);
}

describe("TriadClient.connect", () => {
  it("refuses an invalid address, and says if it belongs into `servers`", async () => {
    expect(
      (await errorOf(TriadClient.connect({ url: "nats://user:secret@127.0.0.1:4222" }))).message,
    ).toMatch(/^nats:\/\/127\.0\.0\.1:4222 is the address of a nats-server\. Pass it in `servers`/);
    expect((await errorOf(TriadClient.connect({ url: "localhost:7070" }))).code).toBe(
      "TRIAD_BAD_REQUEST",
    );
    expect((await errorOf(TriadClient.connect({}))).code).toBe("TRIAD_BAD_REQUEST");
    expect(
      (
        await errorOf(
          TriadClient.connect({ url: "http://localhost:7070", servers: "nats://localhost" }),
        )
      ).code,
    ).toBe("TRIAD_BAD_REQUEST");
  });

  it("throws TRIAD_CLUSTER_UNREACHABLE without credentials in the message if there is no nats-server", async () => {
    const port = new URL(await deadAddress()).port;
    const error = await errorOf(
      TriadClient.connect({ servers: `nats://user:secret@127.0.0.1:${port}`, unreachableMs: 200 }),
    );
    expect([error.code, error.retryable]).toEqual(["TRIAD_CLUSTER_UNREACHABLE", true]);
    expect(error.message).not.toContain("secret");
  });

  it("tries every address before it throws TRIAD_CLUSTER_UNREACHABLE, which names them all", async () => {
    const urls = [await deadAddress(), await deadAddress()];
    const error = await errorOf(TriadClient.connect({ urls, unreachableMs: 1 }));
    expect([error.code, error.retryable]).toEqual(["TRIAD_CLUSTER_UNREACHABLE", true]);
    for (const url of urls) expect(error.message).toContain(url);
  });

  it("does not report a request that is not JSON as an unreachable cluster", async () => {
    const fetch = (): Promise<Response> => Promise.resolve(Response.json({ status: "ok" }));
    const client = await TriadClient.connect({ url: "http://well", fetch });
    const messages = [{ id: "m", role: "user", parts: [], metadata: { order: 1n } }];
    const error = await errorOf(client.runChat({ agent: "assistant", id: "c", messages }));
    expect([error.code, error.message]).toEqual([
      "TRIAD_BAD_REQUEST",
      expect.stringContaining("BigInt"),
    ]);
  });

  it("does not wait long for a coordinator that accepts connections but stands still", async () => {
    const asked: string[] = [];
    const fetch = (url: string, { signal }: RequestInit): Promise<Response> => {
      asked.push(url);
      if (!url.startsWith("http://still")) return Promise.resolve(Response.json({ status: "ok" }));
      return new Promise((_, reject) =>
        signal?.addEventListener("abort", () => reject(signal.reason)),
      );
    };
    await TriadClient.connect(
      { urls: ["http://still", "http://well"], fetch },
      { signal: AbortSignal.timeout(5_000) },
    );
    expect(asked.slice(0, 2)).toEqual(["http://still/healthz", "http://well/healthz"]);
  });

  it("removes a coordinator that stops before it answers, and says if there is none of that name", async () => {
    const left = { leader: "c2", coordinators: [{ id: "c2" }] };
    const unknown = {
      error: {
        code: "TRIAD_COORDINATOR_NOT_FOUND",
        message: "the cluster has no coordinator c1",
        retryable: false,
      },
    };
    const asked: string[] = [];
    const fetch = (url: string, { method = "GET" }: RequestInit): Promise<Response> => {
      asked.push(`${method} ${url}`);
      if (url.startsWith("http://c1") && method === "DELETE")
        return Promise.reject(new TypeError("fetch failed"));
      if (method === "DELETE") return Promise.resolve(Response.json(unknown, { status: 404 }));
      return Promise.resolve(
        Response.json(url.endsWith("/v1/coordinators") ? left : { status: "ok", coordinators: [] }),
      );
    };
    const client = await TriadClient.connect({ urls: ["http://c1", "http://c2"], fetch });
    expect(await client.removeCoordinator("c1")).toEqual(left);
    expect(asked.filter((one) => one.startsWith("DELETE"))).toEqual([
      "DELETE http://c1/v1/coordinators/c1",
      "DELETE http://c2/v1/coordinators/c1",
    ]);
    const other = await TriadClient.connect({ urls: ["http://c2"], fetch });
    expect((await errorOf(other.removeCoordinator("c1"))).code).toBe("TRIAD_COORDINATOR_NOT_FOUND");
  });

  it("uses the first address that answers, with its path and the token", async () => {
    await using coordinator = await scriptedCoordinator((response) =>
      reply(response, 200, { agents: [] }),
    );
    const client = await TriadClient.connect({
      urls: [await deadAddress(), `${coordinator.url}/triad/`],
      token: "secret",
    });
    expect(await client.agents()).toEqual([]);
    const asked = coordinator.asked.filter(isOfCaller);
    expect(asked.map(({ path }) => path)).toEqual(["/triad/healthz", "/triad/v1/agents"]);
    expect(asked[1]?.headers.authorization).toBe("Bearer secret");
  });
});

describe("a coordinator that joined later", () => {
  it("is used when the known ones no longer answer", async () => {
    await using late = await scriptedCoordinator((response) =>
      reply(response, 200, { agents: [] }),
    );
    const first = await scriptedCoordinator((response, { path }) =>
      reply(
        response,
        200,
        path === "/v1/cluster"
          ? { coordinators: [{ http: first.url }, { http: late.url }] }
          : { agents: [] },
      ),
    );
    const client = await TriadClient.connect({ urls: [await deadAddress(), first.url] });
    while (!first.asked.some(({ path }) => path === "/v1/cluster"))
      await new Promise((resolve) => setTimeout(resolve, 5));
    expect(await client.agents()).toEqual([]);
    await first[Symbol.asyncDispose]();
    expect(await client.agents()).toEqual([]);
    expect(late.asked).toHaveLength(1);
  });
});

describe("client.submit", () => {
  it("repeats a refused or interrupted request with the same generated key", async () => {
    await using coordinator = await scriptedCoordinator((response, _, n) => {
      if (n === 0) refuse(response, 503, "TRIAD_NO_LEADER", true);
      else if (n === 1) response.destroy();
      else reply(response, 202, accepted);
    });
    const client = await TriadClient.connect({ url: coordinator.url });
    const task = await client.submit({ input: "hello", requires: { hotels: 1 } });
    expect([task.id, task.conversation]).toEqual(["t-1", "c-1"]);
    const keys = coordinator.asked.map(({ body }) => body["idempotencyKey"]);
    expect(keys).toHaveLength(3);
    expect(new Set(keys).size).toBe(1);
    expect(keys[0]).toMatch(/^r-[0-9a-z]{26}$/);
    expect(coordinator.asked[2]?.body).toMatchObject({ input: "hello", requires: { hotels: 1 } });
  });

  it("keeps a given key, and otherwise generates a new one for each request", async () => {
    await using coordinator = await scriptedCoordinator((response) =>
      reply(response, 202, accepted),
    );
    const client = await TriadClient.connect({ url: coordinator.url });
    for (const idempotencyKey of ["mine", undefined, undefined])
      await client.submit({
        input: "x",
        ...(idempotencyKey === undefined ? {} : { idempotencyKey }),
      });
    const keys = coordinator.asked.map(({ body }) => body["idempotencyKey"]);
    expect(keys[0]).toBe("mine");
    expect(new Set(keys).size).toBe(3);
  });

  it("tries the next coordinator after a retryable refusal, and stays with the one that answers", async () => {
    await using away = await scriptedCoordinator((response) =>
      refuse(response, 503, "TRIAD_NO_LEADER", true),
    );
    await using there = await scriptedCoordinator((response) => reply(response, 202, accepted));
    const client = await TriadClient.connect({ urls: [away.url, there.url] });
    await client.submit({ input: "a" });
    await client.submit({ input: "b" });
    expect([away.asked.length, there.asked.length]).toEqual([1, 2]);
  });

  it("tries the next coordinator if one does not answer in time", async () => {
    await using stopped = await scriptedCoordinator(() => undefined);
    await using there = await scriptedCoordinator((response) => reply(response, 202, accepted));
    const client = await TriadClient.connect({ urls: [stopped.url, there.url], tryMs: 100 });
    expect((await client.submit({ input: "a" })).id).toBe("t-1");
  });

  it("reaches the coordinator that answers also if several requests fail at the same time", async () => {
    const together = 8;
    const waiting: (() => void)[] = [];
    await using away = await scriptedCoordinator((response, _, n) => {
      waiting.push(() => response.destroy());
      if (n % together === together - 1) for (const cut of waiting.splice(0)) cut();
    });
    await using there = await scriptedCoordinator((response) => reply(response, 202, accepted));
    const client = await TriadClient.connect({ urls: [away.url, there.url], tryMs: 1_000 });
    await Promise.all(Array.from({ length: together }, () => client.submit({ input: "x" })));
    expect([away, there].map(({ asked }) => asked.filter(isOfCaller).length)).toEqual([
      together,
      together,
    ]);
  });

  it.each([
    [409, "TRIAD_IDEMPOTENCY_CONFLICT"],
    [400, "TRIAD_SKILL_UNKNOWN"],
    [501, "TRIAD_NOT_AVAILABLE"],
  ])("does not repeat a request that was refused with %i", async (status, code) => {
    await using coordinator = await scriptedCoordinator((response) =>
      refuse(response, status, code, false),
    );
    const client = await TriadClient.connect({ url: coordinator.url });
    const error = await errorOf(client.submit({ input: "a" }));
    expect([error.code, error.message, error.retryable]).toEqual([code, `${code} as told`, false]);
    expect(coordinator.asked).toHaveLength(1);
  });

  it("waits as long as Retry-After requires, and throws the refusal if that is longer than its limit", async () => {
    const times: number[] = [];
    await using coordinator = await scriptedCoordinator((response, _, n) => {
      times.push(performance.now());
      if (n === 0) refuse(response, 429, "TRIAD_OVERLOADED", true, { "retry-after": "1" });
      else reply(response, 202, accepted);
    });
    const client = await TriadClient.connect({ url: coordinator.url });
    await client.submit({ input: "a" });
    expect((times[1] ?? 0) - (times[0] ?? 0)).toBeGreaterThanOrEqual(990);

    await using full = await scriptedCoordinator((response) =>
      refuse(response, 429, "TRIAD_OVERLOADED", true, { "retry-after": "60" }),
    );
    const hurried = await TriadClient.connect({ url: full.url, retryMs: 500 });
    expect((await errorOf(hurried.submit({ input: "a" }))).code).toBe("TRIAD_OVERLOADED");
    expect(full.asked).toHaveLength(1);
  });

  it("throws TRIAD_CLUSTER_UNREACHABLE if another server answers at the address", async () => {
    await using other = await scriptedCoordinator((response) =>
      response.writeHead(404).end("<html>"),
    );
    const client = await TriadClient.connect({ url: other.url });
    expect((await errorOf(client.submit({ input: "a" }))).code).toBe("TRIAD_CLUSTER_UNREACHABLE");
    await using page = await scriptedCoordinator((response) =>
      response.writeHead(200).end("<html>"),
    );
    expect((await errorOf((await TriadClient.connect({ url: page.url })).cluster())).code).toBe(
      "TRIAD_CLUSTER_UNREACHABLE",
    );
  });

  it("keeps an unknown error code in the details of its error", async () => {
    await using later = await scriptedCoordinator((response) =>
      refuse(response, 400, "TRIAD_FROM_THE_FUTURE", false),
    );
    const error = await errorOf((await TriadClient.connect({ url: later.url })).cluster());
    expect([error.code, error.details]).toEqual([
      "TRIAD_INTERNAL",
      { code: "TRIAD_FROM_THE_FUTURE" },
    ]);
    expect(later.asked).toHaveLength(1);
  });
});

describe("task.result", () => {
  it("repeats its request until the task has ended", async () => {
    await using coordinator = await scriptedCoordinator((response, asked, n) => {
      if (asked.method === "POST") reply(response, 202, accepted);
      else
        reply(
          response,
          200,
          n < 3 ? view("running") : view("completed", { output: "done", facts: { a: 1 } }),
        );
    });
    const task = await (await TriadClient.connect({ url: coordinator.url })).submit({ input: "a" });
    expect(await task.result()).toMatchObject({ output: "done", facts: { a: 1 } });
    expect(coordinator.asked[1]?.path).toBe("/v1/tasks/t-1?wait=30s");
  });

  it.each([
    ["refused", (response: ServerResponse) => refuse(response, 503, "TRIAD_NOT_READY", true)],
    ["cut off", (response: ServerResponse) => response.destroy()],
  ])("repeats its request if a long wait is %s", async (_, end) => {
    await using coordinator = await scriptedCoordinator((response, asked, n) => {
      if (asked.method === "POST") reply(response, 202, accepted);
      else if (n < 2) setTimeout(() => end(response), 150);
      else reply(response, 200, view("completed", { output: "done" }));
    });
    const client = await TriadClient.connect({
      url: coordinator.url,
      unreachableMs: 120,
      retryMs: 120,
    });
    expect((await (await client.submit({ input: "a" })).result()).output).toBe("done");
  });

  it("throws the error of the task, which contains the whole task", async () => {
    const failed = view("failed", { error: { code: "TRIAD_STEP_FAILED", message: "as told" } });
    await using coordinator = await scriptedCoordinator((response, asked) =>
      asked.method === "POST" ? reply(response, 202, accepted) : reply(response, 200, failed),
    );
    const task = await (await TriadClient.connect({ url: coordinator.url })).submit({ input: "a" });
    const error = await errorOf(task.result());
    expect(error).toBeInstanceOf(TaskFailedError);
    expect([
      error.code,
      error.message,
      error instanceof TaskFailedError && error.task.status,
    ]).toEqual(["TRIAD_STEP_FAILED", "as told", "failed"]);
    expect((await task.ended()).status).toBe("failed");
  });

  it.each([
    ["cancelled", "TRIAD_CANCELLED"],
    ["expired", "TRIAD_DEADLINE"],
  ])("throws with the right code if the task was %s without an error", async (status, code) => {
    await using coordinator = await scriptedCoordinator((response, asked) =>
      asked.method === "POST" ? reply(response, 202, accepted) : reply(response, 200, view(status)),
    );
    const task = await (await TriadClient.connect({ url: coordinator.url })).submit({ input: "a" });
    expect((await errorOf(task.result())).code).toBe(code);
  });

  it("stops waiting after a signal or a timeout", async () => {
    await using coordinator = await scriptedCoordinator((response, asked) => {
      if (asked.method === "POST") reply(response, 202, accepted); // the request is held for ever
    });
    const task = await (await TriadClient.connect({ url: coordinator.url })).submit({ input: "a" });
    await expect(task.result({ timeoutMs: 50 })).rejects.toMatchObject({ name: "TimeoutError" });
    for (const timeoutMs of [-1, Number.NaN, Number.POSITIVE_INFINITY, "30s" as never])
      expect((await errorOf(task.result({ timeoutMs }))).code).toBe("TRIAD_BAD_REQUEST");
    const controller = new AbortController();
    const waiting = task.result({ signal: controller.signal });
    controller.abort(new Error("enough"));
    await expect(waiting).rejects.toThrow("enough");
  });
});

describe("the client's other methods", () => {
  it("send the documented requests", async () => {
    const answer = {
      ...view("cancelled"),
      ok: true,
      id: "w1",
      agents: [],
      candidates: [],
      events: [],
      coordinators: [],
      workers: [],
    };
    await using coordinator = await scriptedCoordinator((response) => reply(response, 200, answer));
    const client = await TriadClient.connect({ url: coordinator.url });
    await client.task("t/1");
    await client.cancel("t-1");
    await client.feedback("t-1", { quality: 0.5, step: 2 });
    await client.conversation("c-1");
    await client.conversation("c-1", { verify: true });
    await client.agents();
    await client.agent("relay-a");
    await client.explain({ input: "x", requires: { a: 1 } });
    await client.cluster();
    await client.drainWorker("w1");
    expect(coordinator.asked.map(({ method, path }) => `${method} ${path}`)).toEqual([
      "GET /v1/tasks/t%2F1",
      "DELETE /v1/tasks/t-1",
      "POST /v1/tasks/t-1/feedback",
      "GET /v1/conversations/c-1",
      "GET /v1/conversations/c-1?verify=true",
      "GET /v1/agents",
      "GET /v1/agents/relay-a",
      "POST /v1/routing/explain",
      "GET /v1/cluster",
      "POST /v1/workers/w1/drain",
    ]);
    const idempotencyKey = expect.stringMatching(/^r-/);
    expect(coordinator.asked[2]?.body).toEqual({ quality: 0.5, step: 2, idempotencyKey });
    await client.resolveEffect("t-1", 3, { done: { paid: true } });
    await client.resolveEffect("t-1", 4, { repeat: true, member: 1 });
    expect(
      coordinator.asked.slice(-2).map(({ method, path, body }) => [`${method} ${path}`, body]),
    ).toEqual([
      ["POST /v1/tasks/t-1/effects/3", { done: { paid: true }, idempotencyKey }],
      ["POST /v1/tasks/t-1/effects/4", { repeat: true, member: 1, idempotencyKey }],
    ]);
  });
});

describe("the client behind a proxy", () => {
  /**
   * Redirects every request except /healthz to a server that answers GET like a coordinator, and
   * anything else with 404.
   */
  async function behind(status: number, answers: Readonly<Record<string, object>>) {
    const target = await scriptedCoordinator((response, { method, path }) => {
      const answer = method === "GET" ? answers[path] : undefined;
      if (answer === undefined) refuse(response, 404, "TRIAD_ROUTE_NOT_FOUND", false);
      else reply(response, 200, answer);
    });
    const proxy = await scriptedCoordinator((response, { path }) =>
      response.writeHead(status, { location: `${target.url}${path}?token=secret` }).end(),
    );
    const close = async (): Promise<void> => {
      await proxy[Symbol.asyncDispose]();
      await target[Symbol.asyncDispose]();
    };
    return {
      client: await TriadClient.connect({ url: proxy.url }),
      target,
      [Symbol.asyncDispose]: close,
    };
  }

  it.each([301, 302, 303])(
    "throws if the proxy redirects a submit with %i, because nothing was submitted",
    async (status) => {
      await using proxied = await behind(status, {
        "/v1/tasks?token=secret": { tasks: [], next: null },
      });
      const error = await errorOf(proxied.client.submit({ input: "a" }));
      expect([error.code, proxied.target.asked.map(({ method }) => method)]).toEqual([
        "TRIAD_CLUSTER_UNREACHABLE",
        ["GET"],
      ]);
      expect(error.message).toContain(`redirected to ${proxied.target.url}/v1/tasks.`);
    },
  );

  it("throws if the proxy turns a cancellation into a GET request", async () => {
    await using proxied = await behind(303, { "/v1/tasks/t-1?token=secret": view("running") });
    expect((await errorOf(proxied.client.cancel("t-1"))).message).toMatch(
      /^Task t-1 was not cancelled/,
    );
    await using undoing = await behind(303, {
      "/v1/tasks/t-1?token=secret": { ...view("running"), undoing: "cancelled" },
    });
    expect(await undoing.client.cancel("t-1")).toMatchObject({
      status: "running",
      undoing: "cancelled",
    });
  });

  it("submits a task if the redirect keeps the method", async () => {
    await using coordinator = await scriptedCoordinator((response) =>
      reply(response, 202, accepted),
    );
    await using proxy = await scriptedCoordinator((response, { path }) =>
      response.writeHead(308, { location: `${coordinator.url}${path}` }).end(),
    );
    const task = await (await TriadClient.connect({ url: proxy.url })).submit({ input: "a" });
    expect([task.id, coordinator.asked[0]?.body["input"]]).toEqual(["t-1", "a"]);
  });

  it.each([
    ["another object", (response: ServerResponse) => reply(response, 200, { state: "fine" })],
    ["null", (response: ServerResponse) => reply(response, 200, null)],
    [
      "a web page",
      (response: ServerResponse) =>
        response.writeHead(200, { "content-type": "text/html" }).end("<html>"),
    ],
    ["status 300", (response: ServerResponse) => response.writeHead(300).end()],
  ])("throws in every method if the proxy itself answers with %s", async (_, answer) => {
    await using proxy = await scriptedCoordinator(answer);
    const client = await TriadClient.connect({ url: proxy.url });
    const calls: readonly (() => Promise<unknown>)[] = [
      () => client.submit({ input: "a" }),
      () => client.task("t-1"),
      () => client.follow("t-1"),
      () => client.cancel("t-1"),
      () => client.resolveEffect("t-1", 1, { repeat: true }),
      () => client.feedback("t-1", { quality: 1 }),
      () => client.conversation("c-1"),
      () => client.agents(),
      () => client.agent("a"),
      () => client.explain({ input: "a" }),
      () => client.cluster(),
      () => client.drainWorker("w1"),
    ];
    for (const call of calls)
      expect((await errorOf(call())).code, String(call)).toBe("TRIAD_CLUSTER_UNREACHABLE");
  });

  it("throws for the events and the result of a task if the proxy itself answers", async () => {
    await using proxy = await scriptedCoordinator((response, { method }) =>
      reply(response, 200, method === "POST" ? accepted : { state: "fine" }),
    );
    const task = await (await TriadClient.connect({ url: proxy.url })).submit({ input: "a" });
    for (const call of [() => task.events().next(), () => task.ended(), () => task.view()])
      expect((await errorOf(call())).code, String(call)).toBe("TRIAD_CLUSTER_UNREACHABLE");
  });
});

describe("the audit log", () => {
  it("is read page by page", async () => {
    const entries = [{ n: 7, at: 1_000, who: "owner", did: "AddKey", on: "support" }];
    await using coordinator = await scriptedCoordinator((response) =>
      reply(response, 200, { deeds: entries }),
    );
    const client = await TriadClient.connect({ url: coordinator.url });
    expect(await client.auditLog()).toEqual(entries);
    expect(await client.auditLog({ before: 8 })).toEqual(entries);
    expect(coordinator.asked.filter(isOfCaller).map(({ path }) => path)).toEqual([
      "/v1/deeds",
      "/v1/deeds?before=8",
    ]);
  });
});

describe("the client's delay between tries", () => {
  it("doubles after each round over the addresses, up to a limit", () => {
    expect([0, 2, 3, 6, 9, 100].map((tries) => backOffMs(tries, 3, 0.999_999))).toEqual(
      [50, 50, 100, 200, 400, 1_000].map((ms) => expect.closeTo(ms, 1)),
    );
    expect(backOffMs(3, 3, 0)).toBe(50);
  });
});
