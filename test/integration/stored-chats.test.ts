/** Chats that Triad stores, through `chatHandler` and the AI SDK's own client. */
import { TriadClient } from "@triad/client";
import { describe, expect, it, vi } from "vitest";
import { testAllChats } from "./protocols/all-chats.ts";
import { House } from "./protocols/house.ts";
import { testMovedRoute } from "./protocols/moved-route.ts";
import { openedEqualsLive } from "./protocols/opened-chats.ts";
import { testRepeatedTries } from "./protocols/repeated-tries.ts";
import { BODIES, Site, StoredPage, WAIT_MS } from "./protocols/stored-page.ts";

const house = new House({ team: "stored-chats.ts" });
const SENDS = Object.keys(BODIES) as (keyof typeof BODIES)[];
const NOTE = {
  type: "file",
  mediaType: "text/plain",
  filename: "note.txt",
  url: `data:text/plain;base64,${btoa("a secret")}`,
} as const;

const conversationOf = async (page: StoredPage) =>
  house.owner.conversation((await house.owner.task(page.task)).conversation, { verify: true });

describe("a stored chat", () => {
  it.each(SENDS)("goes on when the page sends %s, also on another device", async (sends) => {
    const site = new Site(house, "ada");
    const page = new StoredPage(site, `short-${sends}`, sends);
    for (const text of ["red", "find Ada"]) await page.type(text);
    expect(await new StoredPage(site, page.id, "all").type("blue")).toBe(
      "triage heard red, find, blue; calls: 1",
    );
  });

  it("takes a message while its last task sleeps", async () => {
    const site = new Site(house, "sam", { history: "stored", agents: ["sleepy"] });
    const page = new StoredPage(site, "asleep");
    const sleeping = page.type("remind me");
    const listTasks = async () => (await house.owner.tasks({ user: "sam" })).tasks;
    await expect.poll(listTasks, { timeout: WAIT_MS }).toMatchObject([{ status: "waiting" }]);
    const [{ task = "" } = {}] = await listTasks();
    expect(await new StoredPage(site, page.id).type("hello")).toBe("heard hello");
    await house.owner.cancel(task);
    await sleeping;
  });

  it("branches off with the facts and the tool results of what came before", async () => {
    const site = new Site(house, "ada");
    const page = new StoredPage(site, "branches");
    for (const text of ["red", "find Ada", "green", "blue"]) await page.type(text);
    const first = page.shown;
    expect(await page.type("pink", 4)).toBe("triage heard red, find, pink; calls: 1");
    expect(await conversationOf(page)).toMatchObject({
      verified: true,
      chat: { id: page.id },
      facts: { flight: "LH400" },
    });
    await page.regenerate();
    expect(page.text).toBe("triage heard red, find, pink; calls: 1");
    expect(await page.type("grey", 2)).toBe("triage heard red, grey; calls: 0");
    expect((await conversationOf(page)).facts).toEqual({});
    const { versions } = await site.open(page.id);
    expect(versions).toMatchObject([{ message: page.messages[2]?.id, shown: 1 }]);
    await site.json("PATCH", `/${page.id}`, { head: versions[0]?.heads[0] });
    expect(await site.open(page.id)).toMatchObject({
      messages: first,
      versions: [{ shown: 0 }, { shown: 0, heads: { length: 3 } }],
    });
    expect(await new StoredPage(site, page.id).type("white")).toBe(
      "triage heard red, find, green, blue, white; calls: 1",
    );
  });

  it("branches off with the workspace as it was, and leaves that of the other branch alone", async () => {
    const site = new Site(house, "ada", { history: "stored", agents: ["notes"] });
    const page = new StoredPage(site, "workspace");
    await page.sendMessage({
      text: "red",
      files: [{ ...NOTE, url: `data:text/plain;base64,${btoa("colours")}` }],
    });
    for (const text of ["green", "blue"]) await page.type(text);
    expect(await page.type("pink", 2)).toBe("colours, red, pink");
    await page.regenerate();
    expect(page.text).toBe("colours, red, pink");
    await site.json("PATCH", `/${page.id}`, {
      head: (await site.open(page.id)).versions[0]?.heads[0],
    });
    expect(await new StoredPage(site, page.id).type("white")).toBe(
      "colours, red, green, blue, white",
    );
  });

  it("keeps the agent that had the conversation at that message", async () => {
    const page = new StoredPage(new Site(house, "ada"), "keeper");
    for (const text of ["red", "seat", "yes", "green"]) await page.type(text);
    expect(await page.type("blue", 6)).toMatch(/^seats heard red, seat, blue/);
    expect(await page.type("no", 4)).toContain("can't be taken back");
    expect(await page.type("pink", 2)).toBe("triage heard red, pink; calls: 0");
  });

  it("runs no tool again for a regenerate, and no task for a repeated request", async () => {
    const site = new Site(house, "ada");
    const page = new StoredPage(site, "again");
    await page.type("find Ada");
    const { task } = page;
    await page.regenerate();
    expect([page.task, page.text]).toEqual([task, expect.stringContaining("did not run again")]);
    const message = { id: "m2", role: "user", parts: [{ type: "text", text: "red" }] };
    await Promise.all(
      [1, 2, 3].map(async () => (await site.request("POST", "", { id: page.id, message })).text()),
    );
    expect((await site.open(page.id)).messages).toHaveLength(4);
  });

  it("takes all messages that come at the same moment", async () => {
    const site = new Site(house, "ada");
    await Promise.all(
      ["red", "green", "blue", "pink"].map((text) => new StoredPage(site, "race").type(text)),
    );
    expect(await site.open("race")).toMatchObject({ messages: { length: 8 }, versions: [] });
  });

  it("takes a page's history once, or the conversation that it has of it", async () => {
    const site = new Site(house, "ada");
    const said = (id: string, role: "user" | "assistant") => ({
      id,
      role,
      parts: [{ type: "text" as const, text: id }],
    });
    const brought = new StoredPage(site, "brought", "all", [
      said("red", "user"),
      said("fine", "assistant"),
    ]);
    expect(await brought.type("green")).toBe("triage heard red, green; calls: 0");
    expect((await site.open(brought.id)).messages).toEqual(brought.shown);
    expect(await brought.type("blue", 2)).toBe("triage heard red, blue; calls: 0");
    expect(
      await new StoredPage(site, brought.id, "all", [
        said("lie", "user"),
        said("ok", "assistant"),
      ]).type("pink"),
    ).not.toContain("lie");
    await new StoredPage(new Site(house, "ada", {}), "released", "all").type("find Ada");
    expect(await new StoredPage(site, "released").type("red")).toBe(
      "triage heard find, red; calls: 1",
    );
    expect((await site.open("released")).messages.map(({ role }) => role)).toEqual([
      "user",
      "assistant",
      "user",
      "assistant",
    ]);
  });

  it("shows a running answer to another tab, and keeps what was stopped", async () => {
    const site = new Site(house, "eve");
    const page = new StoredPage(site, "tabs");
    await page.type("red");
    await vi.waitFor(
      async () => expect((await site.open(page.id)).titlePending).toBeUndefined(),
      WAIT_MS,
    );
    const followed = site.open(page.id, `?since=${(await site.open(page.id)).version}`);
    const telling = page.type("tell");
    const { running, messages } = await followed;
    expect([running, messages.length]).toEqual([true, 4]);
    const other = new StoredPage(site, page.id, "last", messages);
    const resumed = other.resumeStream();
    await Promise.all([page.shows("Once upon a time"), other.shows("Once upon a time")]);
    await site.request("POST", `/${page.id}/stop`);
    await Promise.all([telling, resumed]);
    expect([(await site.open(page.id)).messages, other.shown]).toEqual([page.shown, page.shown]);
  });
});

describe("a user's chats", () => {
  it("are listed, titled, renamed and archived, and opened in pages after a restart", async () => {
    const site = new Site(house, "carl");
    const pages = ["one", "two", "three"].map((id) => new StoredPage(site, id));
    for (const page of pages) await page.type(page.id === "two" ? "forbidden   words" : "red");
    for (const text of ["green", "blue"]) await pages[0]?.type(text);
    await vi.waitFor(
      async () =>
        expect((await site.list()).chats.filter(({ titlePending }) => titlePending)).toEqual([]),
      WAIT_MS,
    );
    await site.json("PATCH", "/three", { title: " Mine ", metadata: { pinned: true } });
    await house.restart();
    const { chats, next } = await site.list("?limit=2");
    expect(chats).toMatchObject([
      { id: "one", title: expect.stringMatching(/^title heard .*red/) },
      { id: "three", title: "Mine", metadata: { pinned: true } },
    ]);
    expect(await site.list(`?after=${next}`)).toEqual({
      chats: [expect.objectContaining({ id: "two", title: "forbidden words" })],
    });
    const client = await TriadClient.connect({ url: house.url, token: house.keys.web });
    await client.chats.change("three", { archived: true }, { user: "carl" });
    expect((await client.chats.list({ user: "carl" })).chats.map(({ id }) => id)).toEqual([
      "one",
      "two",
    ]);
    expect((await site.list("?archived=true")).chats).toMatchObject([
      { id: "three", title: "Mine", archived: true },
    ]);
    const newest = await client.chats.get("one", { user: "carl", limit: 2 });
    const oldest = await site.open("one", `?before=${newest.next}`);
    expect([[...oldest.messages, ...newest.messages], oldest.next]).toEqual([
      pages[0]?.shown,
      undefined,
    ]);
    await client.chats.remove("two", { user: "carl" });
    await expect(client.chats.get("two", { user: "carl" })).rejects.toMatchObject({
      code: "TRIAD_CHAT_NOT_FOUND",
    });
    await expect(client.chats.list()).rejects.toMatchObject({ code: "TRIAD_BAD_REQUEST" });
    for (const body of [
      { title: " " },
      { title: "x".repeat(201) },
      { head: "nothing" },
      { name: "x" },
      { metadata: [] },
    ])
      expect((await site.request("PATCH", "/one", body)).status).toBe(400);
  });

  it("are nobody else's, and go with all branches and files", async () => {
    const [dora, bob] = [new Site(house, "dora"), new Site(house, "bob")];
    const page = new StoredPage(dora, "private");
    await page.sendMessage({ text: "red", files: [NOTE] });
    await page.type("green");
    const tasks = [page.task];
    await page.type("seat", 2);
    tasks.push(page.task);
    const [file] = (await dora.open(page.id)).messages[0]?.parts ?? [];
    expect(file).toEqual({
      ...NOTE,
      url: expect.stringMatching(/^\/api\/chat\/private\/files\/[0-9a-f]{64}$/),
    });
    const path = (file as typeof NOTE).url.slice("/api/chat".length);
    expect(await (await dora.request("GET", path)).text()).toBe("a secret");
    const stranger = new Site(house, "dora", { history: "stored", token: house.keys.stranger });
    for (const other of [bob, stranger]) {
      const tries = [
        other.request("GET", "/private"),
        other.request("PATCH", "/private", {}),
        other.request("DELETE", "/private"),
      ];
      expect(
        (await Promise.all([...tries, other.request("GET", path)])).map(({ status }) => status),
      ).toEqual([404, 404, 404, 404]);
      expect([
        (await other.list()).chats,
        (await other.request("GET", "/private/stream")).status,
      ]).toEqual([[], 204]);
    }
    const own = new StoredPage(bob, "private", "parent", page.messages.slice(-1));
    await own.type("blue");
    expect(await own.type("pink")).toBe("triage heard blue, pink; calls: 0");
    expect((await bob.request("GET", path)).status).toBe(404);
    await dora.json("DELETE", "/private");
    expect((await dora.list()).chats).toEqual([]);
    for (const task of tasks)
      await expect(house.owner.task(task)).rejects.toMatchObject({ code: "TRIAD_TASK_NOT_FOUND" });
    expect(
      (await house.fetchWith(house.keys.full)(`${house.url}/v1/files/${path.slice(-64)}`)).status,
    ).toBe(404);
    expect(await new StoredPage(dora, "private").type("grey")).toBe("triage heard grey; calls: 0");
  });
});

it.each(SENDS)("an opened chat equals what a page saw live that sends %s", (sends) =>
  openedEqualsLive(new Site(house, "random"), sends, [
    "red",
    "find Ada",
    "seat",
    "seat",
    "ask",
    "yes",
    "no",
    "forbidden",
  ]),
);

testMovedRoute(house);
testRepeatedTries(house);

testAllChats(house);
