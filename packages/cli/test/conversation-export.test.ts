/** What `triad data export` takes from a conversation. */
import { expect, it } from "vitest";
import { readConversationLines } from "../src/commands/data/conversation-export.ts";

const EVENTS = [
  { type: "opened", task: "a", user: "ada", text: "ada's message" },
  { type: "opened", task: "b", user: "bob", text: "bob's message" },
  { type: "step", task: "b", text: "reply to bob" },
  { type: "round", task: "a", text: "summary of bob" },
  { type: "step", task: "a", text: "ada's reply" },
].map((event, i) => ({ ...event, seq: i + 1 }));

const EFFECTS = {
  a: [
    { kind: "model", input: "prompt with bob" },
    { kind: "tool", input: "ada's call" },
  ],
  b: [{ kind: "question", question: "for bob", answeredBy: "ada", output: "ada's answer" }],
};
const facts = { city: "ada's fact", seat: "bob's fact" };

/** Serves two events at a time. */
const cluster = {
  async conversation(conversation: string, { before = EVENTS.length + 1 } = {}) {
    const eventsLeftOut = Math.max(0, before - 3);
    return {
      conversation,
      events: EVENTS.slice(eventsLeftOut, before - 1),
      ...(eventsLeftOut > 0 && { eventsLeftOut }),
      facts,
      provenance: { city: { task: "a" }, seat: { task: "b" } },
      tasks: [{ task: "a" }, { task: "b" }],
    };
  },
  task: async (task: string) => ({ task, user: task === "a" ? "ada" : "bob", facts, steps: [] }),
  step: async (task: "a" | "b", n: number) => ({ task, n, before: facts, effects: EFFECTS[task] }),
};

const read = (user: string | undefined) =>
  Array.fromAsync(readConversationLines(cluster as never, "ticket", user, new Map()));

it("has all events of a conversation that is too long for one response", async () => {
  expect((await read(undefined))[0]).toMatchObject({ conversation: { events: EVENTS } });
});

it("has a user's whole part of a shared conversation, and nothing of the others", async () => {
  const text = JSON.stringify(await read("ada"));
  for (const own of ["message", "reply", "call", "answer", "fact"])
    expect(text).toContain(`ada's ${own}`);
  expect(text).not.toContain("bob");
});

it("leaves out what a subagent has inherited from a shared conversation", async () => {
  const events = [
    { type: "observed", task: "b", step: 0, text: "bob's message" },
    { type: "step", task: "sub", step: 1, text: "ada's result" },
  ];
  const provenance = { seat: { task: "sub", step: 0 } };
  const called = { conversation: "called", events, facts, provenance, tasks: [{ task: "sub" }] };
  const task = { task: "sub", user: "ada", facts, steps: [], calledBy: { conversation: "ticket" } };
  const source = {
    conversation: async (id: string, page?: object) =>
      id === "called" ? called : cluster.conversation(id, page),
    task: async (id: string) => (id === "sub" ? task : cluster.task(id)),
    step: async () => ({}),
  };
  const lines = readConversationLines(source as never, "called", "ada", new Map());
  const text = JSON.stringify(await Array.fromAsync(lines));
  expect([text.includes("ada's result"), text.includes("bob")]).toEqual([true, false]);
});
