/**
 * Agents with instructions through the chat protocols: rounds, hand-offs, steering and guardrails.
 */
import { existsSync, writeFileSync } from "node:fs";
import { SendMessageRequest, type Task, TaskState } from "@a2a-js/sdk";
import { ClientFactory, JsonRpcTransportFactory } from "@a2a-js/sdk/client";
import { Client, StreamableHTTPClientTransport } from "@modelcontextprotocol/client";
import type { TaskPart, TaskRow } from "@triad/client";
import { eventually } from "@triad/testkit";
import {
  DefaultChatTransport,
  isToolUIPart,
  readUIMessageStream,
  type UIMessage,
  type UIMessageChunk,
} from "ai";
import OpenAI from "openai";
import { expect, it, onTestFinished } from "vitest";
import type { House } from "./house.ts";

const openAi = (house: House, defaultHeaders: Record<string, string> = {}): OpenAI =>
  new OpenAI({
    baseURL: `${house.url}/v1`,
    apiKey: house.keys.full,
    maxRetries: 0,
    defaultHeaders,
  });

/** A chat that sends its whole history. */
function chatOf(house: House, stream: boolean, headers?: Record<string, string>) {
  const messages: OpenAI.ChatCompletionMessageParam[] = [];
  return async (content: string): Promise<OpenAI.ChatCompletion.Choice | undefined> => {
    messages.push({ role: "user", content });
    const body = { model: "triad", messages: [...messages] };
    const { completions } = openAi(house, headers).chat;
    const [choice] = (
      await (stream ? completions.stream(body).finalChatCompletion() : completions.create(body))
    ).choices;
    messages.push({ role: "assistant", content: choice?.message.content ?? "" });
    return choice;
  };
}

async function all<T>(items: AsyncIterable<T>): Promise<readonly T[]> {
  const found: T[] = [];
  for await (const item of items) found.push(item);
  return found;
}

const user = (text: string): UIMessage => ({
  id: text,
  role: "user",
  parts: [{ type: "text", text }],
});
const textsOf = ({ parts }: UIMessage): readonly string[] =>
  parts.flatMap((part) => (part.type === "text" ? [part.text] : []));

/** What `useChat` does. @returns the answer, and the last chunk of its stream */
async function sendPage(
  house: House,
  chatId: string,
  ...messages: UIMessage[]
): Promise<[UIMessage, UIMessageChunk | undefined]> {
  const transport = new DefaultChatTransport({
    api: `${house.url}/v1/chat`,
    fetch: house.fetchWith(house.keys.full),
  });
  const sent = await transport.sendMessages({
    chatId,
    messages,
    trigger: "submit-message",
    messageId: undefined,
    abortSignal: undefined,
  });
  const [stream, chunks] = sent.tee();
  const last = messages.at(-1);
  let message: UIMessage =
    last?.role === "assistant" ? last : { id: "", role: "assistant", parts: [] };
  for await (const newer of readUIMessageStream({ stream, message, terminateOnError: true }))
    message = newer;
  return [message, (await all(chunks)).at(-1)];
}

async function partsOf(
  house: House,
  input: string,
  to?: string,
  facts = {},
): Promise<readonly TaskPart[]> {
  return all(
    (await house.owner.submit({ input, facts, ...(to === undefined ? {} : { to }) })).parts(),
  );
}
const textIn = (parts: readonly TaskPart[]): string =>
  parts.map((part) => (part.type === "text" ? part.text : "")).join("");

async function taskWith(
  house: House,
  q: string,
  fits: (row: TaskRow) => boolean,
): Promise<TaskRow> {
  let found: TaskRow | undefined;
  await eventually(`a task with ${q}`, async () => {
    found = (await house.owner.tasks({ q })).tasks.find(fits);
    return found !== undefined;
  });
  return found as TaskRow;
}

/** Sends `next` while the tool of a first message waits, and then lets that tool end. */
async function steer<First, Next>(
  house: House,
  first: (text: string) => Promise<First>,
  next: (text: string) => Promise<Next>,
) {
  const file = house.input();
  const steered = first(`slow ${file}`);
  const { task } = await taskWith(house, `slow ${file}`, ({ lastAgent }) => lastAgent !== null);
  await eventually("the tool waits", () => existsSync(`${file}.waits`));
  const steering = next(`then ${file}`);
  // A message steers only after it has passed the guardrail. Until then, its task is running.
  const queued = await taskWith(house, `then ${file}`, (row) => row.queued === true);
  writeFileSync(file, "");
  const answers = [await steered, await steering] as const;
  expect(await house.owner.task(task)).toMatchObject({
    status: "cancelled",
    steeredBy: queued.task,
    conversation: queued.conversation,
  });
  return { file, answers };
}

export function roundsSuite(house: House): void {
  it("has parts for each round, and none with a summary or with the words before a typed answer", async () => {
    const parts = await partsOf(house, "find Ada");
    expect(parts.filter(({ type }) => type !== "text")).toMatchObject([
      ...[
        { type: "step", agent: "triage" },
        { tool: "findTrip", input: { name: "Ada" } },
        { output: { flight: "LH400" } },
      ],
      ...[
        { type: "stepEnd", goesOn: true },
        { type: "step" },
        { outcome: "finish" },
        { type: "end", output: "Ada flies with LH400." },
      ],
    ]);
    expect(textIn(parts)).toBe("Looking.Ada flies with LH400.");
    expect(textIn(await partsOf(house, "go", "typist"))).toBe('{"flight":"LH400"}');
    const counted = await partsOf(house, "go", "counter", { left: 20 });
    expect(counted.filter(({ type }) => type === "step").length).toBeGreaterThan(21);
    expect(textIn(counted)).toBe("Counted.");
  });

  it.each([true, false])(
    "keeps a chat of Chat Completions in one conversation (stream: %s)",
    async (stream) => {
      const say = chatOf(house, stream);
      const text = async (content: string): Promise<unknown> =>
        (await say(content))?.message.content;
      expect(await text(`find ${stream}`)).toBe(
        `${stream ? "Looking.\n\n" : ""}${stream} flies with LH400.`,
      );
      expect(await say("forbidden")).toMatchObject({
        finish_reason: "content_filter",
        message: { content: "I only help with trips.", refusal: "I only help with trips." },
      });
      expect(await text("seat")).toContain('May the tool "holdSeat" be called');
      expect(await text("yes")).toBe("3A is yours.");
      expect(await text("again")).toBe("seats heard find, seat, again; calls: 3");
    },
  );

  it("regenerates an answer without running its tools again, and keeps the conversation", async () => {
    const { completions } = openAi(house, { "triad-chat": "regenerated" }).chat;
    const say = (...texts: string[]): Promise<string | null> => {
      const messages = texts.map((content, at) => ({
        role: at % 2 === 0 ? ("user" as const) : ("assistant" as const),
        content,
      }));
      return completions.stream({ model: "triad", messages }).finalContent();
    };
    await say("find Ada");
    const again = (await say("find Ada")) ?? "";
    expect(again).toMatch(/did not run again.*Ada flies with LH400\.$/s);
    expect(await say("find Ada", again, "more")).toBe("triage heard find, more; calls: 1");
    expect(await say("find Ada", again, "more")).not.toContain("Note");
  });

  it("finds the conversation of a response that has a message for each round", async () => {
    const { responses } = openAi(house);
    const input: OpenAI.Responses.ResponseInputItem[] = [{ role: "user", content: "find Eve" }];
    const { output } = await responses.stream({ model: "triad", input }).finalResponse();
    expect(output.map(({ type }) => type)).toEqual(["message", "mcp_call", "message"]);
    input.push(...(output as OpenAI.Responses.ResponseInputItem[]), {
      role: "user",
      content: "again",
    });
    const second = await responses.create({ model: "triad", input });
    expect(second.output_text).toBe("triage heard find, again; calls: 1");
    const refused = await responses.create({
      model: "triad",
      input: "forbidden",
      previous_response_id: second.id,
    });
    expect(refused).toMatchObject({
      output_text: "I only help with trips.",
      incomplete_details: { reason: "content_filter" },
    });
    // The second of two equal requests is a branch, which gets the history in a new conversation.
    for (const _ of [1, 2]) {
      const { output_text: text } = await responses.create({
        model: "triad",
        input: "more",
        previous_response_id: refused.id,
      });
      expect(text).toMatch(/^triage heard (?!.*forbidden).*more;/);
    }
  });

  it("gives agents the history that came with a refused message", async () => {
    const messages: OpenAI.ChatCompletionMessageParam[] = [
      { role: "user", content: "earlier" },
      { role: "user", content: "forbidden" },
    ];
    const { completions } = openAi(house).chat;
    await completions.create({ model: "triad", messages });
    messages.push(
      { role: "assistant", content: "I only help with trips." },
      { role: "user", content: "again" },
    );
    expect(
      (await completions.create({ model: "triad", messages })).choices[0]?.message.content,
    ).toBe("triage heard earlier, again; calls: 0");
  });

  it.each([0, 20])(
    "keeps a refused message of a client's history from the agent, with %i messages after it",
    async (count) => {
      const said = ["forbidden", ...Array.from({ length: count }, () => "more"), "again"];
      const messages = said.map((content) => ({ role: "user" as const, content }));
      const { choices } = await openAi(house).chat.completions.create({ model: "triad", messages });
      expect(choices[0]?.message.content).toMatch(/^triage heard (more, )*again; calls: 0$/);
    },
  );

  it("shows a page the hand-off, the approval and a refusal", async () => {
    const [asked] = await sendPage(house, "page", user("seat"));
    const call = asked.parts.find(isToolUIPart);
    Object.assign(call ?? {}, {
      state: "approval-responded",
      approval: { ...call?.approval, approved: true },
    });
    const [done] = await sendPage(house, "page", user("seat"), asked);
    expect([textsOf(done), done.parts.find(isToolUIPart)?.output]).toEqual([
      ["One moment.", "I hold it.", "3A is yours."],
      "held",
    ]);
    const [refused, end] = await sendPage(house, "page", user("seat"), done, user("forbidden"));
    expect(end).toEqual({ type: "finish", finishReason: "content-filter" });
    const [last] = await sendPage(
      house,
      "page",
      user("seat"),
      done,
      user("forbidden"),
      refused,
      user("again"),
    );
    expect(textsOf(last)).toEqual(["seats heard seat, again; calls: 2"]);
  });

  it("takes a page's typed message as the answer to a question in the chat", async () => {
    const [asked] = await sendPage(house, "typed", user("ask"));
    const [answer] = await sendPage(house, "typed", user("ask"), asked, user("Oslo"));
    expect([textsOf(answer), answer.parts.filter(isToolUIPart)]).toEqual([["Off to Oslo."], []]);
  });

  it("steers with the next message of a page, which shows more of the steered answer later", async () => {
    let slow = user("");
    const begun: UIMessage = {
      id: "a",
      role: "assistant",
      parts: [{ type: "text", text: "Wait" }],
    };
    const first = (text: string) => {
      slow = user(text);
      return sendPage(house, "steered", slow);
    };
    const { file, answers } = await steer(house, first, (text) =>
      sendPage(house, "steered", slow, begun, user(text)),
    );
    const [[steered, end], [answer]] = answers;
    expect([end, textsOf(answer)]).toEqual([
      { type: "finish", finishReason: "stop" },
      ["triage heard slow, then; calls: 1"],
    ]);
    const [last] = await sendPage(
      house,
      "steered",
      slow,
      steered,
      user(`then ${file}`),
      answer,
      user("again"),
    );
    expect(textsOf(last)).toEqual(["triage heard slow, then, again; calls: 1"]);
  });

  it("stops a page's message, and the task that it was about to steer", async () => {
    const file = house.input();
    const first = sendPage(house, "stopped", user(`slow ${file}`));
    await taskWith(house, file, ({ lastAgent }) => lastAgent !== null);
    const next = sendPage(house, "stopped", user(`slow ${file}`), user(`then ${file}`));
    // The chat knows its new task once a page that comes back gets that one.
    const { task } = await taskWith(house, `then ${file}`, () => true);
    const chat = `${house.url}/v1/chat/stopped`;
    await eventually("the chat has the new task", async () => {
      const reader = (await house.fetchWith(house.keys.full)(`${chat}/stream`)).body?.pipeThrough(
        new TextDecoderStream(),
      );
      for await (const text of reader ?? [])
        if (text.includes("messageId")) return text.includes(task);
      return false;
    });
    await house.fetchWith(house.keys.full)(`${chat}/stop`, { method: "POST" });
    writeFileSync(file, "");
    expect([(await first)[1]?.type, (await next)[1]?.type]).toEqual(["abort", "abort"]);
  });

  it("steers with the next message of a chat that has an id", async () => {
    const say = chatOf(house, true, { "triad-chat": "steered" });
    expect((await steer(house, say, say)).answers).toMatchObject([
      { finish_reason: "stop", message: { content: "Waiting." } },
      { message: { content: "triage heard slow, then; calls: 1" } },
    ]);
  });

  it("regenerates no answer whose message has steered a task with tools", async () => {
    const { completions } = openAi(house, { "triad-chat": "steered and regenerated" }).chat;
    const messages: OpenAI.ChatCompletionMessageParam[] = [];
    const send = async () =>
      (await completions.create({ model: "triad", messages: [...messages] })).choices[0]?.message
        .content;
    const say = (content: string) => {
      messages.push({ role: "user", content });
      return send();
    };
    await steer(house, say, say);
    expect(await send()).toMatch(/did not run again.*triage heard slow, then; calls: 1$/s);
  });

  it("steers with a response that follows a running one", async () => {
    const { responses } = openAi(house);
    const created = Promise.withResolvers<string>();
    const first = (input: string) =>
      responses
        .stream({ model: "triad", input })
        .on("response.created", ({ response }) => created.resolve(response.id))
        .finalResponse();
    const next = async (input: string) =>
      responses.create({ model: "triad", input, previous_response_id: await created.promise });
    expect((await steer(house, first, next)).answers).toMatchObject([
      { status: "completed" },
      { output_text: "triage heard slow, then; calls: 1" },
    ]);
  });

  it("lets no chat without an id steer, because it may be somebody else's", async () => {
    const say = chatOf(house, false);
    const file = house.input();
    const first = say(`slow ${file}`);
    const { task } = await taskWith(house, file, () => true);
    expect((await say("then"))?.message.content).toBe("triage heard slow, then; calls: 0");
    expect((await house.owner.task(task)).status).toBe("running");
    await Promise.all([
      expect(first).rejects.toMatchObject({ status: 422 }),
      house.owner.cancel(task),
      writeFileSync(file, ""),
    ]);
  });

  it.each([
    ["Looking.Ada", "calls: 1"],
    ["An edit.", "calls: 0"],
  ])("goes on after a page has shown %j of a whole answer: %s", async (text, calls) => {
    await sendPage(house, text, user("find Ada"));
    const [answer] = await sendPage(
      house,
      text,
      user("find Ada"),
      { ...user(text), role: "assistant" },
      user("again"),
    );
    expect(textsOf(answer)[0]).toContain(calls);
  });

  it("tells an MCP client each agent once, and a refusal", async () => {
    const client = new Client({ name: "test", version: "1" });
    await client.connect(
      new StreamableHTTPClientTransport(new URL(`${house.url}/mcp`), {
        fetch: house.fetchWith(house.keys.full),
      }),
    );
    onTestFinished(() => client.close());
    const lines: unknown[] = [];
    await client.callTool(
      { name: "ask", arguments: { message: "find Ada" } },
      { onprogress: ({ message }) => lines.push(message) },
    );
    expect(lines).toEqual(["triage works on it.", "The tool findTrip is called."]);
    const refused = await client.callTool({ name: "ask", arguments: { message: "forbidden" } });
    expect(refused).toMatchObject({
      isError: false,
      structuredContent: { refusal: "input", text: "I only help with trips." },
    });
  });

  it("gives an A2A client the last round as the artifact, and rejects a refused message", async () => {
    const transports = [
      new JsonRpcTransportFactory({ fetchImpl: house.fetchWith(house.keys.full) }),
    ];
    const client = await new ClientFactory({ transports }).createFromUrl(house.url);
    const send = async (text: string): Promise<Task> =>
      (await client.sendMessage(
        SendMessageRequest.fromJSON({
          message: { messageId: text, role: "ROLE_USER", parts: [{ text }] },
        }),
      )) as Task;
    expect((await send("find Ada")).artifacts).toMatchObject([
      { parts: [{ content: { value: "Ada flies with LH400." } }] },
    ]);
    expect((await send("forbidden")).status).toMatchObject({
      state: TaskState.TASK_STATE_REJECTED,
      message: { parts: [{ content: { value: "I only help with trips." } }] },
    });
  });
}

export function checkedAnswersSuite(house: House): void {
  it("has no text but the output in its parts and events, not even that of a hand-off", async () => {
    const task = await house.owner.submit({ input: "find Ada", to: "chatty" }, { follow: true });
    const [parts, events] = await Promise.all([all(task.parts()), all(task.events())]);
    expect(textIn(parts)).toBe("Ada flies with LH400.");
    expect(JSON.stringify([parts, events])).not.toMatch(/Psst|Looking/);
    expect((await partsOf(house, "find Bob")).at(-1)).toMatchObject({
      status: "completed",
      refusal: "output",
      output: "I can't tell you.",
    });
  });

  it("keeps a refused answer out of a chat, and out of a page that comes back", async () => {
    const say = chatOf(house, true);
    expect(await say("find Bob")).toMatchObject({
      finish_reason: "content_filter",
      message: { content: "I can't tell you." },
    });
    expect((await say("again"))?.message.content).toBe("triage heard find, again; calls: 1");
    expect(textsOf((await sendPage(house, "bob", user("find Bob")))[0])).toEqual([
      "I can't tell you.",
    ]);
    const again = await (
      await house.fetchWith(house.keys.full)(`${house.url}/v1/chat/bob/stream`)
    ).text();
    expect(again).toContain("I can't tell you.");
    expect(again).not.toMatch(/flies|Looking/);
  });
}
