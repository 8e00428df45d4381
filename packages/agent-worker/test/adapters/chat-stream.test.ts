/** Joining the pieces of a stream must not change the answer. The endpoint is simulated. */

import { ReadableStream as WebStream } from "node:stream/web";
import { createOpenAICompatible } from "@ai-sdk/openai-compatible";
import type { LanguageModelV4FinishReason, LanguageModelV4StreamPart } from "@ai-sdk/provider";
import type { ModelAnswer } from "@triad/protocol";
import { simulateReadableStream } from "ai";
import { MockLanguageModelV4 } from "ai/test";
import fc from "fast-check";
import { expect, onTestFinished, test, vi } from "vitest";
import { z } from "zod";
import { wrapModelObject } from "../../src/adapters/models/ai-sdk-model.ts";
import { repairStream } from "../../src/adapters/models/chat-stream.ts";
import { fromWebStream } from "../../src/adapters/models/transports.ts";
import { answerOf } from "../support/models.ts";

const request = {
  prompt: "Hi",
  key: "k",
  tools: [{ name: "note", description: "", inputSchema: z.object({ text: z.string() }) }],
};
const { signal } = new AbortController();

async function answerTo(
  body: ReadableStream<Uint8Array>,
): Promise<{ readonly answer: ModelAnswer; readonly pieces: readonly string[] }> {
  const fetch = async (): Promise<Response> =>
    new Response(body, { headers: { "content-type": "text/event-stream" } });
  const model = wrapModelObject(
    "m",
    createOpenAICompatible({ name: "m", baseURL: "http://127.0.0.1/v1", fetch })("m"),
  );
  const pieces: string[] = [];
  return { answer: await answerOf(model, request, signal, (piece) => pieces.push(piece)), pieces };
}

const streamOf = (pieces: readonly Uint8Array[]): ReadableStream<Uint8Array> =>
  WebStream.from(pieces) as ReadableStream<Uint8Array>;
const inThrees = (text: string): readonly string[] => text.match(/.{1,3}/gsu) ?? [];

function eventsOf(
  thought: string,
  text: string,
  notes: readonly string[],
  lineEnd: string,
): Buffer {
  const deltas = [
    ...inThrees(thought).map((piece) => ({ reasoning_content: piece })),
    ...inThrees(text).map((content) => ({ content, refusal: null })),
    ...notes.flatMap((note, index) => [
      { tool_calls: [{ index, id: `c${index}`, function: { name: "note", arguments: "" } }] },
      ...inThrees(JSON.stringify({ text: note })).map((piece) => ({
        tool_calls: [{ index, function: { arguments: piece } }],
      })),
    ]),
  ];
  const pieces = [
    ...deltas.map((delta) => ({ index: 0, delta })),
    { index: 0, delta: {}, finish_reason: "stop" },
  ];
  return Buffer.from(
    pieces
      .map((choice) => `data: ${JSON.stringify({ choices: [choice] })}${lineEnd}${lineEnd}`)
      .join(""),
  );
}

test("the answer is the same, wherever the bytes are split", async () => {
  const text = fc.string({ unit: "grapheme", maxLength: 20 });
  const given = [
    text,
    text,
    fc.array(text, { maxLength: 3 }),
    fc.constantFrom("\n", "\r\n"),
    fc.integer({ min: 1, max: 900 }),
  ] as const;
  const isSame = fc.asyncProperty(...given, async (thought, said, notes, lineEnd, size) => {
    const bytes = eventsOf(thought, said, notes, lineEnd);
    const split = Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) =>
      bytes.subarray(i * size, (i + 1) * size),
    );
    const [plain, joined] = [
      await answerTo(streamOf([bytes])),
      await answerTo(repairStream(fromWebStream(streamOf(split)))),
    ];
    expect([joined.answer, joined.pieces.join("")]).toEqual([plain.answer, said]);
  });
  await fc.assert(isSame, { seed: 43, numRuns: 60 });
});

test("pieces that arrive together are passed on as one", async () => {
  const { pieces } = await answerTo(
    repairStream(fromWebStream(streamOf([eventsOf("", "Good morning", [], "\n")]))),
  );
  expect(pieces).toEqual(["Good morning"]);
});

test("a model that can't stream gives its text in one piece", async () => {
  const doGenerate = {
    content: [{ type: "text" as const, text: "Hello." }],
    finishReason: { unified: "stop" as const, raw: "stop" },
    usage: USAGE,
    warnings: [],
  };
  const pieces: string[] = [];
  await answerOf(
    wrapModelObject("m", new MockLanguageModelV4({ doGenerate })),
    request,
    signal,
    (piece) => pieces.push(piece),
  );
  expect(pieces).toEqual(["Hello."]);
});

const USAGE = {
  inputTokens: { total: 1, noCache: 1, cacheRead: 0, cacheWrite: 0 },
  outputTokens: { total: 1, text: 1, reasoning: 0 },
};

test.each<[LanguageModelV4FinishReason | undefined, boolean]>([
  [{ unified: "stop", raw: undefined }, true],
  [{ unified: "other", raw: "eos" }, true],
  [{ unified: "other", raw: "insufficient_system_resource" }, false],
  [{ unified: "other", raw: undefined }, false],
  [{ unified: "interrupted", raw: undefined }, false],
  [{ unified: "error", raw: "MALFORMED_FUNCTION_CALL" }, false],
  [undefined, false],
])("a stream that ends with %j is whole: %s", async (finishReason, isWhole) => {
  const chunks: LanguageModelV4StreamPart[] = [
    { type: "text-start", id: "t" },
    { type: "text-delta", id: "t", delta: "Your refund is 1" },
    ...(finishReason === undefined
      ? []
      : [{ type: "finish", finishReason, usage: USAGE } as const]),
  ];
  const model = wrapModelObject(
    "m",
    new MockLanguageModelV4({
      doStream: async () => ({ stream: simulateReadableStream({ chunks }) }),
    }),
  );
  const bySdk = async (): Promise<unknown> =>
    (await model.sdk.doStream({ prompt: [] }))?.stream.pipeTo(new WritableStream());
  const ends = await Promise.allSettled([
    answerOf(model, request, signal, () => undefined),
    bySdk(),
  ]);
  const failure = {
    reason: {
      code: "TRIAD_MODEL_FAILED",
      message: expect.stringContaining("incomplete"),
      details: { retryable: true },
    },
  };
  expect(ends).toMatchObject(Array(2).fill(isWhole ? { status: "fulfilled" } : failure));
});

test("a fast model's first word goes on at once, and later ones together after a moment", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
  const [writer, reader] = [
    writable.getWriter(),
    repairStream(fromWebStream(readable)).getReader(),
  ];
  const send = (content: string) =>
    writer.write(Buffer.from(`data: ${JSON.stringify({ choices: [{ delta: { content } }] })}\n\n`));
  const receive = async () => Buffer.from((await reader.read()).value ?? []).toString();
  for (const word of ["", "", "a"]) {
    await send(word);
    expect(await receive()).toContain(`"${word}"`);
  }
  for (const word of "ijk") await send(word);
  await vi.advanceTimersByTimeAsync(50);
  expect(await receive()).toContain('"ijk"');
  await send("end");
  await writer.close();
  expect(await receive()).toContain('"end"');
});

test("the first word of an answer does not wait behind the model's thoughts", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  onTestFinished(() => void vi.useRealTimers());
  const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>();
  const writer = writable.getWriter();
  const reader = repairStream(fromWebStream(readable)).getReader();
  for (const delta of [{ reasoning_content: "Hm" }, { content: "Yes" }]) {
    await writer.write(Buffer.from(`data: ${JSON.stringify({ choices: [{ delta }] })}\n\n`));
    expect(String((await reader.read()).value)).toContain(JSON.stringify(delta));
  }
  await reader.cancel();
});
