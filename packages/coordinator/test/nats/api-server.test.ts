/**
 * The API over NATS, with a real HTTP server and a coordinator in memory. NATS itself is replaced
 * by two functions.
 */
import type { Msg } from "@nats-io/transport-node";
import {
  type ApiAnswer,
  type ApiRequest,
  decodeMessage,
  encodeMessage,
  limits,
  type Message,
  subjectsOf,
} from "@triad/protocol";
import { afterEach, describe, expect, it } from "vitest";
import { NatsApiServer } from "../../src/nats/api-server.ts";
import type { NatsLink } from "../../src/nats/nats-link.ts";
import { type Harness, harness } from "../http/harness.ts";

const TOKEN = "a-token-of-the-cluster";
const TASK = "t-1";

class Bus {
  readonly sent: { readonly subject: string; readonly piece: ApiAnswer }[] = [];
  #wake: (() => void) | undefined;
  #deliver: ((error: Error | null, message: Msg) => void) | undefined;

  readonly link: NatsLink = {
    connected: true,
    close: () => Promise.resolve(),
    connection: {
      subscribe: (
        _subject: string,
        { callback }: { callback: (error: Error | null, message: Msg) => void },
      ) => {
        this.#deliver = callback;
        return {
          unsubscribe: () => {
            this.#deliver = undefined;
          },
        };
      },
      publish: (subject: string, data: Uint8Array) => {
        const { message } = decodeMessage(data);
        if (message.kind === "apiAnswer") this.sent.push({ subject, piece: message });
        this.#wake?.();
      },
    } as unknown as NatsLink["connection"],
  };

  deliver(message: Message | Uint8Array, reply = "inbox"): void {
    const data = message instanceof Uint8Array ? message : encodeMessage(message);
    this.#deliver?.(null, { data, reply, subject: "triad.one.coordinator.c1.api" } as Msg);
  }

  /** Resolves once the condition holds. It is checked after each sent message. */
  async until(condition: () => boolean): Promise<void> {
    while (!condition()) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  async answer(): Promise<{
    readonly status: number | undefined;
    readonly contentType: string | undefined;
    readonly text: string;
  }> {
    await this.until(() => this.sent.at(-1)?.piece.last === true);
    const head = this.sent.find(({ piece }) => piece.head !== undefined)?.piece.head;
    const text = Buffer.concat(this.sent.map(({ piece }) => piece.bytes)).toString();
    return { status: head?.status, contentType: head?.contentType, text };
  }
}

const open: (() => Promise<void>)[] = [];
afterEach(async () => {
  for (const close of open.splice(0)) await close();
});

interface Bench {
  readonly bus: Bus;
  readonly http: Harness;
  readonly dropped: string[];
  readonly warned: string[];
  readonly natsApi: NatsApiServer;
}

function apiOf(): Bench {
  const bus = new Bus();
  const http = harness({ token: TOKEN });
  const dropped: string[] = [];
  const warned: string[] = [];
  const natsApi = new NatsApiServer({
    link: bus.link,
    subjects: subjectsOf("one"),
    self: "c1",
    server: http.server.server,
    token: TOKEN,
    monotonicMs: () => performance.now(),
    dropped: (reason) => dropped.push(reason),
    warn: (message) => warned.push(message),
  });
  natsApi.start();
  open.push(async () => {
    natsApi.close();
    await http[Symbol.asyncDispose]();
    await natsApi.stop();
  });
  return { bus, http, dropped, natsApi, warned };
}

const ask = (path: string, more: Partial<ApiRequest> = {}): ApiRequest => ({
  kind: "apiRequest",
  stream: "request-1",
  method: "GET",
  path,
  accept: "application/json",
  lastEventId: "",
  body: "",
  ...more,
});

describe("the API over NATS", () => {
  it("answers like HTTP, in one piece if possible, without a token from the client", async () => {
    const { bus, http } = apiOf();
    await http.server.ready();
    http.api.addTask(TASK);
    bus.deliver(ask(`/v1/tasks/${TASK}`));
    const { status, contentType, text } = await bus.answer();
    expect([status, JSON.parse(text).task]).toEqual([200, TASK]);
    expect(contentType).toMatch(/^application\/json/);
    expect(bus.sent).toMatchObject([{ subject: "inbox", piece: { n: 1, last: true } }]);
  });

  it("refuses a bad request like HTTP", async () => {
    const { bus, http } = apiOf();
    await http.server.ready();
    bus.deliver(ask("/v1/tasks", { method: "POST", body: '{"input":""}' }));
    const { status, text } = await bus.answer();
    expect([status, JSON.parse(text).error.code]).toEqual([400, "TRIAD_BAD_REQUEST"]);
  });

  it("streams the events after the last one seen, and ends the request when the reader stops", async () => {
    const { bus, http, warned } = apiOf();
    await http.server.ready();
    http.api.addTask(TASK);
    const coming = http.api.nextFeed();
    bus.deliver(ask(`/v1/tasks/${TASK}/events`, { accept: "text/event-stream", lastEventId: "3" }));
    const feed = await coming;
    expect(feed.afterId).toBe(3);
    feed.push({ id: 4, event: "step", data: { n: 1 } });
    await bus.until(() => bus.sent.some(({ piece }) => Buffer.from(piece.bytes).includes("id: 4")));
    expect(bus.sent[0]?.piece.head).toMatchObject({
      status: 200,
      contentType: expect.stringContaining("text/event-stream"),
    });
    expect(bus.sent.every(({ piece }) => !piece.last)).toBe(true);
    const ended = new Promise<void>((resolve) =>
      feed.signal.addEventListener("abort", () => resolve()),
    );
    bus.deliver({ kind: "apiFlow", stream: "request-1", taken: 0, stop: true });
    await ended;
    await new Promise((resolve) => setImmediate(resolve));
    // A reader that stops causes no warning.
    expect(warned).toEqual([]);
  });

  it("drops requests that HTTP does not allow, and answers the next one", async () => {
    const { bus, http, dropped } = apiOf();
    await http.server.ready();
    http.api.addTask(TASK);
    const wrong = [
      { path: "/v1/tasks/a b" },
      { path: "/v1/\n" },
      { path: "/v1/tasks/\u00e9" },
      { path: "healthz" },
      { path: "" },
    ];
    const headers = [
      { accept: "a\nb: c" },
      { accept: "\u0431" },
      { lastEventId: "\r\n" },
      { lastEventId: "\u0000" },
    ];
    // Like messages of a client in another language, which skip our encoder's checks.
    for (const more of [...wrong, ...headers])
      bus.deliver(encodeMessage(ask(`/v1/tasks/${TASK}`, { stream: "wrong", ...more })));
    expect(dropped).toEqual(Array.from({ length: 9 }, () => "invalid"));
    bus.deliver(ask(`/v1/tasks/${TASK}`));
    expect((await bus.answer()).status).toBe(200);
  });

  it("refuses new requests while it closes, and finishes an answer that is being read", async () => {
    const { bus, http, natsApi } = apiOf();
    await http.server.ready();
    http.api.addTask(TASK);
    const coming = http.api.nextFeed();
    bus.deliver(ask(`/v1/tasks/${TASK}/events`, { accept: "text/event-stream" }));
    const feed = await coming;
    await bus.until(() => bus.sent.length > 0);
    natsApi.close();
    bus.deliver(ask(`/v1/tasks/${TASK}`, { stream: "late" }), "late");
    const late = bus.sent.find(({ subject }) => subject === "late")?.piece;
    expect([late?.head?.status, late?.last]).toEqual([503, true]);
    expect(Buffer.from(late?.bytes ?? "").toString()).toContain("TRIAD_NOT_READY");
    // More pieces than may be in flight. The answer can only end because the reader keeps
    // acknowledging them.
    for (let id = 1; id <= 3 * limits.API_PIECES_MAX; id++)
      feed.push({ id, event: "step", data: { n: id } });
    const taking = setInterval(
      () =>
        bus.deliver({
          kind: "apiFlow",
          stream: "request-1",
          taken: bus.sent.length - 1,
          stop: false,
        }),
      5,
    );
    try {
      await bus.until(() =>
        bus.sent.some(({ piece }) =>
          Buffer.from(piece.bytes).includes(`id: ${3 * limits.API_PIECES_MAX}\n`),
        ),
      );
      await http.server.close();
      await natsApi.stop();
    } finally {
      clearInterval(taking);
    }
    expect(bus.sent.filter(({ subject }) => subject === "inbox").at(-1)?.piece.last).toBe(true);
  });

  it("drops invalid messages without an answer", async () => {
    const { bus, http, dropped } = apiOf();
    await http.server.ready();
    bus.deliver(new TextEncoder().encode("hello"));
    bus.deliver({ kind: "discover" });
    bus.deliver(ask("/healthz"), "");
    bus.deliver({ kind: "apiFlow", stream: "nobody", taken: 1, stop: true });
    expect(dropped).toEqual(["invalid", "invalid", "invalid"]);
    expect(bus.sent).toEqual([]);
  });
});
