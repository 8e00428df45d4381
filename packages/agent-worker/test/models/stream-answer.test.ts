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
