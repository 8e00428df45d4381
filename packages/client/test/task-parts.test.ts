/** After a broken stream, all parts come again. The reader gets only what is new. */
import { expect, it } from "vitest";
import { type TaskPart, TriadClient } from "../src/index.ts";

const usage = { tokensIn: 0, tokensOut: 0, costUsd: 0 };
const step: TaskPart = { type: "step", step: 1, agent: "a" };
const call: TaskPart = { type: "call", step: 1, id: "c", tool: "t", input: null };
const waits: TaskPart = { type: "waits", usage };
const stepEnd: TaskPart = { type: "stepEnd", step: 1, outcome: "finish", usage };
const end: TaskPart = { type: "end", status: "completed", output: "", usage };
const text = (words: string): TaskPart => ({ type: "text", step: 1, text: words });
const kept = (words: string): TaskPart => ({ type: "void", step: 1, kept: words });

it.each([
  ["comes in other pieces", [text("a"), text("b"), call], [text("abc"), call], [text("c")]],
  ["is from another attempt", [text("ab")], [text("a"), text("x")], [kept("a"), text("x")]],
  ["is shorter", [text("ab")], [text("a"), stepEnd], [kept("a"), stepEnd]],
  ["lacks the live text of an ended step", [text("ab"), stepEnd], [text("b"), stepEnd], []],
  ["still waits", [call, waits], [call, waits], []],
])("a repetition that %s", async (_how, first, second, news) => {
  const streams = [
    [step, ...first],
    [step, ...second, end],
  ].map((parts) => parts.map((part) => `data: ${JSON.stringify(part)}\n\n`).join(""));
  const fetch = async (url: string): Promise<Response> =>
    url.endsWith("/parts")
      ? new Response(streams.shift())
      : Response.json({ task: "t", status: "running" });
  const task = await (await TriadClient.connect({ url: "http://127.0.0.1:7070", fetch })).follow(
    "t",
  );
  const parts: TaskPart[] = [];
  for await (const part of task.parts()) parts.push(part);
  expect(parts).toEqual([step, ...first, ...news, end]);
});
