/** A chat agent behind `client.runChat`, with real provider packages and simulated providers. */
import { once } from "node:events";
import { type ResumeChatOptions, TriadClient } from "@triad/client";
import type { RunTree } from "@triad/protocol";
import {
  isToolUIPart,
  lastAssistantMessageIsCompleteWithApprovalResponses,
  readUIMessageStream,
  type UIMessage,
  type UIMessageChunk,
} from "ai";
import { describe, expect, it } from "vitest";
import { AppPage } from "./chat-agent/app-page.ts";
import { compareWithSdk } from "./chat-agent/comparison.ts";
import { serveWorlds } from "./chat-agent/world.ts";
import { House } from "./protocols/house.ts";
import { PROVIDERS } from "./teams/chat-app.ts";

serveWorlds();
const house = new House({
  team: "chat-app.ts",
  chat: { agents: ["assistant"], tasksPerMinute: 100 },
});
const connect = (token: string): Promise<TriadClient> =>
  TriadClient.connect({ url: house.url, token });
const listTasks = async ({ user }: AppPage) => (await house.owner.tasks({ user })).tasks;
const stop = ({ chat, user }: AppPage): Promise<void> => house.owner.chats.stop(chat.id, { user });
const resume = ({ chat, user }: AppPage, options: ResumeChatOptions = {}) =>
  house.owner.chats.resume(chat.id, { user, answerTo: chat.messages[0]?.id, ...options });
const readResult = (chunks: UIMessageChunk[]): string =>
  JSON.stringify(chunks.find(({ type }) => type.startsWith("tool-output")));
const hello: UIMessage[] = [{ id: "m", role: "user", parts: [{ type: "text", text: "Hello." }] }];

function changeCall(
  messages: UIMessage[],
  change: (call: { approval?: object }) => object,
): UIMessage[] {
  return messages.map((message) => ({
    ...message,
    parts: message.parts.map((part) =>
      isToolUIPart(part) ? { ...part, ...change(part as object) } : part,
    ),
  }));
}

const deny = (messages: UIMessage[]): UIMessage[] =>
  changeCall(messages, ({ approval }) => ({ approval: { ...approval, approved: false } }));

describe.each([6, 7, 7.1] as const)("with ai %s", (version) => {
  it.each(PROVIDERS)("%s and the page get what they get without Triad", (provider) =>
    compareWithSdk(house.owner, { version, provider }),
  );

  async function approve(calls = "pay"): Promise<[AppPage, UIMessage[]]> {
    const page = new AppPage(house.owner, { version });
    await page.say(calls);
    return [page, await page.click()];
  }

  it("runs approved calls once, and repeats their results", async () => {
    const [page, clicked] = await approve("pay+refund");
    await Promise.all([{}, {}, { id: "other" }].map((options) => page.request(clicked, options)));
    expect(readResult(await page.request(clicked))).toContain("receipt 1");
    expect(page.world.runs.map(({ name }) => name).sort()).toEqual(["pay", "refund"]);
  });

  it("runs only the call that this user was asked about", async () => {
    const [page, clicked] = await approve();
    const answers = [
      await page.request(changeCall(clicked, () => ({ input: { n: 900 } }))),
      await page.request(changeCall(clicked, () => ({ type: "tool-refund" }))),
      await page.request(
        changeCall(clicked, () => ({ approval: { id: "x", approved: true } })),
        { id: "other" },
      ),
      await page.request(clicked, { user: "bob" }),
      await page.request(clicked, { agent: "patient" }),
      await page.request(clicked, {}, await connect(house.keys.full)),
    ];
    expect(answers.map(readResult)).toEqual(
      answers.map(() => expect.stringContaining("no open approval")),
    );
    await page.request(clicked);
    expect(page.world.runs).toMatchObject([{ name: "pay", n: 10 }]);
  });

  it.each([true, false])("keeps an answer (%s) of a chat that is then deleted", async (isYes) => {
    const [page, clicked] = await approve();
    await page.request(isYes ? clicked : deny(clicked), { id: "other" });
    await house.owner.chats.remove("other", { user: page.user });
    expect(readResult(await page.request(clicked))).toContain(
      isYes ? "outcome is unknown" : "no open approval",
    );
    expect(page.world.runs).toHaveLength(Number(isYes));
  });

  it.each(["regenerated", "deleted"])("closes the question of a %s chat", async (how) => {
    const [page, clicked] = await approve();
    await (how === "deleted"
      ? house.owner.chats.remove(page.chat.id, { user: page.user })
      : page.chat.regenerate());
    expect(readResult(await page.request(clicked))).toContain("no open approval");
  });

  it("gives a regenerated answer the result of an equal write", async () => {
    const page = new AppPage(house.owner, { version });
    await page.say("write");
    page.world.plan = ["write"];
    // The simulated model derives its arguments from the number of its requests.
    page.world.bodies.length = 0;
    await page.chat.regenerate();
    expect([page.world.runs.length, readResult(page.chunks)]).toEqual([
      1,
      expect.stringContaining("receipt"),
    ]);
  });

  it("does not repeat an approved call that Stop has cut off", async () => {
    const [page, clicked] = await approve();
    const [held, first] = [page.world.hold("pay"), page.request(clicked)];
    await held;
    await stop(page);
    expect((await first).at(-1)).toEqual({ type: "abort" });
    expect(readResult(await page.request(clicked))).toContain("outcome is unknown");
    expect(page.world.runs).toHaveLength(1);
  });

  it("leaves a page no reason to send a deleted chat again", async () => {
    const [page] = await approve();
    const [held, sending] = [page.world.hold("pay"), page.chat.sendMessage()];
    await held;
    await house.owner.chats.remove(page.chat.id, { user: page.user });
    await sending;
    expect([page.chat.error, page.chunks.at(-1)]).toEqual([undefined, { type: "abort" }]);
    expect(lastAssistantMessageIsCompleteWithApprovalResponses(page.chat)).toBe(false);
  });

  it("streams live, resumes, and stops the model", async () => {
    const page = new AppPage(house.owner, { version, has: ["saves"] });
    const [held, saying] = [page.world.hold("text 1"), page.say()];
    const closed = once(await held, "close");
    await expect.poll(() => page.texts.join()).toContain("is ");
    const resumed: unknown[] = [];
    const reading = (await resume(page))?.pipeTo(
      new WritableStream({ write: (one) => void resumed.push(one) }),
    );
    await expect.poll(() => resumed).toEqual(page.chunks);

    await stop(page);
    await Promise.all([saying, reading, closed]);
    await expect.poll(() => page.world.saved).toMatchObject([{ isAborted: true }]);
    expect(await resume(page)).toBeUndefined();
  });

  it("waits after an error within a stream, and saves only the whole answer as finished", async () => {
    const page = new AppPage(house.owner, { version, provider: "openai", has: ["saves"] });
    page.options = { agent: "patient" };
    await page.say(503, "overloaded");
    expect([page.chat.error, page.world.bodies.length]).toEqual([undefined, 3]);
    expect(page.world.saved.filter(({ isAborted }) => !isAborted)).toHaveLength(1);
  });

  it("saves and bills an answer that is stopped while it waits for a provider", async () => {
    const page = new AppPage(house.owner, { version, has: ["saves"] });
    page.options = { agent: "patient" };
    const saying = page.say("write", ...Array(99).fill(503));
    await expect.poll(async () => (await listTasks(page))[0]?.outage).toBeDefined();
    await Promise.all([stop(page), saying]);
    const listStopped = () => page.world.saved.filter(({ isRestart }) => !isRestart);
    await expect.poll(listStopped).toHaveLength(1);
    const [{ parts, usage }] = listStopped() as [(typeof page.world.saved)[number]];
    expect(parts.filter(isToolUIPart)).toMatchObject([{ output: "receipt 10" }]);
    expect(Object.values(usage)).toEqual([{ tokensIn: 100, tokensOut: 10 }]);
    expect([page.chunks.at(-1)?.type, page.world.runs.length]).toEqual(["abort", 1]);

    await page.say();
    const statuses = (await listTasks(page)).map(({ status }) => status);
    expect([page.chat.error, statuses]).toEqual([undefined, ["completed", "cancelled"]]);
  });

  it("shows nothing twice when a subagent makes it run again", async () => {
    const page = new AppPage(house.owner, { version, has: ["database", "title", "smooth"] });
    await page.say(429, "card+yields", "expert");
    expect(page.calls.map(({ output }) => output)).toEqual(["ok", "ready", "Because."]);
    expect(page.chunks.filter(({ type }) => type === "data-card")).toHaveLength(1);
    expect([page.texts.length, page.world.bodies.length]).toEqual([3, 5]);
  });
});

describe.each([6, 7] as const)("with `ai` %i, a saved history continues", (version) => {
  /** Sends a message that the model must answer, and returns what the model has read. */
  async function continueChat(page: AppPage): Promise<string> {
    await page.say();
    expect([page.chat.error, page.texts.at(-1)]).toEqual([
      undefined,
      expect.stringMatching("here"),
    ]);
    return page.world.bodies.at(-1) ?? "";
  }

  async function stopInTool(): Promise<AppPage> {
    const page = new AppPage(house.owner, { version });
    const [held, saying] = [page.world.hold("write"), page.say("write")];
    await held;
    await expect.poll(() => page.calls[0]?.state).toBe("input-available");
    await Promise.all([stop(page), saying]);
    return page;
  }

  it("under another chat id", async () => {
    const page = await stopInTool();
    page.reload();
    const request = await continueChat(page);
    expect(request).toContain("may have happened");
    // An equal call in this chat gets a new key.
    expect(request).not.toContain("same idempotency key");
  });

  it("without a new message", async () => {
    const page = await stopInTool();
    await page.chat.sendMessage();
    expect([page.chat.error, page.world.bodies.at(-1)]).toEqual([
      undefined,
      expect.stringMatching(/may have happened.*same idempotency key/),
    ]);
  });

  it.each(["this", "another"])("if %s chat has answered its question again", async (which) => {
    const page = await stopInTool();
    const stopped = page.chat.messages;
    if (which === "another") page.reload();
    await page.chat.regenerate();
    page.chat.messages = stopped;
    expect(await continueChat(page)).toContain("may have happened");
  });

  it("after a result with a big integer", async () => {
    const page = new AppPage(house.owner, { version });
    await page.say("count");
    expect(page.chat.error).toBeUndefined();
    expect(page.chunks).toContainEqual(expect.objectContaining({ output: { rows: "7" } }));
    expect(await continueChat(page)).toMatch(/rows.*7/);
  });

  it("after an approval that was never sent", async () => {
    const page = new AppPage(house.owner, { version });
    await page.say("pay");
    await page.click();
    expect(await continueChat(page)).toContain("may have happened");
    expect(page.world.runs).toEqual([]);
  });

  it("and leaves a question that the user has ignored to the application", async () => {
    const page = new AppPage(house.owner, { version });
    await page.say("draw");
    expect(await continueChat(page)).not.toContain("interrupted");
  });
});

it("says that a lost call may have happened, and gives its repeat the same key", async () => {
  const page = new AppPage(house.owner);
  const [held, saying] = [page.world.hold("write"), page.say("write")];
  (await held).destroy();
  await saying;
  expect(page.calls[0]?.errorText).toMatch(/outcome is unknown.*same idempotency key/s);
  // The next answer has the first one's input.
  page.world.bodies.length = 0;
  await page.say("write");
  expect(page.world.runs).toEqual([page.world.runs[0], page.world.runs[0]]);
});

it("stops with `stopSignal`, and only that answer", async () => {
  const page = new AppPage(house.owner);
  const stopping = new AbortController();
  const held = page.world.hold("text 1");
  const first = page.request(hello, { stopSignal: stopping.signal });
  await held;
  const second = page.request(hello);
  await expect.poll(() => listTasks(page)).toHaveLength(2);
  stopping.abort();
  expect([(await first).at(-1)?.type, (await second).at(-1)?.type]).toEqual(["abort", "finish"]);
});

it("waits for a provider only with `outageWaitMs`", async () => {
  const page = new AppPage(house.owner);
  await page.say();
  await page.say(503, 503);
  const [failed] = await listTasks(page);
  expect([failed?.status, page.world.bodies.length]).toEqual(["failed", 3]);
  await expect(house.owner.retry(failed?.task ?? "")).rejects.toThrow("defineAgent");

  page.options = { agent: "patient" };
  await page.say("write", 503, 503);
  expect([page.chat.error, page.texts.length, page.world.runs.length]).toEqual([undefined, 2, 1]);
});

it("asks no model once the budget is spent", async () => {
  const page = new AppPage(house.owner);
  page.options = { budgetUsd: 0.15 };
  await page.say("write", "write", "write");
  expect([page.chat.error?.message, page.world.bodies.length]).toEqual([
    expect.stringContaining("budget"),
    2,
  ]);
});

it("keeps an answer for resume, export and the run's tree, until its user is erased", async () => {
  const page = new AppPage(house.owner);
  await page.say("write+card");
  expect(await Array.fromAsync((await resume(page)) ?? [])).toEqual(page.chunks);
  expect(await resume(page, { user: "bob" })).toBeUndefined();
  const [{ task = "" } = {}] = await listTasks(page);
  const exported = (await Array.fromAsync(house.owner.chats.export())).filter(
    (line) => Object(line).task === task,
  );
  const views = [
    exported,
    await house.get(`/v1/tasks/${task}/tree`),
    await house.owner.chats.get(page.chat.id, { user: page.user }),
  ];

  for (const view of views) {
    expect(JSON.stringify(view)).toContain("write");
    expect(JSON.stringify(view)).toContain("Answer 2");
    expect(JSON.stringify(view)).not.toMatch(/start-step|in place of|triad:chunks/);
  }
  expect((await house.owner.task(task)).usage).toEqual({
    tokensIn: 200,
    tokensOut: 20,
    costUsd: 0.2,
  });

  for await (const id of house.owner.users.conversations(page.user)) {
    await house.owner.removeConversation(id);
  }
  expect([await resume(page), await listTasks(page)]).toEqual([undefined, []]);
});

it("nests inner calls in the run's tree, the export and the stored chat", async () => {
  const page = new AppPage(house.owner);
  await page.say("narrate");
  const [{ task = "" } = {}] = await listTasks(page);

  const { rows } = await house.get<RunTree>(`/v1/tasks/${task}/tree`);
  const calls = rows.filter(({ effect }) => effect !== undefined);
  expect(calls.map(({ depth, kind, name }) => `${depth} ${kind === "tool" ? name : kind}`)).toEqual(
    "2 model,2 narrate,3 model,3 search,3 model,3 soldOut,3 model,3 digest,4 model,3 model,2 model".split(
      ",",
    ),
  );
  expect([calls[1]?.usage?.tokensOut, calls[1]?.failures, rows[0]?.failures]).toEqual([50, 1, 1]);

  const lines = (await Array.fromAsync(house.owner.chats.export())).flatMap((line) =>
    line.type === "call" && line.task === task ? line : [],
  );
  const parents = lines.map(({ parent }) => lines.find(({ id }) => id === parent)?.name ?? "-");
  expect(parents.join(" ")).toBe(`- - ${"narrate ".repeat(6)}digest narrate -`);

  const stored = await house.owner.chats.get(page.chat.id, { user: page.user });
  const parts = (stored?.messages.at(-1)?.parts ?? []) as UIMessage["parts"];
  const [outer, ...others] = parts.filter(isToolUIPart);
  expect([outer?.type, others]).toEqual(["tool-narrate", []]);
  expect(parts.find(({ type }) => type === "data-agent")).toMatchObject({
    data: {
      toolCallId: outer?.toolCallId,
      agent: "assistant",
      parts: [
        { type: "call", tool: "search", input: { n: 1 } },
        { type: "result", output: { receipt: "receipt 1" } },
        { type: "call", tool: "soldOut" },
        { type: "result", error: expect.any(String) },
        { type: "call", tool: "digest" },
        { type: "result", output: "digested" },
      ],
    },
  });
});

it("asks no inner model once the budget is spent", async () => {
  const page = new AppPage(house.owner);
  page.options = { budgetUsd: 0.25 };
  await page.say("research");
  expect([page.chat.error?.message, page.world.innerBodies.length]).toEqual([
    expect.stringContaining("budget"),
    2,
  ]);
});

it.each(PROVIDERS)("resumes the whole message of %s after a no and a yes", async (provider) => {
  const page = new AppPage(house.owner, { version: 7, provider });
  await page.say("card+write", "pay", "refund");
  await page.click(false);
  await page.chat.sendMessage();
  await page.click();
  await page.chat.sendMessage();
  expect(page.calls.slice(2).map(({ state }) => state)).toEqual([
    "output-denied",
    "output-available",
  ]);

  const stream = await resume(page, { wholeMessage: true });
  const states = await Array.fromAsync(
    readUIMessageStream({ stream: stream!, terminateOnError: true }),
  );
  expect(states.at(-1)?.parts).toEqual(page.chat.lastMessage?.parts);
});

it("resumes a whole message with the parts that came before its start", async () => {
  const page = new AppPage(house.owner, { version: 7, has: ["status"] });
  await page.say();
  const [status, start, ...rest] = page.chunks;
  expect([status?.type, start?.type]).toEqual(["data-status", "start"]);
  const stream = await resume(page, { wholeMessage: true });
  expect(await Array.fromAsync(stream ?? [])).toEqual([start, status, ...rest]);
});

it("stores each picture once, and does not count it as text", async () => {
  // A user gets a quarter of this, which holds the picture once.
  await house.owner.limitSpace("beta", { fileMib: 28 });
  const page = new AppPage(await connect(house.keys.stranger));
  const data = `iVBORw0KGgoA${"AAAB".repeat(1_300_000)}`;
  const send = (): Promise<void> =>
    page.chat.sendMessage({
      text: "Look.",
      files: [{ type: "file", mediaType: "image/png", url: `data:image/png;base64,${data}` }],
    });
  await send();
  await send();
  await page.say();
  expect([page.chat.error, page.world.bodies.map((body) => body.includes(data))]).toEqual([
    undefined,
    [true, true, true],
  ]);
  await expect(page.request(hello, { body: "a ".repeat(2_200_000) })).rejects.toMatchObject({
    code: "TRIAD_BODY_TOO_LARGE",
  });
});

it("is reached by `runChat` alone", async () => {
  const page = new AppPage(house.owner);
  const chat = { id: page.chat.id, user: page.user, messages: hello };
  await expect(page.request(hello, { agent: "expert" })).rejects.toThrow("client.streamChat");
  await expect(page.request(hello, { agent: undefined })).rejects.toThrow("several chat agents");
  await expect(house.owner.streamChat({ ...chat, agent: "assistant" })).rejects.toThrow(
    "client.runChat",
  );
  await expect(house.owner.submit({ input: "Hi", to: "assistant" })).rejects.toThrow(
    "client.runChat",
  );

  await page.say();
  const routed = await house.owner.streamChat({
    ...chat,
    messages: [...page.chat.messages, ...hello],
  });
  expect(JSON.stringify(await Array.fromAsync(routed))).toContain("Because.");
});

it("gives a key with the right `chat` only what that allows", async () => {
  const { secret } = await house.owner.addKey({ name: "site", can: ["chat"] });
  const page = new AppPage(await connect(secret));
  await page.say("pay");
  expect(readResult(await page.request(await page.click()))).toContain("receipt");
  const forbidden = { code: "TRIAD_FORBIDDEN" };
  await expect(page.request(hello, { agent: "patient" })).rejects.toMatchObject(forbidden);
  await expect(page.request([{ id: "s", role: "system", parts: [] }])).rejects.toMatchObject(
    forbidden,
  );
});

it.each([
  { messages: "Hi" },
  { messages: [{ role: "user", content: "Hi" }] },
  { id: "" },
  { facts: {} },
  { budgetUsd: -1 },
])("refuses %j", async (wrong) => {
  await expect(new AppPage(house.owner).request(hello, wrong as never)).rejects.toMatchObject({
    code: "TRIAD_BAD_REQUEST",
  });
});
