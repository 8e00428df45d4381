/**
 * Stored chats in the state: their branches, how long they stay, and how many records their pages
 * read.
 */

import { limits, SCORING_AGENT } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import type { AdapterCall } from "../../src/api/http/routes/protocol-routes.ts";
import type { AdapterPorts } from "../../src/protocols/adapter-ports.ts";
import { chatsAdapter } from "../../src/protocols/ai-sdk/stored/chats-adapter.ts";
import { toPersonKey } from "../../src/rules/state/accounts/person.ts";
import { readFacts } from "../../src/rules/state/conversations/facts.ts";
import { findTaskChat, readChatMessage } from "../../src/rules/state/features/chats/chat-store.ts";
import { findTaskFile } from "../../src/rules/state/features/files/files.ts";
import { readExchanges } from "../../src/rules/state/features/memory/user-memory.ts";
import type { TaskRecord } from "../../src/rules/state/records/records.ts";
import { Chats, DAY_MS, KEY } from "./chat-state.ts";
import {
  fenceOf,
  finished,
  manifest,
  pick,
  registerTeam,
  registerWorker,
  sha256,
} from "./memory-state.ts";

const valuesOf = (state: Chats, conversation: string): object =>
  Object.fromEntries(
    Object.entries(readFacts(state, conversation)).map(([name, { value }]) => [name, value]),
  );

it.each([
  [{ inChat: true }, true],
  [{ answeredBy: "user" }, true],
  [{ answeredBy: "staff" }, false],
] as const)("a wait with %j ends with its chat: %s", (answer, ends) => {
  const state = new Chats({ retentionMs: 10 * DAY_MS });
  state.begin("t1");
  state.pass(5 * DAY_MS);
  const step = { task: "t1", step: 1, member: 0, fence: fenceOf(state, "t1"), n: 1 };
  state.run({
    type: "EffectIntended",
    ...step,
    name: "ask",
    inputDigest: "x",
    onDoubt: "ask",
    question: "Where?",
    answer,
  });
  // The user has the whole retention from the question on.
  state.pass(9 * DAY_MS);
  expect(state.task("t1")?.status).toBe("waiting");
  state.pass(2 * DAY_MS);
  expect(state.left().length === 0).toBe(ends);
});

it("a message that was edited away is not remembered beyond its chat", async () => {
  const state = new Chats({ retentionMs: DAY_MS }, { userRetentionMs: 90 * DAY_MS });
  for (const task of ["t1", "t2"]) state.say(task);
  await state.branch("u2", "t1");
  state.pass(8 * DAY_MS);
  const remembered = [...readExchanges(state, toPersonKey("", "ada"), Number.POSITIVE_INFINITY)];
  expect([state.chat().record(), remembered.map(({ task }) => task)]).toEqual([
    undefined,
    ["u2", "t1"],
  ]);
});

describe("a branch", () => {
  it("has the facts, the events and the files of its time, also as a branch of a branch", async () => {
    const state = new Chats();
    const file = { id: "f".repeat(64), name: "a.txt", type: "text/plain", bytes: 1 };
    state.run({ type: "BeginUpload", object: "o", by: "c1", space: "" });
    state.run({ type: "AddFile", object: "o", file });
    state.begin("t1", "c", { files: [file] });
    state.run(finished(state, "t1", { facts: { a: 1, b: 1 } }));
    state.say("t2", "c", { a: 2, b: null, c: 2 });
    await state.branch("u2", "t1");
    state.say("u3", "c", { d: 3 });
    await state.branch("v3", "u2");
    expect(["of-t1", "of-u2", "of-v3"].map((id) => valuesOf(state, id))).toEqual([
      { a: 2, c: 2 },
      { a: 1, b: 1, d: 3 },
      { a: 1, b: 1 },
    ]);
    const events = Array.from({ length: state.conversation("of-v3")?.events ?? 0 }, (_, n) =>
      state.event("of-v3", n + 1),
    );
    expect([...new Set(events.map((event) => event?.task))]).toEqual(["t1", "u2", "v3"]);
    expect(events.slice(1).map((event) => event?.prev)).toEqual(
      events.slice(0, -1).map((event) => event?.id),
    );
    expect(findTaskFile(state, state.task("v3") as TaskRecord, file.id)).toBeDefined();
  });

  it("is refused above the limit, and if the chat has gone on", async () => {
    const state = new Chats();
    state.say("t1");
    state.say("t2");
    expect(state.begin("late", "c", {}, { head: "t1" })).toBe("TRIAD_TASK_CONFLICT");
    for (let n = 1; n < limits.CHAT_BRANCHES_MAX; n++)
      expect(await state.branch(`u${n}`, "t1")).toBeUndefined();
    expect(await state.branch("more", "t1")).toBe("TRIAD_CHAT_LIMIT");
  });

  it("takes the whole chat along when it is deleted", async () => {
    const state = new Chats();
    state.say("t1");
    state.begin("t2");
    await state.branch("u2", "t1");
    expect(state.run({ type: "ForgetConversation", conversation: "of-u2" })).toBe(
      "TRIAD_CONVERSATION_BUSY",
    );
    state.call("t2");
    state.run({ type: "ForgetConversation", conversation: "of-u2" });
    state.pass(0);
    expect(state.left()).toEqual([]);
  });
});

describe("retention", () => {
  it.each([30, 2])(
    "of %i days keeps a chat whole for that long after its last answer, and then leaves nothing",
    async (days) => {
      const state = new Chats({ retentionMs: days * DAY_MS });
      state.begin("t1");
      state.call("t1");
      state.say("t2", "c", { a: 1 });
      for (const task of ["u2", "v2", "w2"]) {
        state.pass((days - 1) * DAY_MS);
        expect(await state.branch(task, "t1")).toBeUndefined();
      }
      state.pass(days * DAY_MS - 1_000);
      expect(["t1", "called", "t2", "u2"].filter((task) => state.task(task) === undefined)).toEqual(
        [],
      );
      state.pass(2_000);
      expect(state.left()).toEqual([]);
    },
  );

  it("keeps a chat for ever, unless its team says otherwise", () => {
    const state = new Chats();
    for (const task of ["t1", "t2"]) {
      state.say(task);
      state.pass(1_000 * DAY_MS);
    }
    expect([state.task("t1")?.status, state.chat().record()?.head]).toEqual(["completed", "t2"]);
  });

  it("keeps a chat whose task has not ended", () => {
    const state = new Chats({ retentionMs: DAY_MS });
    state.begin("t1");
    state.pass(100 * DAY_MS);
    state.run(finished(state, "t1"));
    state.pass(DAY_MS / 2);
    expect(state.chat().record()).toMatchObject({ head: "t1", open: 0 });
    state.pass(DAY_MS);
    expect(state.left()).toEqual([]);
  });

  it("applies a longer time at once, and a shorter one only after a week", () => {
    const state = new Chats({ retentionMs: 7 * DAY_MS });
    const set = (retentionMs: number): void => {
      const team = manifest({ chats: { retentionMs } });
      state.apply([registerTeam(team), registerWorker("w1", `b${retentionMs}`, team)], state.at);
    };
    state.say("t1");
    set(100 * DAY_MS);
    state.pass(50 * DAY_MS);
    set(1_000);
    state.say("t2");
    state.pass(6 * DAY_MS);
    expect(state.task("t1")).toBeDefined();
    state.pass(2 * DAY_MS);
    expect(state.left()).toEqual([]);
  });
});

it.each([
  [undefined, "Of the model"],
  ["Mine", "Mine"],
])(
  "a chat that its user names %s while a model writes the title is called %s",
  (title, expected) => {
    const state = new Chats();
    const { agents } = manifest();
    const scorer = { ...agents[0]!, name: SCORING_AGENT, capabilities: {}, scores: [] };
    const team = manifest({ chats: { title: true }, agents: [...agents, scorer] });
    state.apply([registerTeam(team), registerWorker("w1", "b2", team)], state.at);
    state.say("t1");
    const { key } = state.chat();
    const titling = readChatMessage(state.tx, "t1").titling ?? "";
    if (title !== undefined) state.run({ type: "ChangeChat", chat: key, title });
    state.run({ type: "Assign", assign: [pick(state, titling, 1, SCORING_AGENT, "w1")] });
    state.run(finished(state, titling, { output: "Of the model" }));
    expect([state.task(titling)?.status, findTaskChat(state.tx, state.task("t1"))?.title]).toEqual([
      "completed",
      expected,
    ]);
  },
);

it("a page of the list and an opened chat read as many records with 10,000 chats as with 100", async () => {
  const state = new Chats();
  const nothing = (): (() => void) => () => undefined;
  const ports = {
    state,
    sha256,
    reads: { current: async () => undefined },
    onApplied: nothing,
    messenger: { onLiveEvents: nothing },
  };
  const { operations } = chatsAdapter(ports as unknown as AdapterPorts);
  const readBy = async (operation: string): Promise<readonly [object, number]> => {
    const request = {
      caller: KEY,
      headers: { "triad-user": "ada" },
      query: {},
      params: { chat: "c7" },
    };
    state.reads = 0;
    const answer = await operations[operation]?.({
      request,
      reply: { header: nothing },
    } as unknown as AdapterCall);
    return [answer as object, state.reads];
  };
  for (let chat = 0; chat < 100; chat++)
    for (let n = 0; n < 10; n++) state.say(`t${chat}-${n}`, `c${chat}`);
  const [[list, listed], [chat, opened]] = [await readBy("listChats"), await readBy("getChat")];
  expect([list, chat]).toMatchObject([{ chats: { length: 50 } }, { messages: { length: 20 } }]);
  // The other chats are copies under other keys. Any search through a kind of record would read
  // them.
  const first = state.chat("c0").key;
  const own = [...state.records].filter(([key]) => key.includes("t0-") || key.includes(first));
  for (let copy = 100; copy < 10_000; copy++) {
    const key = sha256(Buffer.from(String(copy)));
    for (const [name, record] of own)
      state.records.set(name.replace("t0-", `t${copy}-`).replace(first, key), record);
  }
  expect(await readBy("listChats")).toEqual([list, listed]);
  expect(await readBy("getChat")).toEqual([chat, opened]);
});
