/**
 * What chat windows and pages do beside sending a message: they offer tools, ask for titles,
 * regenerate, and let people type or attach.
 */
import { readFileSync, writeFileSync } from "node:fs";
import OpenAI from "openai";
import { expect, it, vi } from "vitest";
import type { House } from "./house.ts";
import { Page } from "./page.ts";

type Messages = OpenAI.ChatCompletionMessageParam[];

const clientOf = (house: House, defaultHeaders: Record<string, string> = {}): OpenAI =>
  new OpenAI({
    baseURL: `${house.url}/v1`,
    apiKey: house.keys.full,
    maxRetries: 0,
    defaultHeaders,
  });
const user = (content: string): Messages[number] => ({ role: "user", content });
const agent = (content: string): Messages[number] => ({ role: "assistant", content });
const payments = (file: string): number => readFileSync(file, "utf8").split("\n").length - 1;

export function windowSuite(house: House): void {
  const complete = async (
    model: string,
    messages: Messages,
    headers = {},
    more = {},
  ): Promise<string | null | undefined> =>
    (
      await clientOf(house, headers).chat.completions.create({
        model: `triad/${model}`,
        messages,
        ...more,
      })
    ).choices[0]?.message.content;

  it("may offer tools, but not demand one", async () => {
    const tools = [{ type: "function", function: { name: "note" } }];
    for (const choice of [
      undefined,
      "auto",
      "none",
      { type: "allowed_tools", allowed_tools: { mode: "auto", tools } },
    ])
      expect(await complete("clerk", [user("Hi")], {}, { tools, tool_choice: choice })).toBe(
        "Hello.",
      );
    for (const choice of ["required", tools[0]])
      await expect(
        complete("clerk", [user("Hi")], {}, { tools, tool_choice: choice }),
      ).rejects.toMatchObject({ param: "tools" });
  });

  it("runs no agent for a title", async () => {
    const input = house.input();
    await expect(
      complete("payer", [user(input)], { "triad-purpose": "title_generation" }),
    ).rejects.toMatchObject({ status: 400 });
    expect(await house.statuses(input)).toEqual([]);
    expect(await complete("payer", [user(input)], { "triad-purpose": "" })).toBe("Paid.");
  });

  it("is told that a picture can't be read, and goes on in the same conversation", async () => {
    const client = clientOf(house, { "triad-chat": "picture" }).chat.completions;
    const send = async (...messages: Messages): Promise<{ conversation: string }> =>
      house.get(
        `/v1/tasks/${(await client.create({ model: "triad/clerk", messages })).id.replace("chatcmpl-", "")}`,
      );
    const { conversation } = await send(user("Hi"));
    const content = [
      { type: "text", text: "See" } as const,
      { type: "image_url", image_url: { url: "http://127.0.0.1:1/dent.png" } } as const,
    ];
    const shown: Messages = [user("Hi"), agent("Hello."), { role: "user", content }];
    await expect(send(...shown)).rejects.toThrow("fetches no addresses");
    expect(await send(...shown, user("In words"))).toMatchObject({ conversation });
    expect(JSON.stringify(await house.get(`/v1/conversations/${conversation}`))).toMatch(
      /See\\n\[File \\"picture\\", left out/,
    );
    const asked = [user(`Close ${house.input()}`)];
    await send(...asked);
    const answering: Messages = [...asked, agent("Sure?"), { role: "user", content }, user("yes")];
    expect(await complete("clerk", answering, { "triad-chat": "picture" })).toBe("Noted: yes");
  });

  it("tells the agent that a history was too long", async () => {
    const messages = [user("x".repeat(5_000_000)), agent("Fine."), user("Hi")];
    const { id } = await clientOf(house).chat.completions.create({
      model: "triad/clerk",
      messages,
    });
    const { conversation } = await house.get<{ conversation: string }>(
      `/v1/tasks/${id.replace("chatcmpl-", "")}`,
    );
    expect(JSON.stringify(await house.get(`/v1/conversations/${conversation}`))).toContain(
      "because the chat is too long: 1",
    );
  });

  it("regenerates without paying twice, and says so", async () => {
    const [file, chat] = [house.input(), { "triad-chat": "twice" }];
    expect(await complete("payer", [user(file)], chat)).toBe("Paid.");
    const again =
      (await complete("payer", [{ role: "system", content: "It is later." }, user(file)], chat)) ??
      "";
    expect([again, payments(file)]).toEqual([
      expect.stringMatching(/did not run again.*\n\nPaid\.$/),
      1,
    ]);
    expect([
      await complete("payer", [user(file), agent(again), user(file)], chat),
      payments(file),
    ]).toEqual(["Paid.", 2]);
    expect(
      new Set((await house.owner.tasks({ q: file })).tasks.map(({ conversation }) => conversation))
        .size,
    ).toBe(1);
  });

  it("regenerates an answer whose tools have only read", async () => {
    const input = house.input();
    for (const _ of [1, 2])
      expect(await complete("reader", [user(input)], { "triad-chat": "read" })).toBe("Seen.");
    expect(await house.statuses(input)).toEqual(["completed", "completed"]);
  });

  it("regenerates after a failure, and says that a tool has run", async () => {
    const file = house.input();
    const { completions } = clientOf(house, { "triad-chat": "failed" }).chat;
    const texts: string[] = [];
    for (const _ of [1, 2]) {
      const stream = completions
        .stream({ model: "triad/bungler", messages: [user(file)] })
        .on("content", (text) => texts.push(text));
      await expect(stream.done()).rejects.toThrow("no receipt");
    }
    expect([texts, payments(file)]).toEqual([[expect.stringContaining("may do it again")], 2]);
  });

  it("gets emitted text only once, although the step emits it again after the answer", async () => {
    const file = house.input();
    const messages = [user(file), agent("Looking it up. \n\nWhere to?"), user("Rome")];
    await complete("shipper", messages.slice(0, 1));
    const stream = clientOf(house).chat.completions.stream({ model: "triad/shipper", messages });
    expect(await stream.on("content", () => writeFileSync(file, "")).finalContent()).toBe(
      "Packing.\n\nOff to Rome.",
    );
  });

  it("gets emitted text only once with `previous_response_id`", async () => {
    const [file, model, { responses }] = [house.input(), "triad/shipper", clientOf(house)];
    // A step that waits at once may be gone before its text is asked for. Then the text comes only
    // after the answer.
    const { id, output_text: first } = await responses.create({ model, input: file });
    const stream = responses.stream({ model, input: "Rome", previous_response_id: id });
    stream.on(
      "response.output_text.delta",
      ({ snapshot }) => snapshot.includes("Packing.") && writeFileSync(file, ""),
    );
    const { output_text: next } = await stream.finalResponse();
    expect(first.replace("Where to?", "") + next).toMatch(
      /^(Looking it up\. )?Packing\.\s*Off to Rome\.$/,
    );
  });
}

export function typingSuite(house: House): void {
  it("answers questions, is asked again after a wrong answer, and can still click", async () => {
    const [page, input] = [new Page(house, "typing", "foreman"), house.input()];
    await page.type(input);
    expect(await page.type("green")).toContain("must be one of");
    await page.addToolOutput({
      tool: "ask",
      toolCallId: page.tool()?.toolCallId ?? "",
      output: "red",
    });
    await vi.waitFor(
      () =>
        expect([page.status, page.tool()?.input]).toMatchObject([
          "ready",
          { question: "How many coats?" },
        ]),
      20_000,
    );
    expect(await page.type('{"coats":2}')).toBe("red 2");
    expect(new Set(page.messages.map(({ id }) => id)).size).toBe(6);
    const reloaded = new Page(house, "typing", "foreman");
    await reloaded.resumeStream();
    expect([reloaded.lastMessage?.id, reloaded.text]).toEqual([page.lastMessage?.id, "red 2"]);
  });

  it("resumes the message that asks again after a wrong answer", async () => {
    const page = new Page(house, "typo", "foreman");
    await page.type(house.input());
    await page.type("green");
    const reloaded = new Page(house, "typo", "foreman");
    await reloaded.resumeStream();
    expect(reloaded.text).toContain("must be one of");
    expect(reloaded.lastMessage).toEqual(page.lastMessage);
  });

  it("approves a tool by typing, and shows its result", async () => {
    const page = new Page(house, "typed yes", "cashier");
    await page.type("pay");
    expect(await page.type("yes")).toContain("R-650");
    expect(page.tool()).toMatchObject({ type: "tool-refund", output: "R-650" });
  });

  it.each([-1, 1])("keeps the button of message %i alive after other words", async (message) => {
    const [page, input] = [new Page(house, `words ${message}`, "cashier"), house.input()];
    await page.type(input);
    await page.type("How long will it take?");
    await page.addToolApprovalResponse({
      id: page.tool(message)?.approval?.id ?? "",
      approved: true,
    });
    // The page sends by itself only what is in its last message.
    if (message === 1) await page.sendMessage();
    await vi.waitFor(() => expect(page.tool(message)).toMatchObject({ output: "R-650" }), 20_000);
    expect(await house.statuses(input)).not.toContain("waiting");
  });

  it("opens a task while an approval waits for somebody else", async () => {
    const [page, input] = [new Page(house, "staff", "cashier", house.keys.web), house.input()];
    await page.type("pay");
    await page.type(input);
    expect(await house.statuses(input)).toEqual(["waiting"]);
  });

  it("regenerates without a second approval, and without a second payment", async () => {
    const [page, input] = [new Page(house, "again", "cashier"), house.input()];
    await page.type(input);
    await page.regenerate();
    await page.addToolApprovalResponse({ id: page.tool()?.approval?.id ?? "", approved: true });
    await page.shows("R-650");
    await page.regenerate();
    expect([page.text, await house.statuses(input)]).toEqual([
      expect.stringMatching(/did not run again.*R-650/s),
      ["completed"],
    ]);
  });

  it("goes on after a file that is refused", async () => {
    const page = new Page(house, "file", "clerk");
    await page.sendMessage({
      text: "See",
      files: [{ type: "file", mediaType: "image/png", url: "http://127.0.0.1:1/dent.png" }],
    });
    expect(page.error?.message).toContain("fetches no addresses");
    expect(await page.type("Hi")).toBe("Hello.");
  });
}
