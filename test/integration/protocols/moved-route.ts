/** What the server of a chat decides: facts, the texts of errors, and chats from before Triad. */
import type { UIMessage } from "ai";
import { describe, expect, it, vi } from "vitest";
import type { House } from "./house.ts";
import { Site, StoredPage } from "./stored-page.ts";

/** A message, and an answer with a call. */
const makeExchange = (text: string, output = "LH400"): UIMessage[] => [
  { id: text, role: "user", parts: [{ type: "text", text }] },
  {
    id: `after ${text}`,
    role: "assistant",
    parts: [
      { type: "tool-find", toolCallId: "c", state: "output-available", input: {}, output },
      { type: "text", text: "Found." },
    ],
  },
];

export function testMovedRoute(house: House): void {
  describe("the server of a chat", () => {
    it.each([{}, { history: "stored" } as const])("sets facts, with %j", async (options) => {
      const read = async (request: Request) => ({
        chat: ((await request.json()) as { id: string }).id,
      });
      const site = new Site(house, "ida", { ...options, facts: read, runtimeContext: read });
      const page = new StoredPage(site, `facts-${options.history}`, "all");
      for (const text of ["seat", "yes"]) await page.type(text);
      expect(await house.owner.task(page.task)).toMatchObject({
        input: "seat",
        status: "completed",
        facts: { chat: page.id },
      });
    });

    it("alone can set facts and import calls", async () => {
      const site = new Site(house, "joe", { history: "stored", facts: () => undefined });
      const [message] = makeExchange("red");
      const body = { id: "made-up", message, facts: { a: 1 }, oldMessages: makeExchange("old") };
      await (await site.request("POST", "", body)).text();
      const page = new StoredPage(site, body.id);
      expect(await page.type("blue")).toBe("triage heard red, blue; calls: 0");
      expect((await house.owner.task(page.task)).facts).toEqual({});
    });

    it("imports a chat once, and its old messages can be opened and edited", async () => {
      const texts = Array.from({ length: 12 }, (_, n) => `old${n}`);
      const old = texts.flatMap((text) => makeExchange(text));
      const importChat = vi.fn(() => old);
      const site = new Site(house, "ida", { history: "stored", importChat });
      const page = new StoredPage(site, "imported", "all", [...old]);
      expect(await page.type("red")).toBe(`triage heard ${texts.join(", ")}, red; calls: 12`);
      expect((await site.open(page.id)).messages).toEqual(page.shown);
      const { history } = await house.get<{ history: object[] }>(
        `/v1/tasks/${page.task}/recording`,
      );
      expect(history).toHaveLength(36);
      await site.json("PATCH", `/${page.id}`, { title: "Zanzibar" });
      for (const q of ["zanzibar", "old11 found"]) {
        const { tasks } = await house.owner.tasks({ q, subagents: false });
        expect(tasks).toMatchObject([{ task: page.task }]);
      }
      expect(await page.type("pink", 2)).toBe("triage heard old0, pink; calls: 1");
      expect(importChat.mock.calls).toEqual([[expect.any(Request), { id: page.id, user: "ida" }]]);
    });

    it("tells the model of an old call whose message is edited, also in the form of `ai` 4", async () => {
      const toolInvocation = {
        toolName: "pay",
        toolCallId: "c",
        args: {},
        state: "result",
        result: "receipt",
      };
      const asked = { id: "ask", role: "user", parts: [{ type: "text", text: "old" }] };
      const old = [
        asked,
        { id: "paid", role: "assistant", parts: [{ type: "tool-invocation", toolInvocation }] },
      ];
      const site = new Site(house, "ida", { history: "stored", importChat: () => old });
      const message = { ...asked, parts: [{ type: "text", text: "red" }] };
      await (await site.request("POST", "", { id: "edited", messageId: "ask", message })).text();
      const page = new StoredPage(site, "edited");
      await page.type("blue");
      expect(JSON.stringify(await house.owner.step(page.task, 1))).toMatch(
        /not undone.*pay with \{\} gave.*receipt/,
      );
    });

    it("keeps large results, and the other messages", async () => {
      const old = ["a", "b", "c"].flatMap((text) => makeExchange(text, "ü".repeat(300_000)));
      const site = new Site(house, "ida", { history: "stored", importChat: () => old });
      const page = new StoredPage(site, "large");
      expect(await page.type("red")).toContain("red; calls: 1");
      const { messages } = await site.open("large");
      expect(messages).toHaveLength(8);
      expect(
        JSON.stringify(messages)
          .match(/ü+/g)
          ?.map(({ length }) => length),
      ).toEqual([300_000, 300_000, 300_000]);
      // The whole results exceed `contextTokens`, so the model reads a summary of the older ones.
      const { conversation } = await house.owner.task(page.task);
      const { events } = await house.owner.conversation(conversation);
      expect(events.map(({ text }) => text)).toEqual(
        expect.arrayContaining(["a", "b", "c", "red", expect.stringContaining("SUMMED UP")]),
      );
    });

    it("imports the end of a chat that is too long, and says so", async () => {
      const texts = [...Array.from({ length: 600 }, (_, n) => `m${n}`), "c", "d"];
      const old = texts.flatMap((text) => makeExchange(text, "ok"));
      const site = new Site(house, "ida", { history: "stored", importChat: () => old });
      const page = new StoredPage(site, "too-long");
      expect(await page.type("red")).toContain("c, d, red");
      const { messages } = await site.open(page.id);
      expect(messages[0]?.id).toBe("left-out");
    });

    it("decides what a page reads of errors, also later", async () => {
      const failed = {
        type: "tool-find",
        toolCallId: "c",
        state: "output-error",
        errorText: "fraud_score",
      };
      const onError = vi.fn((_error: Error) => "Sorry.");
      const importChat = () => [{ id: "old", role: "assistant", parts: [failed] }];
      const site = new Site(house, "ida", {
        history: "stored",
        agents: ["broken"],
        onError,
        importChat,
      });
      expect(await new StoredPage(site, "errors").type("red")).toBe("Sorry.");
      expect(onError.mock.calls[0]?.[0].message).toContain("fraud_score");
      for (const path of ["/errors", "/errors/stream", "/unknown"]) {
        const text = await (await site.request("GET", path)).text();
        expect([text.includes("Sorry."), text.includes("fraud_score")], path).toEqual([
          true,
          false,
        ]);
      }
    });
  });
}
