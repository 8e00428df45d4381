/** The AI SDK retries an error inside a stream, and a replay must take the same path. */
import { APICallError, type LanguageModelV3StreamPart } from "@ai-sdk/provider";
import { convertArrayToReadableStream, MockLanguageModelV3 } from "ai/test";
import { expect, it } from "vitest";
import type { SdkVersion } from "../integration/teams/chat-app.ts";
import { inputSchema, openScene } from "./chat-scene.ts";

type Parts = readonly LanguageModelV3StreamPart[];

const write = (delta: string): Parts => [
  { type: "text-start", id: "t" },
  { type: "text-delta", id: "t", delta },
];
const call = (toolName: string, toolCallId = toolName): Parts => [
  { type: "tool-call", toolCallId, toolName, input: "{}" },
];
const finish = (unified: "stop" | "tool-calls"): LanguageModelV3StreamPart => ({
  type: "finish",
  finishReason: { unified, raw: unified },
  usage: {
    inputTokens: { total: 1, noCache: 1, cacheRead: 0, cacheWrite: 0 },
    outputTokens: { total: 1, text: 1, reasoning: 0 },
  },
});
const OVERLOADED: Parts = [{ type: "error", error: { error: { message: "Busy", code: 503 } } }];
const API_ERROR: Parts = [
  {
    type: "error",
    error: new APICallError({ message: "Busy", url: "", requestBodyValues: {}, statusCode: 503 }),
  },
];

/** After the failing streams, the model pays, calls a tool that may crash, and answers. */
async function play(version: SdkVersion, settings: object, failing: Parts[], crashes: boolean) {
  const streams: Parts[] = [
    ...failing,
    [...call("pay"), finish("tool-calls")],
    [...call("crash"), finish("tool-calls")],
    [...write("Paid."), { type: "text-end", id: "t" }, finish("stop")],
  ];
  const model = new MockLanguageModelV3({
    doStream: async () => ({
      stream: convertArrayToReadableStream([...(streams.shift() ?? [])]),
      response: { headers: { "retry-after-ms": "0" } },
    }),
  });
  let [payments, runs] = [0, 0];
  const { conversation, saved } = openScene({
    version,
    crashingRun: crashes ? 1 : 0,
    mainModel: () => model,
    settings: () => settings,
    tools: ({ crash, count }) => {
      runs = count;
      return {
        pay: { inputSchema, execute: () => ++payments },
        crash: { inputSchema, execute: () => crash().then(() => "Survived.") },
      };
    },
  });
  const { status } = await conversation.say("Pay.");
  return { status, runs, payments, requests: model.doStreamCalls.length, parts: saved[0]?.parts };
}

it.each<[SdkVersion, string, object, Parts[]]>([
  [7, "after a text", { streamRetries: 2 }, [[...write("One mo"), ...OVERLOADED]]],
  [7.1, "after a long text", { streamRetries: 2 }, [[...write("o".repeat(9_000)), ...OVERLOADED]]],
  [7.1, "after a tool call", { streamRetries: 2 }, [[...call("pay", "lost"), ...OVERLOADED]]],
  [7.1, "before any output", {}, [OVERLOADED, OVERLOADED]],
  [7.1, "of the class APICallError", {}, [API_ERROR]],
])("ai %s recovers from an error %s, also in a replay", async (version, _, settings, failing) => {
  const undisturbed = await play(version, settings, failing, false);
  expect(undisturbed).toMatchObject({ status: "completed", runs: 1, payments: 1 });
  expect(await play(version, settings, failing, true)).toEqual({ ...undisturbed, runs: 2 });
});
