/** A branch of a chat loses the facts of undone work, as the conversation that it comes from does. */

import { expect, test } from "vitest";
import { openTask } from "../../packages/coordinator/test/state/memory-state.ts";
import { SmallCluster, teamOf } from "./small-cluster.ts";

const CHAT = { key: "a".repeat(64), list: "b".repeat(64), id: "chat", title: "Rooms" };

/** The task "book" sets `room` in two steps that can be undone, and then waits. */
async function openChat(): Promise<SmallCluster> {
  const team = teamOf(["desk", "clerk", "cashier"], async (turn) => {
    if (turn.input === "hello") return turn.finish({ facts: { room: "none", guest: "Ada" } });
    if (turn.input !== "book") return turn.finish();
    if (turn.agent === "cashier") return turn.finish({ output: await turn.ask("Pay?") });
    await turn.effect("book", {}, () => null, { undo: () => null });
    const to = turn.agent === "desk" ? "clerk" : "cashier";
    return turn.handoff({ to, input: "book", facts: { room: `of ${turn.agent}`, bill: 1 } });
  });
  const cluster = new SmallCluster(team);
  for (const input of ["hello", "book", "thanks"]) {
    cluster.open(input, input, { conversation: "source" });
    await cluster.rest();
  }
  cluster.apply({ type: "AdoptChat", task: "thanks", ...CHAT });
  return cluster;
}

async function cancelBooking(cluster: SmallCluster): Promise<void> {
  cluster.apply({ type: "EndTask", task: "book", status: "cancelled", assign: [] });
  await cluster.rest();
}

/** Replaces the message after "book". */
async function edit(cluster: SmallCluster): Promise<void> {
  const events = cluster.events("source").findIndex(({ task }) => task === "thanks");
  const place = { ...CHAT, head: "thanks", message: "m", form: "{}" };
  const after = { task: "book", events };
  const sender = { digest: "c".repeat(64), chat: "d".repeat(64), place: { ...place, after } };
  const message = openTask("edit", {
    conversation: "branch",
    input: "bye",
    to: "desk",
    requires: {},
    sender,
  });
  expect(cluster.apply(message)).toMatchObject({ outcome: "ok" });
  await cluster.rest();
}

test("a branch gets the earlier values before its next step, if the undo comes later", async () => {
  const cluster = await openChat();
  await edit(cluster);
  expect(cluster.facts("branch")).toEqual({ room: "of clerk", guest: "Ada", bill: 1 });
  await cancelBooking(cluster);
  cluster.open("next", "bye", { conversation: "branch" });
  await cluster.rest();
  expect(cluster.facts("branch")).toEqual({ room: "none", guest: "Ada" });
});

test("a branch gets an earlier value that is many changes back", async () => {
  const cluster = await openChat();
  await edit(cluster);
  for (let n = 0; n < 650; n++) {
    cluster.open(`note ${n}`, "bye", { conversation: "source", facts: { note: n } });
    await cluster.rest();
  }
  await cancelBooking(cluster);
  cluster.open("next", "bye", { conversation: "branch" });
  await cluster.rest();
  expect(cluster.facts("branch")).toEqual({ room: "none", guest: "Ada" });
});

test("a branch begins with the earlier values if the undo came first", async () => {
  const cluster = await openChat();
  await cancelBooking(cluster);
  await edit(cluster);
  expect(cluster.facts("branch")).toEqual({ room: "none", guest: "Ada" });
});
