/** Calls of models read as the same messages, however they were made. */
import { expect, test } from "vitest";
import type { CallMessage } from "../src/conversation/model-response.ts";
import { describeParts, formatParts } from "../src/display/message-text.ts";
import { jsonBeginning } from "../src/text/json-beginning.ts";
import { decodeModelCall, type Json } from "../src/words.ts";

const messageText = (message: CallMessage): string => formatParts(describeParts(message));

const generated = {
  system: "Be brief.",
  prompt: "Pay",
  rounds: [{ text: "", calls: [{ name: "pay", input: { n: 1 } }], results: ["paid"] }],
};
const bySdk = {
  prompt: [
    { role: "system", content: "Be brief." },
    { role: "user", content: [{ type: "text", text: "Pay" }] },
    { role: "assistant", content: [{ type: "tool-call", toolName: "pay", input: { n: 1 } }] },
    {
      role: "tool",
      content: [{ type: "tool-result", toolName: "pay", output: { type: "text", value: "paid" } }],
    },
  ],
};

test.each<[string, object, Json]>([
  ["a prompt", generated, { text: "Done" }],
  ["messages", { prompt: "Pay", messages: bySdk.prompt }, { text: "Done" }],
  ["the AI SDK", bySdk, { content: [{ type: "text", text: "Done" }] }],
])("a call with %s", (_way, input, output) => {
  const { messages = [], response } =
    decodeModelCall({ input: JSON.stringify(input), output }) ?? {};
  expect(
    [messages, response?.message ?? []].flat().map((one) => `${one.role}: ${messageText(one)}`),
  ).toEqual([
    "system: Be brief.",
    "user: Pay",
    'assistant: calls tool pay with {"n":1}',
    "tool: pay returned paid",
    "assistant: Done",
  ]);
});

test("an input that was cut off anywhere is read up to there", () => {
  const text = JSON.stringify({ odd: ['"}\\\u0001', true, -1.5], ...bySdk });
  for (let end = 1; end <= text.length; end++)
    expect(jsonBeginning(text.slice(0, end))).toBeTypeOf("object");
  expect(
    decodeModelCall({ input: text.slice(0, text.indexOf("Pay") + 2) })?.messages.map(messageText),
  ).toEqual(["Be brief.", "Pa…", "[… the rest was not recorded …]"]);
});
