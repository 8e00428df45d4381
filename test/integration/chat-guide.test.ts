/** The guide's own route and page: reloads at each moment of an answer, with `ai` 6 and 7. */
import {
  isToolUIPart,
  lastAssistantMessageIsCompleteWithApprovalResponses,
  lastAssistantMessageIsCompleteWithToolCalls,
  type UIMessage,
  validateUIMessages,
} from "ai";
import { beforeEach, describe, expect, it } from "vitest";
import { serveWorlds } from "./chat-agent/world.ts";
import { GuideApp, type Sdk } from "./chat-guide/guide-app.ts";
import type { MountedChat } from "./chat-guide/lib/hooks.ts";

serveWorlds();

const user = "ada";
const SDKS: readonly Sdk[] = [
  { ai: "ai-6", openai: "ai-6-openai" },
  { ai: "ai", openai: "@ai-sdk/openai" },
  { ai: "ai-7-newest", openai: "ai-7-newest-openai" },
];

const listCalls = (chat: MountedChat) => chat.lastMessage?.parts.filter(isToolUIPart) ?? [];
const ask = (id: string): UIMessage => ({ id, role: "user", parts: [{ type: "text", text: id }] });

/** What a reader sees of each message. */
const outline = (messages: readonly UIMessage[]): string[] =>
  messages.map(({ parts }) =>
    parts
      .flatMap((part) => {
        if (isToolUIPart(part)) {
          return `[${part.type} ${JSON.stringify(part.input)} ${part.output ?? part.errorText ?? part.state}]`;
        }
        return part.type === "text" ? part.text : [];
      })
      .join(" "),
  );

describe.each(SDKS)("with the package $ai", (sdk) => {
  const app = new GuideApp(sdk);
  let id = "";
  let drawings = 0;
  const loadSaved = (): UIMessage[] => app.database.loadChat(user, id);
  const listStatuses = async (): Promise<string[]> =>
    (await app.house.owner.tasks({ user })).tasks.map(({ status }) => status);

  beforeEach(async () => {
    await app.house.owner.chats.remove(id || "none", { user, ifExists: true });
    id = crypto.randomUUID();
    drawings = 0;
    for (const list of [app.world.bodies, app.world.runs, app.requests]) {
      list.length = 0;
    }
  });

  function open(messages = loadSaved(), draws: "result" | "error" | "later" = "result") {
    const chat: MountedChat = app.useResumedChat({
      id,
      messages,
      sendAutomaticallyWhen: (state) =>
        lastAssistantMessageIsCompleteWithToolCalls(state) ||
        lastAssistantMessageIsCompleteWithApprovalResponses(state),
      onToolCall({ toolCall: { toolName: tool, toolCallId } }) {
        if (tool === "draw" && draws !== "later") {
          drawings++;
          void (draws === "error"
            ? chat.addToolOutput({ tool, toolCallId, state: "output-error", errorText: "no ink" })
            : chat.addToolOutput({ tool, toolCallId, output: "drawn" }));
        }
      },
    });
    return chat;
  }

  /** Waits until the page is idle, and ends with the model's n-th answer. */
  async function finish(chat: MountedChat, n: number): Promise<void> {
    await expect
      .poll(() => [chat.error, chat.status, outline(chat.messages).at(-1)])
      .toEqual([undefined, "ready", expect.stringMatching(`Answer ${n} [^A]*here 🙂$`)]);
  }

  async function click(chat: MountedChat, approved: boolean): Promise<void> {
    const { approval } = listCalls(chat).at(-1) ?? {};
    const reason = approved ? {} : { reason: "Too much." };
    await chat.addToolApprovalResponse({ id: approval?.id ?? "", approved, ...reason });
  }

  it("sends nothing for a new or a finished chat", async () => {
    app.world.plan = ["draw"];
    const first = open();
    await first.sendMessage({ text: "Draw." });
    await finish(first, 2);

    const second = open();
    await second.resumed;
    expect(outline(second.messages)).toEqual(outline(first.messages));
    expect([drawings, app.requests]).toEqual([1, ["POST 200", "POST 200"]]);
    expect(app.database.listBills()).toEqual(
      Array(2).fill({ m: { tokensIn: 100, tokensOut: 10 } }),
    );
  });

  it("shows a running answer once, and then goes on live", async () => {
    const [held, first] = [app.world.hold("text 1"), open()];
    void first.sendMessage({ text: "Hello." });
    const model = await held;
    await expect.poll(() => outline(first.messages).at(-1)).toMatch(/is $/);

    const second = open();
    await expect.poll(() => outline(second.messages)).toEqual(outline(first.messages));
    model.end(
      'data: {"choices":[{"index":0,"delta":{"content":"here 🙂"},"finish_reason":"stop"}]}\n\n',
    );
    await Promise.all([finish(first, 1), finish(second, 1)]);
    expect(second.messages).toEqual(first.messages);
  });

  it("shows no answer below a question that Triad never got", async () => {
    const first = open();
    await first.sendMessage({ text: "Hello." });
    const saved = [...loadSaved(), ask("lost")];
    const second = open(saved);
    await second.resumed;
    expect([second.status, second.messages]).toEqual(["ready", saved]);
    // A page with `resume: true` alone names no question.
    expect(await app.house.owner.chats.resume(id, { user })).toBeUndefined();

    await second.regenerate();
    await finish(second, 2);
  });

  it.each(["result", "error"] as const)(
    "shows a missed end from each saved state, and runs no tool again (%s)",
    async (draws) => {
      app.world.plan = ["draw", "pay", "pay"];
      const first = open([], draws);
      const saved: UIMessage[][] = [];
      await first.sendMessage({ text: "Go." });
      for (const [n, approved] of [false, true].entries()) {
        await expect
          .poll(() => [first.status, listCalls(first)[n + 1]?.state])
          .toEqual(["ready", "approval-requested"]);
        saved.push(loadSaved());
        await click(first, approved);
        saved.push(structuredClone(first.messages));
      }
      await finish(first, 4);
      const expected = outline(first.messages).map((text) =>
        text.replace("output-denied", "Too much."),
      );

      for (const messages of [first.messages.slice(0, 1), ...saved]) {
        const page = open(messages);
        await page.resumed;
        expect([page.error, outline(page.messages)]).toEqual([undefined, expected]);
        expect(page.lastMessage?.id).toBe(first.lastMessage?.id);
        expect(JSON.stringify(page.messages)).not.toMatch(/rawInput|preliminary/);
        await validateUIMessages({ messages: page.messages });
      }
      expect([drawings, app.world.runs.length, app.world.bodies.length]).toEqual([1, 1, 4]);

      // The model reads the same from a resumed message as from the original one.
      const resumed = open(first.messages.slice(0, 1));
      await resumed.resumed;
      await first.sendMessage({ text: "Thanks." });
      await resumed.sendMessage({ text: "Thanks." });
      expect(app.world.bodies[5]).toEqual(app.world.bodies[4]);
    },
  );

  it.each([true, false])("resumes while the answer to a click (%s) runs", async (approved) => {
    app.world.plan = ["pay"];
    const first = open();
    await first.sendMessage({ text: "Pay." });
    const held = app.world.hold("text 2");
    await click(first, approved);
    await held;
    await expect.poll(() => outline(first.messages).at(-1)).toMatch(/is $/);

    const second = open();
    const expected = outline(first.messages).map((text) =>
      text.replace("output-denied", "Too much."),
    );
    await expect
      .poll(() => [second.error, outline(second.messages)])
      .toEqual([undefined, expected]);
    expect(app.world.runs).toHaveLength(Number(approved));
  });

  it("keeps an open approval, and runs a page's tool that has no result yet", async () => {
    app.world.plan = ["draw", "pay"];
    await open([], "later").sendMessage({ text: "Go." });
    const second = open();
    await expect
      .poll(() => [second.status, listCalls(second)[1]?.state])
      .toEqual(["ready", "approval-requested"]);

    const third = open();
    await third.resumed;
    expect(outline(third.messages)).toEqual(outline(second.messages));
    await click(third, true);
    await finish(third, 3);
    expect([drawings, app.world.runs.length]).toEqual([1, 1]);
  });

  it("does not take a click in an outdated tab for the answer to a later question", async () => {
    app.world.plan = ["pay"];
    const outdated = open();
    await outdated.sendMessage({ text: "Pay." });
    const other = open([ask("other")]);
    await other.resumed;
    await other.regenerate();
    await click(outdated, true);
    await expect.poll(listStatuses).toEqual(["completed", "completed", "completed"]);

    const page = open([ask("other")]);
    await page.resumed;
    expect(page.messages).toEqual(other.messages);
  });

  it("keeps the saved part of a stopped answer", async () => {
    app.world.plan = ["pay"];
    const first = open();
    await first.sendMessage({ text: "Pay." });
    const held = app.world.hold("pay");
    await click(first, true);
    await held;
    const saved = loadSaved();
    await app.house.owner.chats.stop(id, { user });

    const second = open(saved);
    await second.resumed;
    expect([second.messages, app.requests.at(-1)]).toEqual([saved, "GET 204"]);
  });

  it("answers a new message at once, and stops the answer that nobody reads", async () => {
    const [held, page] = [app.world.hold("text 1"), open()];
    const sending = page.sendMessage({ text: "Write a lot." });
    await held;
    await expect.poll(() => outline(page.messages).at(-1)).toMatch(/is $/);
    await page.stop();
    await sending;

    await page.sendMessage({ text: "Be brief." });
    await finish(page, 2);
    expect(await listStatuses()).toEqual(["completed", "cancelled"]);
  });

  it("tells the model the result of a call that the page has missed", async () => {
    app.world.plan = ["pay"];
    const page = open();
    await page.sendMessage({ text: "Pay." });
    const atBank = app.world.hold("pay");
    await click(page, true);
    const bank = await atBank;
    await page.stop();
    await expect.poll(() => page.status).toBe("ready");
    const atModel = app.world.hold("text 2");
    bank.end("receipt 7");
    await atModel;

    await page.sendMessage({ text: "Did it work?" });
    await finish(page, 3);
    expect(app.world.bodies[2]).toContain("receipt 7");
    expect(app.world.runs).toHaveLength(1);
  });

  it("lets no click interrupt an approved tool", async () => {
    app.world.plan = ["pay"];
    const first = open();
    await first.sendMessage({ text: "Pay." });
    const second = open();
    await second.resumed;
    const held = app.world.hold("pay");
    await click(first, true);
    const bank = await held;
    await click(second, true);
    await expect.poll(listStatuses).toHaveLength(3);

    bank.end("receipt");
    await Promise.all([finish(first, 2), finish(second, 3)]);
    expect([listCalls(second)[0]?.output, app.world.runs.length]).toEqual(["receipt", 1]);
  });
});
