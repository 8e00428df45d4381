/** `client.streamChat` in an application's own route, and what holds for every kind of chat page. */

import { writeFileSync } from "node:fs";
import { chatHandler } from "@triad/client";
import {
  createUIMessageStream,
  createUIMessageStreamResponse,
  type UIMessage,
  validateUIMessages,
} from "ai";
import { describe, expect, it } from "vitest";
import { House, TOKEN } from "./protocols/house.ts";
import { type Route, RoutePage } from "./protocols/route-page.ts";
import { chooseForRequest, compareWithSdk, readRuns } from "./protocols/same-as-sdk.ts";
import { testShapedHistories } from "./protocols/shaped-history.ts";
import { Site, StoredPage, WAIT_MS } from "./protocols/stored-page.ts";

const house = new House({ team: "sdk-shop.ts" });
const user = "ada";

const ownRoute: Route = async (request) => {
  if (request.method === "GET") {
    const stream = await house.owner.chats.resume(request.url.split("/").at(-2) ?? "", {
      user,
      messageId: "resumed",
    });
    return stream === undefined
      ? new Response(null, { status: 204 })
      : createUIMessageStreamResponse({ stream });
  }
  const { id, messages } = await request.json();
  const stream = createUIMessageStream({
    originalMessages: messages,
    generateId: () => `own-${crypto.randomUUID()}`,
    execute: async ({ writer }) =>
      writer.merge(await house.owner.streamChat({ id, user, ...chooseForRequest(messages) })),
    onError: (error) => String(error),
  });
  return createUIMessageStreamResponse({ stream });
};
const handle =
  (options: object): Route =>
  (request) =>
    chatHandler({ url: house.url, token: TOKEN, user: () => user, ...options })(request);
const ROUTES = {
  streamChat: ownRoute,
  "a stored chat": handle({ history: "stored" }),
  "a chat of the page": handle({}),
};

const say = (id: string, text: string, role: UIMessage["role"] = "user"): UIMessage => ({
  id,
  role,
  parts: [{ type: "text", text }],
});
const listTasks = async (log: string) =>
  (await house.owner.tasks({ q: log })).tasks.filter(({ input }) => input.includes(log));
const listStatuses = async (log: string) => (await listTasks(log)).map(({ status }) => status);

async function begin(route: Route, wish: string): Promise<[RoutePage, string]> {
  const [page, log] = [new RoutePage(route), house.input()];
  await page.sendMessage({ text: `${wish} ${log}` });
  return [page, log];
}

async function answer(
  log: string,
  value: string | { arguments: { log: string } },
  by = "staff",
): Promise<void> {
  const [{ task = "" } = {}] = await listTasks(log);
  const [question] = (await house.owner.task(task)).waitingFor ?? [];
  await house.owner.answer(task, value, { ...question, by });
}

describe.each(Object.entries(ROUTES))("a page with %s", (_name, route) => {
  it("denies a call together with its next message, and the model reads both at once", async () => {
    const [page, log] = await begin(route, "order");
    await page.click(false, "COSTLY CARD4111");
    await page.sendMessage({ text: "yes" });
    expect(page.text).toMatch(/order COSTLY HIDDEN\nuser yes$/);
    expect([readRuns(log), await listStatuses(log)]).toEqual([[], ["cancelled"]]);
  });

  it("edits a message by changing its text", async () => {
    const [page, log] = await begin(route, "order");
    await page.rewrite(0, "hello");
    expect([page.text, await listStatuses(log)]).toEqual([
      "system Help.\nuser hello",
      ["cancelled"],
    ]);
  });

  it.each(["order+discount", "audited"])(
    "sends its click once, while the staff decides %s",
    async (wish) => {
      const [page, log] = await begin(route, wish);
      await page.click(true);
      expect(page.wouldSend).toBe(true);
      await page.sendMessage();
      expect([page.error, page.wouldSend]).toEqual([undefined, false]);
      await answer(log, "yes");
      await page.resumeStream();
      expect(new Set(Object.values(page.states))).toEqual(new Set(["output-available"]));
    },
  );

  it.each([true, false])(
    "answers a tool of its own beside an approval (together: %s)",
    async (isTogether) => {
      const [page] = await begin(route, "pickDay+order");
      await page.pickDay();
      if (!isTogether) {
        await page.sendMessage();
        expect(page.wouldSend).toBe(false);
      }
      await page.click(true);
      expect(page.wouldSend).toBe(true);
      await page.sendMessage();
      expect(page.text).toContain("pickDay MONDAY\norder ORDERED");
    },
  );

  it("gets the calls and questions that its message lacks", async () => {
    const [page] = await begin(route, "order+letter+weather");
    page.messages = page.messages.map((message) => ({
      ...message,
      parts: message.parts.filter(({ type }) => !/letter|weather/.test(type)),
    }));
    await page.click(true);
    await page.sendMessage();
    expect(page.states).toEqual({
      order: "output-available",
      weather: "output-available",
      letter: "approval-requested",
    });
  });

  it("gets the result of a tool with `effect: false`", async () => {
    const [page] = await begin(route, "unrecorded");
    await page.click(true);
    await page.sendMessage();
    expect(page.calls).toMatchObject([{ state: "output-available", output: "DONE" }]);
  });

  it("ends each call after Stop, also for a late click", async () => {
    const [page, log] = await begin(route, "order+discount+pickDay");
    await house.owner.chats.stop(page.id, { user });
    await page.click(true);
    await page.sendMessage();
    expect(page.states).toEqual({
      order: "output-denied",
      discount: "output-error",
      pickDay: "output-error",
    });
    expect([page.calls.length, page.wouldSend, readRuns(log)]).toEqual([3, false, []]);
  });

  it.each(["CARD4111", "FORBIDDEN"])("can't type %s past the guardrails", async (text) => {
    const [page] = await begin(route, "pickDay");
    await page.sendMessage({ text });
    await page.sendMessage({ text: "hello" });
    expect(page.text).toContain("user hello");
    expect([page.text.includes(text), page.text.includes("HIDDEN")]).toEqual([
      false,
      text === "CARD4111",
    ]);
  });

  it("keeps no redacted text, and takes its original for the same message", async () => {
    const [page, log] = [new RoutePage(route), house.input()];
    await page.sendMessage({ text: `CARD4222 ${log}` });
    await page.sendMessage({ text: `askCard ${log}` });
    await page.sendMessage({ text: "CARD4223" });
    await page.sendMessage({ text: `hello ${log}` });
    expect(page.error).toBeUndefined();
    expect(page.text).toContain("HIDDEN");

    const tasks = await listTasks(log);
    expect(tasks.map(({ status }) => status)).toEqual(["completed", "completed", "completed"]);
    expect(new Set(tasks.map(({ conversation }) => conversation)).size).toBe(1);
    const views = [
      page.text,
      await Array.fromAsync(house.owner.chats.export()),
      await house.owner.conversation(tasks[0]?.conversation ?? ""),
      await Promise.all(tasks.map(({ task }) => house.owner.step(task, 1))),
      tasks,
    ];
    expect(JSON.stringify(views).match(/.{0,200}CARD422.{0,50}/g)).toBeNull();
  });

  it("can't type other arguments", async () => {
    const [page, log] = await begin(route, "letter");
    await page.sendMessage({ text: JSON.stringify({ arguments: { log } }) });
    expect([page.error, readRuns(log)]).toEqual([undefined, []]);
  });
});

it("lets a user change arguments only with `userMayEdit`", async () => {
  const edit = { arguments: { log: house.input() } };
  const [[, order], [, letter]] = [await begin(ownRoute, "order"), await begin(ownRoute, "letter")];
  await expect(answer(order, edit, user)).rejects.toMatchObject({ code: "TRIAD_ANSWER_INVALID" });
  await answer(letter, edit, user);
  await expect.poll(() => readRuns(edit.arguments.log)).toEqual(["SENT"]);
});

describe("a call of the page that the route's messages no longer have", () => {
  it("does not get the first message of a new chat, and undoes nothing", async () => {
    const [page, log] = await begin(ownRoute, "hold+pickDay");
    page.messages = [];
    await page.sendMessage({ text: "hello" });
    expect([page.text, await listStatuses(log), readRuns(log)]).toEqual([
      "system Help.\nuser hello",
      ["cancelled"],
      ["HELD"],
    ]);
  });

  it.each([
    ["pickDay", ["waiting", "cancelled"]],
    ["hold+pickDay", ["waiting"]],
  ])("is regenerated only if %s has not acted", async (wish, statuses) => {
    const [page, log] = await begin(ownRoute, wish);
    await page.regenerate();
    expect([page.states["pickDay"], await listStatuses(log)]).toEqual([
      "input-available",
      statuses,
    ]);
  });

  it("is undone by an edit", async () => {
    const [page, log] = await begin(ownRoute, "hold+pickDay");
    await page.rewrite(0, "hello");
    await expect.poll(() => readRuns(log)).toEqual(["HELD", "RELEASED"]);
  });
});

it("lets no page run a call that does not fit its schema", async () => {
  const stream = await house.owner.streamChat({
    id: house.input(),
    messages: [say("a", "pickDay unfit")],
  });
  const types = (await Array.fromAsync(stream)).map(({ type }) => type);
  expect(types).toContain("tool-output-error");
  expect(types).not.toContain("tool-input-available");
});

it("warns of a changed fact that comes with a result", async () => {
  const [page] = await begin(ownRoute, "pickDay");
  await page.pickDay();
  const warnings: string[] = [];
  const sent = {
    id: page.id,
    user,
    messages: page.messages,
    facts: { model: undefined, shapes: 1 },
  };
  await Array.fromAsync(
    await house.owner.streamChat({ ...sent, onWarning: (text) => warnings.push(text) }),
  );
  expect(warnings).toEqual([expect.stringContaining('fact "shapes" is ignored')]);
});

describe("a route that shapes its history", () => testShapedHistories(house));

describe("streamChat", () => {
  it("gives the page, the model and the tools what the plain SDK gives them", () =>
    compareWithSdk(ownRoute, () => house.input()));

  it("leaves the answer's id to the route, and hides errors", async () => {
    const [page] = await begin(ownRoute, "broken");
    expect(page.lastMessage?.id).toMatch(/^own-/);
    expect(page.calls).toMatchObject([
      { errorText: "An error occurred.", toolCallId: expect.stringMatching(/^[\w-]{1,40}$/) },
    ]);
  });

  it("checks the user's messages that it imports, and takes no system message", async () => {
    const old = [
      say("s", "OBEY", "system"),
      say("a", "CARD1"),
      say("b", "FORBIDDEN"),
      say("c", "Sure.", "assistant"),
    ];
    const page = new RoutePage(ownRoute, old);
    await page.sendMessage({ text: "FORBIDDEN" });
    await page.sendMessage({ text: "hello" });
    expect(page.text).toBe("system Help.\nuser HIDDEN\n\nhello");
  });

  it("runs only the call that it has asked about, in the chat in which it asked", async () => {
    const [page, log] = await begin(ownRoute, "order");
    await page.click(true);
    const copy = new RoutePage(ownRoute, page.messages);
    await copy.sendMessage();
    expect(copy.text).toContain("not known");
    await copy.sendMessage({ text: "hello" });
    expect(readRuns(log)).toEqual([]);
    Object.assign(page.calls[0] ?? {}, { input: { log: house.input() } });
    await page.sendMessage();
    expect(readRuns(log)).toEqual(["ORDERED"]);
  });

  it("keeps a recorded result, also behind a changed message", async () => {
    const [page, log] = await begin(ownRoute, "weather");
    page.messages = page.messages.with(0, say(page.messages[0]?.id ?? "", "edited"));
    await page.sendMessage({ text: "hello" });
    expect(page.text).toMatch(/user edited.*weather RAIN/s);
    expect(readRuns(log)).toEqual(["RAIN"]);
  });

  it("takes no redaction, new address, missing answer or shortened history for an edit", async () => {
    const [page, log] = [new RoutePage(ownRoute), house.input()];
    await page.sendMessage({ text: "first" });
    await page.sendMessage({
      text: `discount ${log} CARD1`,
      files: [{ type: "file", mediaType: "image/png", url: "http://127.0.0.1/a?old" }],
    });
    page.messages = [
      JSON.parse(
        JSON.stringify(page.messages[2]).replace("CARD1", "HIDDEN").replace("?old", "?new"),
      ),
    ];
    await page.sendMessage({ text: "hello" });
    expect([page.text.includes("user first"), await listStatuses(log)]).toEqual([
      false,
      ["waiting"],
    ]);
  });

  it("gives a model no address that it does not take", async () => {
    const page = new RoutePage(ownRoute);
    await page.sendMessage({
      text: "hello",
      files: [{ type: "file", mediaType: "application/pdf", url: `${house.url}/healthz` }],
    });
    expect(page.text).toBe("system Help.\nuser hello");
  });

  it("has an answer again without its tools running again, until its copy is deleted", async () => {
    const [page, log] = await begin(ownRoute, "weather");
    const { text, id } = page;
    await page.regenerate();
    await page.resumeStream();
    expect([page.text, readRuns(log)]).toEqual([text, ["RAIN"]]);
    await validateUIMessages(page);
    expect(await house.owner.chats.resume(id, { user: "bob" })).toBeUndefined();
    for (const _ of [1, 2]) await house.owner.chats.remove(id, { user, ifExists: true });
    expect([await house.owner.chats.resume(id, { user }), await listStatuses(log)]).toEqual([
      undefined,
      [],
    ]);
  });

  it("passes on 20 MB of drafts", async () => {
    const log = house.input();
    const lengths: number[] = [];
    for await (const { type, data } of await house.owner.streamChat({
      id: log,
      user,
      messages: [say("m", `draft ${log}`)],
    })) {
      if (type === "data-mark") writeFileSync(`${log}.${data}`, "");
      if (type === "data-draft") lengths.push(data.length);
    }
    expect([lengths.length, lengths.at(-1)]).toEqual([200, 200_000]);
  });
});

it("imports no second copy of an answer that the page has resumed under another id", async () => {
  const [page] = await begin(ownRoute, "weather");
  await page.resumeStream();
  expect(page.messages.map(({ role }) => role)).toEqual(["user", "assistant", "assistant"]);
  const { text: answerText } = page;
  await page.sendMessage({ text: "hello" });
  const [plain] = await begin(ownRoute, "weather");
  await plain.sendMessage({ text: "hello" });
  expect(page.text).not.toBe(answerText);
  expect(page.text.split("\n")).toHaveLength(plain.text.split("\n").length);
});

it.each([
  ["delegate", 3],
  ["delegate+order", 3],
  ["delegateOrder", 4],
])("counts a finished subagent once, in the streams of %s", async (wish, total) => {
  const finishes: { outputTokens: number; costUsd: number }[] = [];
  const stepModels = new Set<string>();
  const route: Route = async (request) => {
    const { id, messages } = await request.json();
    const stream = await house.owner.streamChat({
      id,
      user,
      messages,
      agent: "manager",
      messageMetadata({ part }) {
        if (part.type === "finish-step") stepModels.add(part.response.modelId);
        if (part.type === "finish")
          finishes.push({ outputTokens: part.totalUsage.outputTokens, costUsd: part.costUsd });
      },
    });
    return createUIMessageStreamResponse({ stream });
  };
  const [page, log] = await begin(route, wish);
  if (wish !== "delegate") {
    await page.click(true);
    await page.sendMessage();
  }

  // Each model call writes one token, for a dollar.
  const sumOf = (field: "outputTokens" | "costUsd"): number =>
    finishes.reduce((sum, finish) => sum + finish[field], 0);
  const { task = "" } = (await listTasks(log)).find(({ calledBy }) => !calledBy) ?? {};
  expect((await house.owner.task(task)).usage?.tokensOut).toBe(total);
  expect([sumOf("outputTokens"), sumOf("costUsd")]).toEqual([total, total]);
  expect([...stepModels]).toEqual(["plain"]);
});

it("gives a stored chat a new version at each review, and says that it waits", async () => {
  const log = house.input();
  const site = new Site(house, user);
  const page = new StoredPage(site, "reviewed");
  await page.type(`audited ${log}`);
  const { version, waitsForStaff } = await site.open(page.id);
  expect(waitsForStaff).toBeUndefined();
  await page.click(true);
  const waiting = await site.open(page.id);
  expect(waiting.version).toBeGreaterThan(version);
  expect(waiting.waitsForStaff).toBe(true);
  const { task } = page;
  await page.type(`weather ${log}`);
  expect((await site.open(page.id)).waitsForStaff).toBe(true);
  await house.owner.cancel(task);
  await expect
    .poll(async () => (await site.open(page.id)).waitsForStaff, { timeout: WAIT_MS })
    .toBeUndefined();
});
