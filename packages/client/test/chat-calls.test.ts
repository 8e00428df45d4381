import { expect, it } from "vitest";
import { streamInputs } from "../src/chat/chat-calls.ts";
import type { Chunk } from "../src/chat/chunk-joiner.ts";

const createPiece = (at: number, text: string): Chunk => ({
  type: "data-triad-input",
  data: { toolCall: "a", tool: "report", at, text },
});

it.each(["finish", "abort"])(
  "sends each piece of an input once, and ends an unmade call within its step, before %s",
  async (type) => {
    async function* receive(): AsyncGenerator<Chunk> {
      yield* [createPiece(0, "{"), createPiece(0, "{"), createPiece(1, '"x')];
      yield* [{ type: "finish-step" }, { type }];
    }
    const sent: unknown[] = [];
    for await (const chunk of streamInputs(receive()))
      sent.push(chunk["inputTextDelta"] ?? chunk.type);
    expect(sent.join(" ")).toBe(
      `tool-input-start { "x tool-input-error finish-step start-step start finish-step ${type}`,
    );
  },
);

it.each([
  { waitsFor: "an operator", calls: [], steps: 2 },
  { waitsFor: "the user", calls: [{ type: "tool-input-available", toolCallId: "b" }], steps: 1 },
])("has $steps steps after an unmade call if the task waits for $waitsFor", async (wait) => {
  async function* receive(): AsyncGenerator<Chunk> {
    yield* [{ type: "start-step" }, createPiece(0, "{"), ...wait.calls];
    yield* [{ type: "finish-step" }, { type: "finish", finishReason: "tool-calls" }];
  }
  const sent = await Array.fromAsync(streamInputs(receive()));
  expect(sent.filter(({ type }) => type === "start-step")).toHaveLength(wait.steps);
});
