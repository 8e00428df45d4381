import type { ServerResponse } from "node:http";
import { describe, expect, it } from "vitest";
import { type TaskEvent, TriadClient } from "../src/index.ts";
import { refuse, reply, scriptedCoordinator } from "./scripted-coordinator.ts";

const accepted = { task: "t-1", conversation: "c-1", status: "accepted", commitIndex: 7 };
const sse = (response: ServerResponse): ServerResponse =>
  response.writeHead(200, { "content-type": "text/event-stream" });
const committed = (id: number, event: string): string =>
  `id: ${id}\nevent: ${event}\ndata: {"n":${id}}\n\n`;
const delta = (text: string): string => `event: delta\ndata: ${JSON.stringify({ text })}\n\n`;

async function all(events: AsyncIterable<TaskEvent>): Promise<string[]> {
  const seen: string[] = [];
  for await (const { event, id } of events) seen.push(id === undefined ? event : `${id} ${event}`);
  return seen;
}

describe("task.events", () => {
  it("continues at the next coordinator after the last committed event if a stream breaks off", async () => {
    await using first = await scriptedCoordinator((response, asked) => {
      if (asked.method === "POST") reply(response, 202, accepted);
      else
        sse(response).write(committed(1, "accepted") + committed(2, "routed") + delta("a"), () =>
          response.destroy(),
        );
    });
    await using second = await scriptedCoordinator((response) =>
      sse(response).end(committed(3, "step") + committed(4, "completed")),
    );
    const client = await TriadClient.connect({ urls: [first.url, second.url] });
    const task = await client.submit({ input: "x" });
    expect(await all(task.events())).toEqual([
      "1 accepted",
      "2 routed",
      "delta",
      "3 step",
      "4 completed",
    ]);
    expect(first.asked[1]?.headers["last-event-id"]).toBeUndefined();
    expect(first.asked[1]?.headers.accept).toBe("text/event-stream");
    expect(second.asked[0]?.headers["last-event-id"]).toBe("2");
  });

  it("continues at the next coordinator if a stream is silent for too long", async () => {
    await using silent = await scriptedCoordinator((response, asked) => {
      if (asked.method === "POST") reply(response, 202, accepted);
      // Then nothing more, as from a suspended process.
      else sse(response).write(committed(1, "accepted"));
    });
    await using second = await scriptedCoordinator((response) =>
      sse(response).end(committed(2, "completed")),
    );
    const task = await (await TriadClient.connect({ urls: [silent.url, second.url] })).submit({
      input: "x",
    });
    expect(await all(task.events({ idleMs: 100 }))).toEqual(["1 accepted", "2 completed"]);
  });

  it("repeats a retryable refusal, and starts after the given event", async () => {
    await using coordinator = await scriptedCoordinator((response, asked, n) => {
      if (asked.method === "POST") reply(response, 202, accepted);
      else if (n === 1) refuse(response, 503, "TRIAD_NOT_READY", true);
      else sse(response).end(committed(9, "failed"));
    });
    const task = await (await TriadClient.connect({ url: coordinator.url })).submit({ input: "x" });
    expect(await all(task.events({ lastEventId: "8" }))).toEqual(["9 failed"]);
    expect(coordinator.asked[2]?.headers["last-event-id"]).toBe("8");
  });

  it("throws if streams repeatedly end without an event", async () => {
    await using coordinator = await scriptedCoordinator((response, asked) =>
      asked.method === "POST" ? reply(response, 202, accepted) : sse(response).end(),
    );
    const task = await (await TriadClient.connect({ url: coordinator.url })).submit({ input: "x" });
    await expect(all(task.events())).rejects.toMatchObject({ code: "TRIAD_CLUSTER_UNREACHABLE" });
  });

  it("does not give up if streams break off after keep-alives only", async () => {
    await using coordinator = await scriptedCoordinator((response, asked, n) => {
      if (asked.method === "POST") reply(response, 202, accepted);
      else if (n <= 8) sse(response).write(": keep-alive\n\n", () => response.destroy());
      else sse(response).end(committed(1, "completed"));
    });
    const task = await (await TriadClient.connect({ url: coordinator.url })).submit({ input: "x" });
    expect(await all(task.events())).toEqual(["1 completed"]);
  });

  it("ends if it is resumed after the last event of an ended task", async () => {
    await using coordinator = await scriptedCoordinator((response, asked) => {
      if (asked.method === "POST") reply(response, 202, accepted);
      else if (asked.path.endsWith("/events")) sse(response).end();
      else reply(response, 200, { ...accepted, status: "failed" });
    });
    const task = await (await TriadClient.connect({ url: coordinator.url })).submit({ input: "x" });
    expect(await all(task.events({ lastEventId: "9" }))).toEqual([]);
    expect(coordinator.asked.map(({ path }) => path)).toEqual([
      "/v1/tasks",
      "/v1/tasks/t-1/events",
      "/v1/tasks/t-1",
      "/v1/tasks/t-1/events",
    ]);
  });

  it("continues if a stream breaks off, even if the task has ended", async () => {
    await using coordinator = await scriptedCoordinator((response, asked, n) => {
      if (asked.method === "POST") reply(response, 202, accepted);
      else if (!asked.path.endsWith("/events"))
        reply(response, 200, { ...accepted, status: "completed" });
      else if (n < 5)
        sse(response).write(":", () => response.destroy()); // half a line is no event
      else sse(response).end(committed(9, "completed"));
    });
    const task = await (await TriadClient.connect({ url: coordinator.url })).submit({ input: "x" });
    expect(await all(task.events({ lastEventId: "8" }))).toEqual(["9 completed"]);
  });

  it("closes its connection when the reader stops or the signal aborts", async () => {
    let open = 0;
    const closed: (() => void)[] = [];
    const isClosed = [0, 1].map(() => new Promise<void>((resolve) => closed.push(resolve)));
    await using coordinator = await scriptedCoordinator((response, asked) => {
      if (asked.method === "POST") reply(response, 202, accepted);
      else {
        const stream = open++;
        response.on("close", () => closed[stream]?.());
        sse(response).write(committed(1, "accepted"));
      }
    });
    const task = await (await TriadClient.connect({ url: coordinator.url })).submit({ input: "x" });
    for await (const event of task.events()) {
      expect(event).toEqual({ event: "accepted", id: "1", data: { n: 1 } });
      break;
    }
    await isClosed[0];
    const controller = new AbortController();
    const reading = (async () => {
      for await (const _ of task.events({ signal: controller.signal }))
        controller.abort(new Error("enough"));
    })();
    await expect(reading).rejects.toThrow("enough");
    await isClosed[1];
  });
});
