/**
 * Thoughts, sources, pictures, progress, data, called agents and tools in the browser, through the
 * official clients.
 */
import { writeFileSync } from "node:fs";
import { isToolUIPart, type UIMessage } from "ai";
import OpenAI from "openai";
import { expect, it, vi } from "vitest";
import { PICTURE } from "../teams/studio.ts";
import type { House } from "./house.ts";
import { openedEqualsLive } from "./opened-chats.ts";
import { Page } from "./page.ts";
import { Site } from "./stored-page.ts";

const WAIT_MS = 20_000;
const THOUGHTS = "Let me see.\n\nThe timetable says.";
const TIMETABLE = { url: "https://example.com/timetable", title: "Timetable" };

const partsOf = (page: Page): UIMessage["parts"] =>
  page.lastMessage?.parts.filter(({ type }) => type !== "step-start") ?? [];
const shows = (page: Page, parts: readonly object[]): Promise<void> =>
  vi.waitFor(() => expect(partsOf(page)).toMatchObject(parts), WAIT_MS);

async function expectSameAfterReload(house: House, page: Page): Promise<void> {
  const onToolCall = vi.fn();
  const reloaded = new Page(house, page.id, "open", house.keys.web, { onToolCall });
  await reloaded.resumeStream();
  expect([reloaded.error, JSON.parse(JSON.stringify(partsOf(reloaded)))]).toEqual([
    undefined,
    JSON.parse(JSON.stringify(partsOf(page))),
  ]);
  expect(onToolCall).not.toHaveBeenCalled();
}

export function allPartsSuite(house: House): void {
  const answer = [
    { type: "reasoning", text: THOUGHTS, state: "done" },
    { type: "text", text: "At nine." },
    { type: "source-url", ...TIMETABLE },
    { type: "source-document", title: "Plan", mediaType: "application/pdf" },
    { type: "reasoning", text: "\n\nDone." },
  ];

  it.each(["open", "second"])("is in an opened chat with %s as the page saw it live", (agent) => {
    const texts = [
      "think",
      "draw",
      "locate",
      "locate",
      `render ${house.folder}`,
      `delegate ${house.folder}`,
    ];
    const site = new Site(house, agent, { history: "stored", agents: [agent] });
    return agent === "open"
      ? openedEqualsLive(site, "last", texts, 2)
      : openedEqualsLive(site, "last", ["think"], 1);
  });

  it("reaches a page while the model thinks, and again after a reload", async () => {
    const [page, file] = [new Page(house, "thoughts", "open"), house.input()];
    const sent = page.type(`ponder ${file}`);
    await shows(page, [{ type: "reasoning", text: "Let me see.", state: "streaming" }]);
    writeFileSync(file, "");
    await sent;
    expect(partsOf(page)).toMatchObject(answer);
    await expectSameAfterReload(house, page);
    await page.type(`again ${file}`);
    const { tasks } = await house.owner.tasks({ q: file });
    expect([tasks.length, new Set(tasks.map(({ conversation }) => conversation)).size]).toEqual([
      2, 1,
    ]);
  });

  it("has no thoughts of a model that has failed", async () => {
    const page = new Page(house, "second", "second");
    await page.type("When?");
    expect(partsOf(page)).toMatchObject(answer);
  });

  it("has neither thoughts nor called agents unless the agent shows them", async () => {
    const [page, file] = [new Page(house, "quiet", "quiet"), house.input()];
    await page.type("When?");
    expect(partsOf(page).map(({ type }) => type)).toEqual([
      "text",
      "source-url",
      "source-document",
    ]);
    writeFileSync(file, "");
    await page.type(`delegate ${file}`);
    expect(partsOf(page).map(({ type }) => type)).toEqual(["text"]);
  });

  it("has a tool's progress and data while it runs, and keeps only what is not transient", async () => {
    const onData = vi.fn();
    const [page, file] = [
      new Page(house, "progress", "open", house.keys.web, { onData }),
      house.input(),
    ];
    const sent = page.type(`render ${file}`);
    await shows(page, [
      {
        type: "tool-render",
        preliminary: true,
        output: { done: 0.5, preview: "x".repeat(20_000) },
      },
      { type: "data-status", data: "begun" },
    ]);
    expect(onData).toHaveBeenCalledWith({ type: "data-toast", data: "Rendering", transient: true });
    writeFileSync(file, "");
    await sent;
    expect(partsOf(page)).toMatchObject([
      { output: { done: 1 }, preliminary: undefined },
      { type: "data-status", data: "ended" },
      { type: "text" },
    ]);
    await expectSameAfterReload(house, page);
  });

  it("has a called agent as a tool, with each of its steps", async () => {
    const [page, file] = [new Page(house, "calls", "open"), house.input()];
    const sent = page.type(`delegate ${file}`);
    await shows(page, [
      { type: "tool-ask_clerk", state: "input-available", input: { input: `render ${file}` } },
    ]);
    writeFileSync(file, "");
    await sent;
    const about = { toolCallId: page.tool()?.toolCallId, agent: "clerk" };
    const said = expect.stringContaining('"done":1');
    expect(partsOf(page)).toMatchObject([
      { type: "tool-ask_clerk", output: said },
      { type: "data-agent", data: about },
      { type: "data-agent", data: { ...about, parts: [{ type: "text", text: said }] } },
      { type: "text" },
    ]);
    const { parts } = (partsOf(page)[1] as { data: { parts: { type: string }[] } }).data;
    expect(parts).toMatchObject([
      { tool: "render" },
      { data: "begun" },
      { data: "ended" },
      { output: { done: 1 } },
    ]);
    await expectSameAfterReload(house, page);
  });

  it("waits across a restart for a tool of the page, which runs once", async () => {
    const onToolCall = vi.fn();
    const page = new Page(house, "locate", "open", house.keys.web, { onToolCall });
    await page.type("locate");
    expect(onToolCall.mock.calls).toMatchObject([
      [{ toolCall: { toolName: "locate", input: { precision: "city" } } }],
    ]);
    await house.restart();
    await page.addToolOutput({
      tool: "locate",
      toolCallId: page.tool()?.toolCallId ?? "",
      output: { city: "Lisbon" },
    });
    await page.shows('{"city":"Lisbon"}');
    expect(onToolCall).toHaveBeenCalledOnce();
    await expectSameAfterReload(house, page);
  });

  it("tells the model if the page's tool fails, returns something else, or is passed over", async () => {
    const page = new Page(house, "failing", "open", house.keys.web);
    const call = async (): Promise<{ tool: string; toolCallId: string }> => {
      await page.type("locate");
      return { tool: "locate", toolCallId: partsOf(page).find(isToolUIPart)?.toolCallId ?? "" };
    };
    await page.addToolOutput({
      ...(await call()),
      state: "output-error",
      errorText: "The user has refused.",
    });
    await page.shows("The user has refused.");
    await page.addToolOutput({ ...(await call()), output: { town: 1 } });
    await page.shows("outputSchema");
    await call();
    expect(await page.type("Never mind")).toMatch(/has not answered.*Never mind/);
  });

  it("offers a tool of the page only to a task that has a page", async () => {
    expect(await new Page(house, "tools", "open").type("tools")).toBe("render,locate,ask_clerk");
    expect((await (await house.owner.submit({ input: "tools", to: "open" })).result()).output).toBe(
      "render,ask_clerk",
    );
  });

  it("reaches a reader of all parts, and no other", async () => {
    let thoughts = "";
    const sources: unknown[] = [];
    const task = await house.owner.submit({ input: "When?", to: "second" });
    for await (const part of task.allParts()) {
      if (part.type === "reasoning") thoughts = thoughts.slice(0, part.at) + part.text;
      if (part.type === "source") sources.push(part.title);
    }
    expect([thoughts, sources]).toEqual([`${THOUGHTS}\n\nDone.`, ["Timetable", "Plan"]]);
    const types = new Set<string>();
    for await (const { type } of task.parts()) types.add(type);
    expect([...types]).toEqual(["step", "text", "stepEnd", "end"]);
  });

  it.each([false, true])(
    "reaches OpenAI's client in the forms that it has (stream: %s)",
    async (isStream) => {
      const { chat, responses } = new OpenAI({
        baseURL: `${house.url}/v1`,
        apiKey: house.keys.full,
        maxRetries: 0,
      });
      const model = "triad/open";
      const body = { model, messages: [{ role: "user" as const, content: `When? ${isStream}` }] };
      const completion = await (isStream
        ? chat.completions.stream(body).finalChatCompletion()
        : chat.completions.create(body));
      expect(completion.choices[0]?.message).toMatchObject({
        content: "At nine.",
        annotations: [{ url_citation: TIMETABLE }],
      });
      if (!isStream)
        expect(completion.choices[0]?.message).toMatchObject({
          reasoning_content: `${THOUGHTS}\n\nDone.`,
        });
      const respond = async (input: string): Promise<unknown> =>
        (
          await (isStream
            ? responses.stream({ model, input }).finalResponse()
            : responses.create({ model, input }))
        ).output;
      expect(await respond(`When? ${isStream}`)).toMatchObject([
        { type: "reasoning", summary: [{ text: THOUGHTS }] },
        {
          type: "message",
          content: [{ text: "At nine.", annotations: [{ type: "url_citation", ...TIMETABLE }] }],
        },
        { type: "reasoning" },
      ]);
      expect(await respond(`draw ${isStream}`)).toMatchObject([
        { type: "image_generation_call", result: PICTURE },
      ]);
    },
  );

  it("reaches an A2A client, which can download the picture", async () => {
    const fetchAsUser = house.fetchWith(house.keys.full);
    const send = async (method: string, text: string): Promise<string> => {
      const message = { messageId: text, role: "ROLE_USER", parts: [{ text }] };
      const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params: { message } });
      const headers = { "content-type": "application/json", "a2a-version": "1.0" };
      return (
        await fetchAsUser(`${house.url}/agents/open/a2a`, { method: "POST", headers, body })
      ).text();
    };
    expect(await send("SendStreamingMessage", "When?")).toMatch(
      /"data":\{"type":"reasoning".*"data":\{"type":"source"/s,
    );
    const [
      ,
      {
        parts: [picture],
      },
    ] = JSON.parse(await send("SendMessage", "draw")).result.task.artifacts;
    expect(picture.mediaType).toBe("image/png");
    expect(
      Buffer.from(await (await fetchAsUser(picture.url)).arrayBuffer()).toString("base64"),
    ).toBe(PICTURE);
  });
}
