import { expect, it } from "vitest";
import { AnswerStream } from "../../src/models/stream-answer.ts";

it("passes text on before its record, also after Anthropic's custom part", async () => {
  const out = new AnswerStream();
  out.pass({ type: "custom", kind: "anthropic.message_start" });
  out.pass({ type: "text-delta", id: "0", delta: "Hello" });
  const reader = out.stream.getReader();
  await reader.read();
  expect((await reader.read()).value).toMatchObject({ delta: "Hello" });
});

const input = (id: string) => ({ type: "tool-input-start", id, toolName: "pay" }) as const;
const call = (id: string) =>
  ({ type: "tool-call", toolCallId: id, toolName: "pay", input: "{}" }) as const;
const text = { type: "text-start", id: "0" } as const;

it.each([
  ["a call", [input("a"), call("a"), input("b")], [0, 2, 1]],
  ["no text after a call", [input("a"), call("a"), text, input("b")], [0, 1, 2, 3]],
  ["no call without a streamed input", [call("a"), input("b")], [0, 1]],
])("lets the input of a later call overtake %s", async (_what, parts, order) => {
  const out = new AnswerStream({ streamsLaterInputs: true });
  for (const part of parts) out.pass(part);
  out.end([]);
  expect(await Array.fromAsync(out.stream)).toEqual(order.map((at) => parts[at]));
});
