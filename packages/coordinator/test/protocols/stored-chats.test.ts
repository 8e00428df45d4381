/** Chats that a coordinator of feature level 2 has stored go on, and stay their own person's. */
import { encodeCanonical } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import {
  ChatDigests,
  type ChatNames,
  type ChatRequest,
} from "../../src/protocols/chats/chat-request.ts";
import { findEarlierTask } from "../../src/protocols/chats/earlier-task.ts";
import {
  finished,
  type MemoryState,
  openTask,
  pick,
  ready,
  sha256,
} from "../state/memory-state.ts";

/** Level 2 knows a chat by its key, space, agent, user, id and messages. */
const OPENING = sha256(encodeCanonical(["web", "", "", "", "", '[["user","Hi"]]']));

function store(state: MemoryState, task: string, system: string): void {
  const chat = {
    input: "Hi",
    observations: [{ by: "system", text: system }],
    sender: { digest: task, chat: OPENING },
  };
  state.one(
    openTask(task, {
      ...chat,
      conversation: `c-${task}`,
      assign: [pick(state, task, 1, "alice", "w1")],
    }),
    5_000,
  );
  state.one(finished(state, task), 5_000);
}

function found(state: MemoryState, system: string, inHeaders: ChatNames = {}): string | undefined {
  const said = [
    { by: "system", text: system },
    { by: "user", text: "Hi" },
    { by: "assistant", text: String(state.tx.task("ada")?.output) },
    { by: "user", text: "Who am I?" },
  ];
  const request: ChatRequest = {
    caller: { who: "web", space: "", can: ["submit"] },
    body: said,
    said,
    inBody: {},
    inHeaders,
    repeats: false,
  };
  return findEarlierTask(
    {
      state: state.tx,
      request,
      digests: new ChatDigests(request, sha256),
      isRepeatedIn: () => false,
    },
    2,
  )?.task.id;
}

describe("a chat of feature level 2", () => {
  it.each([{}, { chat: "7", user: "ada" }])(
    "is found by its system message, if no other one fits, with the headers %j",
    (headers) => {
      const state = ready();
      store(state, "ada", "This is Ada.");
      store(state, "bob", "This is Bob.");
      expect(
        ["Ada", "Bob", "Eve"].map((name) => found(state, `This is ${name}.`, headers)),
      ).toEqual(["ada", "bob", undefined]);
      store(state, "twin", "This is Ada.");
      expect(found(state, "This is Ada.", headers)).toBeUndefined();
    },
  );
});
