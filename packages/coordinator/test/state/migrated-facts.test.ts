/** A task that began at level 10 and is undone at level 11 gets the earlier values of its facts. */

import { type FactsDelta, FEATURE_LEVEL } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { loadMigrations } from "../../src/log/load-migrations.ts";
import { toPersonKey } from "../../src/rules/state/accounts/person.ts";
import { readFacts } from "../../src/rules/state/conversations/facts.ts";
import { readUser } from "../../src/rules/state/features/memory/user-memory.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import { AT, begun, type Counted, cancel, intend, rounds, stepOf } from "./counted-state.ts";
import { finished, openTask, pick } from "./memory-state.ts";

const BOOK = { name: "tool:book", kind: "tool", undo: true } as const;
const READ = { name: "tool:read", kind: "tool" } as const;
const THINK = { name: "generate", kind: "model" } as const;
const FIRST = { room: "none", guest: "Ada", "user:seat": "window", "user:meal": "fish" };
const BOOKED = { room: "12", guest: null, bill: 1, "user:seat": "aisle", "user:meal": null };

function upgrade(state: Counted): Counted {
  const { tx } = state;
  loadMigrations().migrate(tx, FEATURE_LEVEL, (...call) => JSON.stringify(call));
  tx.put(keys.level, { level: FEATURE_LEVEL });
  for (const [key, record] of tx.writes()) {
    if (record === undefined) state.records.delete(key);
    else state.records.set(key, record);
  }
  return state;
}

function readValues(state: Counted, conversation = "c"): FactsDelta {
  const facts = {
    ...readFacts(state, conversation),
    ...readUser(state, toPersonKey("", "ada"))?.facts,
  };
  return Object.fromEntries(Object.entries(facts).map(([name, { value }]) => [name, value]));
}

function book(): Counted {
  const state = begun(10);
  rounds(state, "t", 1, THINK, { facts: FIRST });
  rounds(state, "t", 1, BOOK, { facts: BOOKED });
  return state;
}

function ask(state: Counted, task: string): void {
  intend(state, task, { name: "ask", kind: "question", onDoubt: "ask", question: "Pay?" });
}

function open(state: Counted, task: string, more: object = {}): void {
  const assign = [pick(state, task, 1, "alice", "w1")];
  const request = openTask(task, { conversation: "c", user: "ada", assign, ...more });
  expect(state.one(request).outcome).toBe("ok");
}

function undo(state: Counted, task: string): void {
  state.one(cancel(task));
  while (state.task(task)?.undoing !== undefined) {
    state.one({ type: "Assign", assign: [pick(state, task, stepOf(state, task), "alice", "w1")] });
    state.one(finished(state, task));
  }
}

it("keeps the facts, and an undo takes back the changes of both levels", () => {
  const state = book();
  rounds(state, "t", 1, THINK, { facts: { letter: "12 is booked", "user:meal": "soup" } });
  rounds(state, "t", 1, READ, { facts: { weather: "fine" } });
  const before = readValues(state);
  expect(readValues(upgrade(state))).toEqual(before);
  rounds(state, "t", 1, BOOK, { facts: { room: "13", "user:seat": "front" } });
  undo(state, "t");
  expect(readValues(state)).toEqual({ ...FIRST, weather: "fine" });
});

it("finishes an undo that was in the middle of its search", () => {
  const state = book();
  rounds(state, "t", 700, THINK, (step) => ({ facts: { room: step, "user:seat": step } }));
  state.one(cancel("t"));
  expect(state.get(keys.postponed("t"))).toHaveProperty("undo.walks");
  upgrade(state).one({ type: "Tick" });
  expect([readValues(state), stepOf(state, "t")]).toEqual([FIRST, 2]);
});

describe.each([
  ["t", "u"],
  ["u", "t"],
])("of two tasks that have set the same facts, %s is undone first", (first, second) => {
  it.each(["before", "after"])("%s the upgrade", (when) => {
    const state = book();
    ask(state, "t");
    open(state, "u");
    rounds(state, "u", 1, BOOK, { facts: { room: "14", "user:seat": "front" } });
    ask(state, "u");
    if (when === "after") upgrade(state);
    undo(state, first);
    expect(readValues(state)["room"]).toBe(first === "t" ? "14" : "12");
    if (when === "before") upgrade(state);
    undo(state, second);
    expect(readValues(state)).toEqual(FIRST);
  });
});

it.each(["before", "after"])("a branch from %s the upgrade gets the earlier values", (when) => {
  const state = book();
  ask(state, "t");
  const after = { task: "t", events: state.conversation("c")!.events };
  open(state, "thanks");
  state.one(finished(state, "thanks", { facts: { room: "99" } }));
  const chat = { key: "a".repeat(64), list: "b".repeat(64), id: "chat", title: "Rooms" };
  state.one({ type: "AdoptChat", task: "thanks", ...chat });
  const place = { ...chat, head: "thanks", message: "m", form: "{}", after };
  const sender = { digest: "c".repeat(64), chat: "d".repeat(64), place };

  if (when === "after") upgrade(state);
  open(state, "edit", { conversation: "branch", sender });
  state.one(finished(state, "edit"));
  if (when === "before") upgrade(state);
  expect(readValues(state, "branch")["room"]).toBe("12");
  undo(state, "t");
  open(state, "next", { conversation: "branch" });
  expect([readValues(state, "branch"), readValues(state)["room"]]).toEqual([FIRST, "99"]);
});

it("leaves a user's earlier values only where a deletion finds them", () => {
  const state = begun(10);
  state.one(finished(state, "t"));
  state.one({ type: "SetUserFacts", space: "", user: "ada", facts: { "user:seat": "secret" } }, AT);
  open(state, "u");
  rounds(state, "u", 1, BOOK, { facts: { "user:seat": "aisle" } });
  const { tx } = upgrade(state);
  expect([tx.list("holder/").size, JSON.stringify([...tx.list("known/")])]).toEqual([
    0,
    expect.not.stringContaining("before"),
  ]);
  state.one({ type: "ForgetUser", space: "", user: "ada" });
  undo(state, "u");
  expect(readValues(state)).toEqual({});
});
