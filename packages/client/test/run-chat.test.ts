import { expect, it } from "vitest";
import { TASK_HEADER } from "../src/chat/run-chat.ts";
import { TriadClient } from "../src/index.ts";

const EMPTY_STEP = ["start-step", "message-metadata", "finish-step"];

/** Its chat agent's answer is cancelled before it has a chunk, as while a worker restarts. */
function connectToCancelledAnswer(): Promise<TriadClient> {
  const fetch = async (url: string): Promise<Response> =>
    url.endsWith("/healthz")
      ? Response.json({ status: "ok" })
      : new Response('event: end\ndata: {"status":"cancelled"}\n\n', {
          headers: { "content-type": "text/event-stream", [TASK_HEADER]: "t-1" },
        });
  return TriadClient.connect({ url: "http://coordinator", fetch });
}

const readTypes = (stream: AsyncIterable<{ type: string }> | undefined): Promise<string[]> =>
  Array.fromAsync(stream ?? [], ({ type }) => type);

it("adds an empty step to a resumed answer that is stopped, because the chat UI may show a result", async () => {
  const client = await connectToCancelledAnswer();
  expect(await readTypes(await client.chats.resume("chat"))).toEqual([...EMPTY_STEP, "abort"]);
});

it.each([
  { role: "user", types: ["abort"] },
  { role: "assistant", types: [...EMPTY_STEP, "abort"] },
])("ends a stopped answer to a message of the $role with $types", async ({ role, types }) => {
  const client = await connectToCancelledAnswer();
  const stream = await client.runChat({ id: "chat", messages: [{ id: "m", role, parts: [] }] });
  expect(await readTypes(stream)).toEqual(types);
});
