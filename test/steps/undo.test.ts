/**
 * When work is undone, and what a retry then does: it makes again what was undone, wherever that
 * was, and nothing else.
 */
import type { TaskRequest } from "@triad/coordinator/memory";
import { describe, expect, test } from "vitest";
import type { Turn } from "../../packages/agent-worker/src/index.ts";
import { openTask } from "../../packages/coordinator/test/state/memory-state.ts";
import { SmallCluster, teamOf } from "./small-cluster.ts";

/** Runs the task, and keeps each call that came after an undone one. */
const settleAndKeep = (cluster: SmallCluster): Promise<boolean> =>
  cluster.settle(
    "t",
    () => cluster.questions().map((one) => cluster.answer(one, '"keep"')).length > 0,
  );

test("a retry books again what was undone in earlier steps and in called agents, and sends no mail twice", async () => {
  const booked: string[] = [];
  const mails: string[] = [];
  let isDown = true;
  const book = async (turn: Turn, what: string): Promise<void> => {
    await turn.effect("book", { what }, () => void booked.push(what), {
      undo: () => void booked.splice(booked.indexOf(what), 1),
    });
    await turn.effect("mail", { what }, () => void mails.push(what));
  };
  const team = teamOf(["flights", "hotels", "cars"], async (turn) => {
    await book(turn, `${turn.agent} ${turn.input}`);
    if (turn.agent === "flights") return turn.handoff({ to: "hotels" });
    if (turn.agent === "cars") return turn.finish();
    await turn.call("cars", { input: "Rome" });
    await turn.effect("pay", {}, () => {
      if (isDown) throw new Error("the bank is down");
    });
    return turn.finish({ output: "paid" });
  });
  const all = ["cars Rome", "flights Rome", "hotels Rome"];
  const cluster = new SmallCluster(team);
  cluster.open("t", "Rome");
  for (const request of ["first retry", "second retry"]) {
    expect([
      await settleAndKeep(cluster),
      cluster.task("t").status,
      booked,
      mails.toSorted(),
    ]).toEqual([true, "failed", [], all]);
    isDown = request === "first retry";
    cluster.apply({ type: "RetryTask", task: "t", request, assign: [] });
  }
  expect(await settleAndKeep(cluster)).toBe(true);
  expect([cluster.task("t").output, booked.toSorted(), mails.toSorted()]).toEqual([
    "paid",
    all,
    all,
  ]);
});

describe("a task that waits for a person", () => {
  const booked: string[] = [];
  const team = teamOf(["clerk", "guide"], async (turn) => {
    if (turn.agent === "guide")
      return turn.finish({ output: await turn.ask("Which room?", { inChat: true }) });
    await turn.effect("book", {}, () => void booked.push(turn.task), {
      undo: () => void booked.splice(booked.indexOf(turn.task), 1),
    });
    return turn.finish({ output: (await turn.call("guide", { input: "a room" })).output });
  });
  const asking = async (more: Partial<TaskRequest> = {}): Promise<SmallCluster> => {
    const cluster = new SmallCluster(team);
    cluster.open("t", "Rome", { conversation: "chat", ...more });
    await cluster.settle("t");
    return cluster;
  };

  test("undoes its work at its deadline", async () => {
    expect([(await asking({ deadlineMs: 60_000 })).task("t").status, booked]).toEqual([
      "expired",
      [],
    ]);
  });

  test("undoes its work when a newer task interrupts it", async () => {
    const cluster = await asking();
    expect(booked).toEqual(["t"]);
    cluster.open("next", "Paris", { conversation: "chat", whenBusy: "interrupt" });
    expect([await cluster.settle("t"), cluster.task("t").status]).toEqual([true, "cancelled"]);
    await cluster.settle("next");
    expect(booked.splice(0)).toEqual(["next"]);
  });

  test("gets the next message of its conversation as the answer to a called agent's question", async () => {
    const cluster = await asking();
    expect(cluster.say("chat", "room 12")).toBe("t");
    expect([await cluster.settle("t"), cluster.task("t").output, booked.splice(0)]).toEqual([
      true,
      "room 12",
      ["t"],
    ]);
  });
});

test.each([
  ["some of its members fail", { agents: 3, aggregate: "majority" }, ["two", "three"]],
  [
    "nobody can join its answers",
    { agents: 2, aggregate: "merge", by: { to: "three" } },
    ["three"],
  ],
] as const)(
  "an ensemble undoes the work of all its members if %s, and a retry makes it again",
  async (_why, how, down) => {
    const booked: string[] = [];
    const mails: string[] = [];
    let isDown = true;
    const team = teamOf(["one", "two", "three"], async (turn) => {
      const { agent } = turn;
      await turn.effect("mail", {}, () => void mails.push(agent));
      if (agent !== "one")
        await turn.effect("book", {}, () => void booked.push(agent), {
          undo: () => void booked.splice(booked.indexOf(agent), 1),
        });
      if (isDown && (down as readonly string[]).includes(agent)) throw new Error("down");
      return turn.finish({ output: "a room" });
    });
    const cluster = new SmallCluster(team);
    cluster.apply(
      openTask("t", { requires: {}, strategy: { kind: "ensemble", quorum: how.agents, ...how } }),
    );
    expect([await cluster.settle("t"), cluster.task("t").status, booked]).toEqual([
      true,
      "failed",
      [],
    ]);
    isDown = false;
    cluster.apply({ type: "RetryTask", task: "t", request: "r", assign: [] });
    expect([await settleAndKeep(cluster), cluster.task("t").output, booked.toSorted()]).toEqual([
      true,
      "a room",
      ["three", "two"],
    ]);
    expect(mails.toSorted()).toEqual(["one", "three", "two"]);
  },
);
