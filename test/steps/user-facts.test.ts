/**
 * An undo gives the facts of a user their earlier values back, but none that was deleted meanwhile.
 */

import { defineTeam } from "@triad/agent-worker";
import type { Command } from "@triad/protocol";
import { expect, test } from "vitest";
import {
  defineAgent,
  NonRetryableError,
  type StepResult,
  type Turn,
} from "../../packages/agent-worker/src/index.ts";
import { SmallCluster } from "./small-cluster.ts";

const FORGET_USER: Command = { type: "ForgetUser", space: "", user: "ada" };
const forget = (conversation: string): Command => ({ type: "ForgetConversation", conversation });

/** The input has the seats to set. Each step sets one, and each later step asks first. */
async function step(turn: Turn): Promise<StepResult> {
  if (turn.step > 1) await turn.ask("Go on?");
  const seats = JSON.parse(turn.input) as readonly (string | null)[];
  const seat = seats[turn.step - 1];
  if (seat === undefined) return turn.finish({ output: "Done." });
  await turn.effect("hold", { seat }, () => "held", { undo: () => undefined });
  return turn.handoff({ to: "desk", facts: { "user:seat": seat } });
}

/**
 * The conversation `first` has set a seat, and `other` a meal. The task `t` has changed the seat,
 * and waits.
 */
async function changed(...seats: readonly (string | null)[]): Promise<SmallCluster> {
  const agents = [defineAgent({ name: "desk", prompt: { template: "{{input:text}}" }, step })];
  const cluster = new SmallCluster(defineTeam({ name: "t", memory: true, agents }));
  await cluster.settle(
    cluster.say("first", "[]", { user: "ada", facts: { "user:seat": "window" } }),
  );
  await cluster.settle(cluster.say("other", "[]", { user: "ada", facts: { "user:meal": "fish" } }));
  cluster.open("t", JSON.stringify(seats), { user: "ada" });
  await cluster.settle("t");
  return cluster;
}

async function undone(cluster: SmallCluster): Promise<unknown> {
  cluster.apply({ type: "EndTask", task: "t", status: "cancelled", assign: [] });
  expect(await cluster.settle("t")).toBe(true);
  return cluster.facts("conversation-of-t", "ada");
}

test.each(["aisle", null])(
  "an undo takes back that the seat became %s, also after another conversation was deleted",
  async (seat) => {
    const cluster = await changed(seat);
    expect(cluster.facts("first", "ada")["user:seat"]).toBe(seat ?? undefined);
    cluster.apply(forget("other"));
    expect(await undone(cluster)).toEqual({ "user:seat": "window" });
  },
);

test.each([
  ["aisle", forget("first"), { "user:meal": "fish" }],
  [null, forget("first"), { "user:meal": "fish" }],
  ["aisle", FORGET_USER, {}],
  [null, FORGET_USER, {}],
])(
  "if the seat became %s, its earlier value stays deleted after %j",
  async (seat, command, left) => {
    const cluster = await changed(seat);
    expect(cluster.apply(command).outcome).toBe("ok");
    expect(await undone(cluster)).toEqual(left);
    expect(JSON.stringify([...cluster.state.list("user/")])).not.toContain("window");
  },
);

test.each(["aisle", null])(
  "the value that %s has replaced is dropped when the task completes",
  async (seat) => {
    const cluster = await changed(seat);
    for (const question of cluster.questions()) cluster.answer(question, '"yes"');
    expect(await cluster.settle("t")).toBe(true);
    const { removed, facts } = [...cluster.state.list("user/").values()][0]!;
    expect([removed, facts["user:seat"]?.earlier]).toEqual([undefined, undefined]);
  },
);

test("a fact stays deleted if the task sets it again after its user was forgotten", async () => {
  const cluster = await changed("aisle", "front", "middle");
  cluster.apply(FORGET_USER);
  for (const question of cluster.questions()) cluster.answer(question, '"yes"');
  await cluster.settle("t");
  expect(cluster.facts("first", "ada")).toEqual({});
  for (const question of cluster.questions()) cluster.answer(question, '"yes"');
  await cluster.settle("t");
  expect(cluster.facts("first", "ada")).toEqual({ "user:seat": "middle" });
  expect(await undone(cluster)).toEqual({});
});

test.each([
  ["has set this time", "seat 2", ["seat 2", "bicycle"]],
  ["has not set again", null, ["bicycle"]],
])(
  "after an undo and a retry, a step sees what an earlier one %s",
  async (_name, second, seats) => {
    const bookings = ["seat 1", second];
    const desk = defineAgent({
      name: "desk",
      async step(turn) {
        if (turn.step === 1) {
          const seat = await turn.effect("book", {}, () => bookings.shift(), { undo: () => null });
          return turn.handoff({ to: "desk", facts: seat ? { "user:seats": [seat] } : {} });
        }
        const booked = (turn.facts["user:seats"] ?? []) as readonly string[];
        await turn.effect("look up", {}, () => "free", { readOnly: true });
        if (bookings.length > 0) throw new NonRetryableError("no train");
        return turn.finish({ facts: { "user:seats": [...booked, "bicycle"] } });
      },
    });
    const cluster = new SmallCluster(defineTeam({ name: "t", memory: true, agents: [desk] }));
    cluster.open("t", "Go.", { user: "ada" });
    await cluster.settle("t");
    cluster.apply({ type: "RetryTask", task: "t", request: "r", assign: [] });
    await cluster.settle("t");
    expect(cluster.facts("conversation-of-t", "ada")).toEqual({ "user:seats": seats });
  },
);
