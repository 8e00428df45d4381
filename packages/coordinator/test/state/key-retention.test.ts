/** How long the idempotency key of a request lasts. */
import type { Command, OpenTask } from "@triad/protocol";
import { expect, it } from "vitest";
import { DAY_MS } from "./chat-state.ts";
import { fenceOf, finished, type MemoryState, openTask, pick, ready } from "./memory-state.ts";

const NOW = 2_000;
const HOUR_MS = DAY_MS / 24;

const request = (task: string, fields: Partial<OpenTask> = {}): Command =>
  openTask(task, { conversation: "c", key: "k", requestDigest: "same", ...fields });

function open(retentionMs: number): MemoryState {
  const state = ready();
  state.one({ type: "SetConfig", retentionMs }, NOW);
  state.one(request("t", { assign: [pick(state, "t", 1, "alice", "w1")] }), NOW);
  return state;
}

function repeat(state: MemoryState, afterMs: number, key = "k"): unknown {
  state.one({ type: "Tick" }, NOW + afterMs);
  const { outcome, task, conversation } = state.one(
    request(`again-${key}`, { key }),
    NOW + afterMs,
  );
  return [outcome, task, conversation];
}

it("lasts for as long as its task is stored", () => {
  const state = open(7 * DAY_MS);
  state.one(finished(state, "t"), NOW);
  expect(repeat(state, 7 * DAY_MS - 1)).toEqual(["duplicate", "t", "c"]);
  expect(repeat(state, 7 * DAY_MS)).toEqual(["ok", "again-k", "c"]);
});

it("lasts for 24 hours if its task is removed earlier", () => {
  const state = open(HOUR_MS);
  state.one(finished(state, "t"), NOW);
  expect(repeat(state, DAY_MS - 1)).toEqual(["duplicate", "t", "c"]);
  expect(state.task("t")).toBeUndefined();
  expect(repeat(state, DAY_MS)).toEqual(["ok", "again-k", "c"]);
});

it("is deleted with its conversation", () => {
  const state = open(7 * DAY_MS);
  state.one(finished(state, "t"), NOW);
  state.one({ type: "ForgetConversation", conversation: "c" }, NOW);
  state.one({ type: "Tick" }, NOW);
  expect([...state.records.keys()].filter((key) => key.includes("key"))).toEqual([]);
});

it("of a message that answers a question lasts as long as the task that asked", () => {
  const state = open(7 * DAY_MS);
  const address = { task: "t", step: 1, member: 0, n: 1 };
  const question = { name: "ask", inputDigest: "x", onDoubt: "ask", question: "Size?" } as const;
  const fence = fenceOf(state, "t");
  state.one(
    { type: "EffectIntended", ...address, fence, ...question, answer: { inChat: true } },
    NOW,
  );
  state.one(request("answer", { key: "a", answers: { ...address, value: '"4"' } }), NOW);
  state.one({ type: "EndTask", task: "t", status: "cancelled", assign: [] }, NOW);
  expect(repeat(state, 7 * DAY_MS - 1, "a")).toEqual(["duplicate", "t", "c"]);
  state.one({ type: "Tick" }, NOW + 7 * DAY_MS);
  expect([...state.records.keys()].filter((key) => key.includes("key"))).toEqual([]);
});
