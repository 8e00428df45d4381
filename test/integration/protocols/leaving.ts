/** A client closes its connection before the answer. */
import { writeFileSync } from "node:fs";
import { eventually } from "@triad/testkit";
import { expect, it } from "vitest";
import type { House } from "./house.ts";

const rpc = (method: string, params: object): object => ({ jsonrpc: "2.0", id: 1, method, params });
const completion = (content: string): object => ({
  model: "triad/sleeper",
  messages: [{ role: "user", content }],
});

const REQUESTS: Readonly<Record<string, (text: string) => readonly [path: string, body: object]>> =
  {
    "a stream of Chat Completions": (text) => [
      "/v1/chat/completions",
      { ...completion(text), stream: true },
    ],
    "a whole response": (input) => ["/v1/responses", { model: "triad/sleeper", input }],
    "a page": (text) => [
      "/v1/chat",
      {
        id: text,
        model: "sleeper",
        messages: [{ id: "m", role: "user", parts: [{ type: "text", text }] }],
      },
    ],
    MCP: (message) => [
      "/mcp",
      rpc("tools/call", { name: "ask", arguments: { message, agent: "sleeper" } }),
    ],
    "a stream of A2A": (text) => [
      "/agents/sleeper/a2a",
      rpc("message/stream", { message: { messageId: text, parts: [{ text }] } }),
    ],
    A2A: (text) => [
      "/a2a?agent=sleeper",
      rpc("SendMessage", { message: { messageId: text, role: "ROLE_USER", parts: [{ text }] } }),
    ],
  };

/** Resolves once the task runs. `over` resolves when the connection has broken. */
async function begin(
  house: House,
  kind: string,
  signal: AbortSignal | null = null,
): Promise<{ input: string; over: Promise<void> }> {
  const input = house.input();
  const [path, body] = REQUESTS[kind]?.(input) ?? [];
  const init = {
    method: "POST",
    headers: { "content-type": "application/json", accept: "application/json, text/event-stream" },
    body: JSON.stringify(body),
    signal,
  };
  const read = house
    .fetchWith(house.keys.full)(`${house.url}${path}`, init)
    .then((response) => response.text());
  const over = read.then(
    (text) => expect(text).toContain("TRIAD_NOT_READY"),
    () => undefined,
  );
  await ends(house, input, "running");
  return { input, over };
}

const ends = (house: House, input: string, status: string): Promise<unknown> =>
  eventually(`the task is ${status}`, async () => (await house.statuses(input)).join() === status);

/** @param cancels whether the team has `cancelOnDisconnect` */
export function leavingSuite(house: House, cancels: boolean): void {
  it.each(Object.keys(REQUESTS))(
    `of %s ${cancels ? "cancels its task" : "leaves its task running"}`,
    async (kind) => {
      const stop = new AbortController();
      const { input, over } = await begin(house, kind, stop.signal);
      stop.abort();
      await over;
      if (!cancels) {
        // Another task passes through the log, so that a cancellation would have arrived.
        await (await house.owner.submit({ input: "Hi", to: "clerk" })).result();
        writeFileSync(input, "");
      }
      await ends(house, input, cancels ? "cancelled" : "completed");
    },
  );

  if (!cancels) return;
  it("cancels nothing if the coordinator has closed it", async () => {
    const begun = await Promise.all(Object.keys(REQUESTS).map((kind) => begin(house, kind)));
    const restarted = house.restart();
    await Promise.all(begun.map(({ over }) => over));
    for (const { input } of begun) writeFileSync(input, "");
    await restarted;
    for (const { input } of begun) await ends(house, input, "completed");
  });
}
