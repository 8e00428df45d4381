/** How `streamChat` and `chatHandler` use several coordinators. */
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { chatHandler } from "../src/chat/chat-handler.ts";
import { streamChat } from "../src/chat/stream-chat.ts";
import { httpTransport } from "../src/http-transport.ts";
import { RequestSender } from "../src/request-sender.ts";
import type { Fetch } from "../src/transport.ts";

const urls = ["http://a", "http://b", "http://c"];
const SENDERS: Readonly<Record<string, (fetch: Fetch) => () => Promise<boolean>>> = {
  streamChat(fetch) {
    const transport = httpTransport(urls, fetch);
    const limits = { unreachableMs: 10_000, retryMs: 30_000, tryMs: 10_000 };
    const requests = new RequestSender({ transport, ...limits });
    return () => streamChat(requests, { id: "c", messages: [] }).then(Boolean, () => false);
  },
  chatHandler(fetch) {
    const handle = chatHandler({ urls, fetch });
    return async () =>
      (
        await handle(
          new Request("http://shop/api/chat", { method: "POST", body: '{"messages":[]}' }),
        )
      ).ok;
  },
};

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

describe.each(Object.entries(SENDERS))("%s", (_name, createSender) => {
  function setUp() {
    const world = { frozen: "", leader: "", overloads: 0, hosts: "", tries: [] as string[][] };
    const send = createSender(async (url, { signal, headers }) => {
      const { host, pathname } = new URL(url);
      if (!pathname.endsWith("chat")) {
        return new Response(null, { status: host === world.frozen ? 503 : 200 });
      }
      world.hosts += host;
      world.tries.push(String(new Headers(headers).get("triad-try")).split(" "));
      if (host === world.frozen) {
        await new Promise((_, reject) => signal?.addEventListener("abort", reject));
      }
      if (world.overloads-- > 0) {
        const refusal = { "triad-error-code": "TRIAD_OVERLOADED", "retry-after": "1" };
        return new Response("Too busy.", { status: 429, headers: refusal });
      }
      return new Response("data: [DONE]\n\n", {
        headers: {
          "content-type": "text/event-stream",
          ...(host === world.leader && { "triad-leader": "true" }),
        },
      });
    });
    const say = async (): Promise<boolean> =>
      (await Promise.all([send(), vi.advanceTimersByTimeAsync(60_000)]))[0];
    const listHosts = async (messages: number): Promise<string> => {
      world.hosts = "";
      for (let n = 0; n < messages; n++) {
        expect(await say()).toBe(true);
      }
      return world.hosts;
    };
    return { world, say, listHosts };
  }

  it("leaves the leader out", async () => {
    const { world, listHosts } = setUp();
    world.leader = "b";
    expect(await listHosts(7)).toBe("abcacac");
    world.leader = "a";
    expect(await listHosts(5)).toBe("abcbc");
  });

  it("takes turns, and skips a frozen coordinator until it is ready", async () => {
    const { world, listHosts } = setUp();
    expect(await listHosts(6)).toBe("abcabc");
    world.frozen = "a";
    expect(await listHosts(5)).toBe("abbcbc");
    world.frozen = "";
    expect(await listHosts(5)).toBe("bcabc");
  });

  it("waits out a short overload under one id, and gives up on a long one", async () => {
    const { world, say } = setUp();
    world.overloads = 2;
    expect(await say()).toBe(true);
    const id = world.tries[0]?.[0];
    expect(world.tries.splice(0)).toEqual([
      [id, "0"],
      [id, "1000"],
      [id, "2000"],
    ]);
    world.overloads = 100;
    expect(await say()).toBe(false);
    expect(world.tries[0]?.[0]).not.toBe(id);
  });
});
