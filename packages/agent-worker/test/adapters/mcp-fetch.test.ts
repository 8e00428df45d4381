import { setImmediate } from "node:timers/promises";
import { expect, it, vi } from "vitest";
import { mcpFetch } from "../../src/adapters/mcp/mcp-fetch.ts";

it("sends a call only when the stream for the server's questions is open", async () => {
  const events: string[] = [];
  using _server = vi.spyOn(globalThis, "fetch").mockImplementation(async (_url, init) => {
    if (init?.method === "GET") await setImmediate();
    events.push(String(init?.method));
    return Response.json({});
  });
  const send = mcpFetch(() => undefined, vi.fn());
  const body = JSON.stringify({ id: 1, method: "tools/call" });
  await Promise.all([
    send("http://127.0.0.1/mcp", { method: "GET" }),
    send("http://127.0.0.1/mcp", { method: "POST", body }),
  ]);
  expect(events).toEqual(["GET", "POST"]);
});
