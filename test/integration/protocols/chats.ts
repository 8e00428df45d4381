/** The parts of a task, and the two protocols that send whole chats. */

import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { chatHandler, chatListener, type TaskPart } from "@triad/client";
import {
  DefaultChatTransport,
  isToolUIPart,
  lastAssistantMessageIsCompleteWithApprovalResponses,
  readUIMessageStream,
  type UIMessage,
  type UIMessageChunk,
} from "ai";
import OpenAI from "openai";
import { expect, it } from "vitest";
import type { House } from "./house.ts";

export function partsSuite(house: House): void {
  it("have the tool call, its approval and its result", async () => {
    const parts: TaskPart[] = [];
    for await (const part of (await house.owner.submit({ input: "pay", to: "cashier" })).parts()) {
      if (part.type === "question") await house.owner.answer(part.task, "yes", part);
      if (part.type !== "text" && part.type !== "waits") parts.push(part);
    }
    expect(parts).toMatchObject([
      { type: "step", agent: "cashier" },
      { type: "call", tool: "refund", input: { amount: 650 } },
      { type: "question", choices: ["yes", "no"] },
      { type: "answer", answer: "yes" },
      { type: "result", output: "R-650" },
      { type: "stepEnd" },
      { type: "end", output: "One moment. R-650" },
    ]);
  });
}

export function openAiSuite(house: House): void {
  const client = (apiKey = house.keys.full): OpenAI =>
    new OpenAI({ baseURL: `${house.url}/v1`, apiKey, maxRetries: 0 });

  it("answers questions with its next messages, and is asked again after a wrong answer", async () => {
    const input = house.input();
    const messages: OpenAI.ChatCompletionMessageParam[] = [];
    const say = async (content: string): Promise<string | null> => {
      messages.push({ role: "user", content });
      const answer = await client()
        .chat.completions.stream({ model: "triad/painter", messages })
        .finalContent();
      messages.push({ role: "assistant", content: answer });
      return answer;
    };
    expect(await say(input)).toContain("Which colour?");
    expect(await say("green")).toMatch(/must be one of.*Which colour/s);
    expect(await say("Blue")).toBe("How many coats?");
    expect(await say('{"coats":2}')).toBe("blue 2");
    expect(await house.statuses(input)).toEqual(["completed"]);
  });

  it("gets the same task for a retry, and a new one for an equal request", async () => {
    const body = { model: "triad/memory", input: "I am Ada" };
    const { id } = await client().responses.create(body);
    expect(
      (await client().responses.create(body, { headers: { "x-stainless-retry-count": "1" } })).id,
    ).toBe(id);
    expect((await client().responses.create(body)).id).not.toBe(id);
    const next = { ...body, input: "Who am I?", previous_response_id: id };
    expect((await client().responses.create(next)).output_text).toBe("You are Ada.");
    await expect(client(house.keys.stranger).responses.create(next)).rejects.toMatchObject({
      status: 404,
    });
  });

  it.each([
    ["triad/broken", 1, 422],
    ["triad/nobody", 1, 404],
    ["triad/no name", 1, 404],
    ["triad/memory", 5_000_000, 413],
  ])("gets an error for %s with %i characters: %i", async (model, length, status) => {
    const answer = client().chat.completions.create({
      model,
      messages: [{ role: "user", content: "x".repeat(length) }],
    });
    await expect(answer).rejects.toMatchObject({ status, code: expect.stringMatching(/^TRIAD_/) });
  });
}

const textOf = ({ parts }: UIMessage): string =>
  parts.map((part) => (part.type === "text" ? part.text : "")).join("");

/** @param see returns true to leave */
async function read(
  stream: ReadableStream<UIMessageChunk> | null,
  see?: (text: string) => unknown,
  begun?: UIMessage,
): Promise<UIMessage> {
  if (stream === null) throw new Error("the chat has no answer");
  let message: UIMessage = begun ?? { id: "", role: "assistant", parts: [] };
  for await (message of readUIMessageStream({ stream, message, terminateOnError: true }))
    if (see?.(textOf(message)) === true) break;
  return message;
}

export function chatPageSuite(house: House): void {
  const agents = ["waverer", "cashier", "hasty", "painter"];
  const handle = (url: string | URL | Request, init?: RequestInit): Promise<Response> =>
    chatHandler({ url: house.url, token: house.keys.full, agents })(new Request(url, init));
  const api = "http://localhost/api/chat";
  const transport = new DefaultChatTransport({ api, fetch: handle });
  const send = (
    chatId: string,
    model: string,
    text: string,
    ...more: UIMessage[]
  ): Promise<ReadableStream<UIMessageChunk>> =>
    transport.sendMessages({
      chatId,
      body: { model },
      trigger: "submit-message",
      messageId: undefined,
      abortSignal: undefined,
      messages: [{ id: "m1", role: "user", parts: [{ type: "text", text }] }, ...more],
    });

  it("gets the running text after a reload, and loses that of a failed attempt", async () => {
    const input = house.input();
    const first = await read(await send("reload", "waverer", input), (text) => text === "Perhaps");
    const whole = await read(
      await transport.reconnectToStream({ chatId: "reload" }),
      (text) => text === "Perhaps" && writeFileSync(input, ""),
    );
    expect([whole.id, textOf(whole)]).toEqual([first.id, "Certainly."]);
  });

  it("approves a tool, and shows the text before it once", async () => {
    const asked = await read(await send("pay", "cashier", "pay"));
    const call = asked.parts.find(isToolUIPart);
    expect(call).toMatchObject({ type: "tool-refund", state: "approval-requested" });
    const approved = {
      ...call,
      state: "approval-responded",
      approval: { ...call?.approval, approved: true },
    };
    const message = {
      ...asked,
      parts: [{ type: "text", text: "One moment. " }, approved],
    } as UIMessage;
    const done = await read(await send("pay", "cashier", "pay", message), undefined, message);
    expect([textOf(done), done.parts.find(isToolUIPart)?.output]).toEqual([
      "One moment. R-650",
      "R-650",
    ]);
  });

  it("sends two approvals at once by itself, and gets all results", async () => {
    const message = await read(await send("two", "hasty", "pay"));
    const calls = message.parts
      .filter(isToolUIPart)
      .filter(({ state }) => state === "approval-requested");
    for (const call of calls)
      Object.assign(call, {
        state: "approval-responded",
        approval: { ...call.approval, approved: call.type === "tool-again" },
      });
    expect(lastAssistantMessageIsCompleteWithApprovalResponses({ messages: [message] })).toBe(true);
    const done = await read(await send("two", "hasty", "pay", message), undefined, message);
    const states = done.parts.filter(isToolUIPart).map(({ type, state }) => `${type} ${state}`);
    expect(states.sort()).toEqual([
      "tool-again output-available",
      "tool-look output-available",
      "tool-refund output-denied",
    ]);
    expect(lastAssistantMessageIsCompleteWithApprovalResponses({ messages: [done] })).toBe(false);
  });

  it("stops its task, and reaches no other route with the server's key", async () => {
    const input = house.input();
    await read(await send("stop", "painter", input));
    await using server = createServer(
      chatListener({ url: house.url, token: house.keys.full }),
    ).listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    expect(
      (await fetch(`http://127.0.0.1:${port}/api/chat/stop/stop`, { method: "POST" })).status,
    ).toBe(204);
    expect(await house.statuses(input)).toEqual(["cancelled"]);
    const later = await read(await transport.reconnectToStream({ chatId: "stop" }));
    expect(later.parts.find(isToolUIPart)).toMatchObject({
      state: "output-available",
      input: { question: "Which colour?" },
    });
    expect((await handle(`${api}/completions`, { method: "POST" })).status).toBe(404);
  });
}
