/** Background tasks and their reports in each kind of chat, in exports and in deletions. */

import { writeFileSync } from "node:fs";
import { chatHandler } from "@triad/client";
import { runCli } from "@triad/testkit";
import { createUIMessageStreamResponse, type UIMessage } from "ai";
import OpenAI from "openai";
import { describe, expect, it } from "vitest";
import { House, TOKEN } from "./protocols/house.ts";
import { type Route, RoutePage } from "./protocols/route-page.ts";
import { Site, StoredPage, WAIT_MS } from "./protocols/stored-page.ts";

const house = new House({ team: "background.ts" });
const WAIT = { timeout: WAIT_MS };

const listTasks = async (user: string) => (await house.owner.tasks({ user })).tasks;
const listReports = async (user: string) => (await listTasks(user)).filter((one) => one.reportOf);

async function release(user: string, topic: string): Promise<void> {
  const [{ task = "" } = {}] = await listTasks(user);
  await house.owner.signal(topic, {}, task.endsWith("@acme") ? { space: "acme" } : {});
}

/** Lets the task for this topic complete, and waits until the user's report has this status. */
async function finish(user: string, topic: string, status = "completed"): Promise<void> {
  await release(user, topic);
  await expect.poll(() => listReports(user), WAIT).toMatchObject([{ status }]);
}

const showMessages = (messages: readonly UIMessage[]): readonly string[] =>
  messages.map(
    ({ role, parts }) =>
      `${role}: ${parts.flatMap((part) => (part.type === "text" ? part.text : []))}`,
  );

describe("a stored chat", () => {
  async function begin(user: string) {
    const site = new Site(house, user);
    const page = new StoredPage(site, "chat", "parent");
    await page.type("hello");
    await page.type(`research ${user}`);
    return { site, page, show: async () => showMessages((await site.open("chat")).messages) };
  }

  it("shows the answer to a report without its note, and goes on after it", async () => {
    const { site, page, show } = await begin("ada");
    await finish("ada", "ada");
    expect((await show()).slice(2)).toEqual([
      "user: research ada",
      "assistant: heard hello,research; read ",
      "assistant: heard hello,research; read found ada",
    ]);
    const reopened = new StoredPage(site, "chat", "last", [...(await site.open("chat")).messages]);
    await reopened.regenerate();
    expect(reopened.error).toBeDefined();

    // This browser has not seen the report.
    expect(await page.type("thanks")).toBe("heard hello,research,thanks; read found ada");
    expect(await site.open("chat")).toMatchObject({ messages: { length: 7 }, versions: [] });
    const roles: string[] = [];
    for await (const line of house.owner.chats.export())
      if (line.type === "message" && line.text.includes("background task")) roles.push(line.role);
    expect(roles).toEqual(["note"]);
  });

  it("keeps showing the new branch if the report belongs to an edited message", async () => {
    const { page, show } = await begin("bob");
    await page.type("never mind", 2);
    const before = await show();
    await finish("bob", "bob");
    expect(await show()).toEqual(before);
  });

  it("gets the report in the new branch if only a later message was edited", async () => {
    const { page, show } = await begin("cem");
    await page.type("red");
    await page.type("blue", 4);
    await finish("cem", "cem");
    expect((await show()).at(-1)).toBe("assistant: heard hello,research,blue; read found cem");
  });

  it("stops its running answer, and not the report behind it", async () => {
    const { site, page } = await begin("dan");
    const holding = page.type(`hold ${house.input()}`);
    await expect.poll(() => listTasks("dan"), WAIT).toHaveLength(4);
    await finish("dan", "dan", "queued");
    await site.request("POST", "/chat/stop");
    await holding;
    await expect.poll(() => listReports("dan"), WAIT).toMatchObject([{ status: "completed" }]);
  });

  it("is not removed as old while its task is open, but is deleted with it on request", async () => {
    const { site } = await begin("eve");
    const usedBefore = new Date(Date.now() + 60_000);
    expect(await house.owner.chats.countOld({ usedBefore })).toMatchObject({ open: 1 });
    await site.json("DELETE", "/chat");
    await expect.poll(() => listTasks("eve"), WAIT).toEqual([]);
  });
});

const streamRoute =
  (user: string): Route =>
  async (request) => {
    const { id, messages } = await request.json();
    const stream = await house.owner.streamChat({ id, user, messages });
    return createUIMessageStreamResponse({ stream });
  };
const browserRoute =
  (user: string): Route =>
  (request) =>
    chatHandler({ url: house.url, token: TOKEN, user: () => user })(request);

describe.each([
  ["streamChat", "route", streamRoute],
  ["a history that the browser keeps", "browser", browserRoute],
])("a chat with %s", (_name, kind, createRoute) => {
  it.each(["short", "long"])("keeps a %s result that its browser has not seen", async (length) => {
    const user = `${length}${kind}`;
    const page = new RoutePage(createRoute(user));
    await page.sendMessage({ text: `research ${user}` });
    await finish(user, user);
    await page.sendMessage({ text: "thanks" });
    expect(page.text).toBe(`heard research,thanks; read found ${user}`);
  });

  it("keeps a result that waits in front of a new message", async () => {
    const [user, file] = [`queued${kind}`, house.input()];
    const page = new RoutePage(createRoute(user));
    await page.sendMessage({ text: `research ${user}` });
    const holding = page.sendMessage({ text: `hold ${file}` });
    await expect.poll(() => listTasks(user), WAIT).toHaveLength(3);
    await finish(user, user, "queued");
    writeFileSync(file, "");
    await holding;
    await page.sendMessage({ text: "thanks" });
    expect(page.text).toBe(`heard research,hold,thanks; read found ${user}`);
  });
});

/** Lets the task for this topic go on, and waits until it, or its report, asks something. */
async function awaitQuestion(user: string): Promise<void> {
  await release(user, user);
  const isAsking = async () => (await listTasks(user)).some(({ waitingFor }) => waitingFor);
  await expect.poll(isAsking, WAIT).toBe(true);
}

const awaitFinding = (user: string, output: string): Promise<void> =>
  expect
    .poll(async () => {
      const started = (await listTasks(user)).find(({ startedBy }) => startedBy);
      return (await house.owner.task(started?.task ?? "")).output;
    }, WAIT)
    .toBe(output);

const countConversations = async (user: string): Promise<number> =>
  new Set((await listTasks(user)).flatMap((one) => (one.startedBy ? [] : one.conversation))).size;

const storedRoute =
  (user: string): Route =>
  (request) =>
    chatHandler({ url: house.url, token: TOKEN, user: () => user, history: "stored" })(request);

describe.each([
  ["streamChat", "route", streamRoute],
  ["a history that the browser keeps", "browser", browserRoute],
  ["a stored history", "stored", storedRoute],
])("a question from the background, in a chat with %s,", (_name, kind, createRoute) => {
  async function begin(topic: string): Promise<{ user: string; page: RoutePage }> {
    const user = `${topic}${kind}`;
    const page = new RoutePage(createRoute(user));
    await page.sendMessage({ text: `research ${user}` });
    await awaitQuestion(user);
    return { user, page };
  }

  it("ends each answer until a click approves it, and takes no yes before it is shown", async () => {
    const { user, page } = await begin("buy");
    for (const text of ["yes", "hello"]) {
      await page.sendMessage({ text });
      expect(page.text).toMatch(`${text}; read`);
      expect(page.states).toEqual({ buy: "approval-requested" });
    }
    await page.click(true);
    await page.sendMessage();
    expect([page.states, page.wouldSend]).toEqual([{ buy: "output-available" }, false]);
    await awaitFinding(user, "found ticket");
    await page.sendMessage({ text: "thanks" });
    expect([page.text, page.states]).toEqual([
      "heard research,yes,hello,thanks; read found ticket",
      {},
    ]);
  });

  it("takes a typed answer once it is shown", async () => {
    const { user, page } = await begin("seat");
    await page.sendMessage({ text: "hello" });
    await page.sendMessage({ text: "aisle" });
    expect(page.text).toBe("Your answer was passed on.");
    await awaitFinding(user, "found aisle");
    await page.sendMessage({ text: "thanks" });
    expect(page.text).toBe("heard research,hello,thanks; read found aisle");
    expect(await countConversations(user)).toBe(1);
  });

  it("takes no yes before it is shown, if a report asks it", async () => {
    const { user, page } = await begin("renew");
    await page.sendMessage({ text: "yes" });
    expect(page.calls).toMatchObject([{ input: { question: "Renew?" } }]);
    expect(await listReports(user)).toMatchObject([{ status: "waiting" }]);
    await page.sendMessage({ text: "yes" });
    await expect.poll(() => listReports(user), WAIT).toMatchObject([{ status: "completed" }]);
  });

  it("is not shown unless it is meant for the user", async () => {
    const { page } = await begin("fraud");
    await page.sendMessage({ text: "hello" });
    expect(page.calls).toEqual([]);
  });
});

describe("a question from the background", () => {
  it("appears once in an opened chat, and stays there with its answer", async () => {
    const site = new Site(house, "buyopened");
    const listCalls = async () =>
      (await site.open("chat")).messages.flatMap(({ parts }, at) =>
        parts.flatMap((part) => (part.type === "tool-buy" ? `${at} ${part.state}` : [])),
      );
    await new StoredPage(site, "chat").type("research buyopened");
    await awaitQuestion("buyopened");
    expect(await listCalls()).toEqual(["1 approval-requested"]);

    // This request has no earlier messages, so nothing shows that its sender has seen the question.
    const page = new StoredPage(site, "chat", "last", [...(await site.open("chat")).messages]);
    await page.type("yes");
    expect(await listCalls()).toEqual(["3 approval-requested"]);
    await page.click(true);
    await expect
      .poll(() => listReports("buyopened"), WAIT)
      .toMatchObject([{ status: "completed" }]);
    expect(await listCalls()).toEqual(["3 output-available"]);
  });

  it("takes no typed answer if the page may have loaded a later question", async () => {
    const user = "seatfirst";
    const page = new StoredPage(new Site(house, user), "chat", "last");
    const listWaiting = async () => (await listTasks(user)).filter(({ waitingFor }) => waitingFor);
    await page.type(`research ${user}`);
    await awaitQuestion(user);
    await page.type("research seatsecond");
    await release(user, "seatsecond");
    await expect.poll(listWaiting, WAIT).toHaveLength(2);
    expect(await page.type("aisle")).toContain("heard research,research,aisle");
  });

  it.each(["chat/completions", "responses"])("is asked and answered in /v1/%s", async (api) => {
    const user = `buy${api.length}`;
    const openai = new OpenAI({ baseURL: `${house.url}/v1`, apiKey: TOKEN });
    const messages: { role: "user" | "assistant"; content: string }[] = [];
    let previous: string | null = null;
    async function say(input: string): Promise<string> {
      if (api === "responses") {
        const request = { model: "triad", user, input, previous_response_id: previous };
        const { id, output_text } = await openai.responses.create(request);
        previous = id;
        return output_text;
      }
      messages.push({ role: "user", content: input });
      const { choices } = await openai.chat.completions.create({ model: "triad", user, messages });
      const content = choices[0]?.message.content ?? "";
      messages.push({ role: "assistant", content });
      return content;
    }
    await say(`research ${user}`);
    await awaitQuestion(user);
    expect(await say("yes")).toMatch(/^heard research,yes;.*"buy".*Answer with: yes, no$/s);
    expect(await say("hello")).toMatch(/^heard research,yes,hello;.*"buy"/s);
    expect(await say("yes")).toBe("Your answer was passed on.");
    await awaitFinding(user, "found ticket");
    expect(await say("thanks")).toBe("heard research,yes,hello,thanks; read found ticket");
  });
});

it("the deletion of a user leaves nothing of their background tasks", async () => {
  const { owner } = house;
  await (await owner.submit({ user: "zoe", input: "research zoe" })).result();
  await finish("zoe", "zoe");
  const { stdout, code } = await runCli(["data", "delete", "--user", "zoe", "--url", house.url], {
    cwd: house.folder,
    timeoutMs: WAIT_MS,
    env: { ...process.env, TRIAD_API_TOKEN: TOKEN } as Record<string, string>,
  });
  expect(code, stdout).toBe(0);
  await expect.poll(() => listTasks("zoe"), WAIT).toEqual([]);
  expect(await Array.fromAsync(owner.users.conversations("zoe"))).toEqual([]);
});

it("shows in the terminal where a task comes from, and what it has started", async () => {
  const print = async (...args: readonly string[]): Promise<string> => {
    const { stdout, code } = await runCli(["tasks", ...args, "--url", house.url], {
      cwd: house.folder,
      timeoutMs: WAIT_MS,
      env: { ...process.env, TRIAD_API_TOKEN: TOKEN } as Record<string, string>,
    });
    expect(code, stdout).toBe(0);
    return stdout;
  };
  const request = await house.owner.submit({ user: "yan", input: "research yan" });
  await request.result();
  await finish("yan", "yan");
  const [{ task: report = "", reportOf: [started = ""] = [] } = {}] = await listReports("yan");

  expect(await print("show", request.id)).toMatch(new RegExp(`${started} +completed +yan`));
  expect(await print("show", started)).toContain(`in the background by step 1 of ${request.id}`);
  expect(await print("show", report)).toContain(`report of ${started}\nnote from Triad: The`);
  expect(await print("tree", request.id)).toContain(`started researcher [completed] ${started}`);
  expect(await print("list", "--user", "yan")).toContain("[report] The");
});
