/** Who is asked when an undo fails, or when a call's outcome is unknown. */
import { defineAgent, defineTeam, NonRetryableError } from "triad";
import { beforeEach, expect, test } from "vitest";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";
import { SmallCluster } from "./small-cluster.ts";

beforeEach(() => virtualTime()[Symbol.dispose]);

const clerk = defineAgent({
  name: "clerk",
  retry: { attempts: 1 },
  async step(turn) {
    const undo = (): never => {
      throw new Error("the database is down");
    };
    await turn.effect("hold", {}, () => "room 12", { undo });
    throw new Error("the card was refused");
  },
});

test("the question is for an operator", async () => {
  const cluster = new SmallCluster(defineTeam({ name: "hotel", agents: [clerk] }));
  const task = cluster.say("chat", "A room, please.", { to: "clerk", user: "ada" });
  await cluster.rest();
  const asked = cluster.state.effects(task, 1, 0).find(({ state }) => state === "asked");
  expect(asked?.question).toContain("the database is down");
  expect(asked?.answer?.answeredBy).toBe("staff");

  for (const question of cluster.questions()) cluster.answer(question, "null");
  await cluster.rest();
  expect(cluster.task(task).status).toBe("failed");
});

test("the staff says whether a payment has happened", async () => {
  const pay = (): never => {
    throw new DOMException("too slow", "TimeoutError");
  };
  const cashier = defineAgent({
    name: "cashier",
    step: async (turn) =>
      turn.finish({ output: await turn.effect("pay", {}, pay, { onDoubt: "ask" }) }),
  });
  const cluster = new SmallCluster(defineTeam({ name: "shop", agents: [cashier] }));
  const task = cluster.say("chat", "Pay.", { to: "cashier", user: "ada" });
  await cluster.rest();
  const asked = cluster.state.effects(task, 1, 0).find(({ state }) => state === "asked");
  expect(asked?.answer?.answeredBy).toBe("staff");
});

test("a call that a person has undone is not undone again by mended code", async () => {
  let isBroken = false;
  let undos = 0;
  const booker = defineAgent({
    name: "booker",
    retry: { attempts: 1 },
    async step(turn) {
      if (isBroken) throw new Error("a mistake");
      await turn.effect("hold", {}, () => (isBroken = true), { undo: () => undos++ });
      throw new Error("the card was refused");
    },
  });
  const cluster = new SmallCluster(defineTeam({ name: "hotel", agents: [booker] }));
  const task = cluster.say("chat", "A room, please.");
  await cluster.rest();
  const [question] = cluster.questions();
  expect(question?.text).toContain("throws: a mistake");

  isBroken = false;
  cluster.answer(question!, "null");
  await cluster.rest();
  expect([cluster.task(task).status, undos]).toEqual(["failed", 0]);
});

test("a failed undo runs again with its key, and its question names the call and the latest error", async () => {
  const keys: string[] = [];
  let problem: string | undefined = "the key has expired";
  let others = 0;
  const release = (_room: unknown, key: string): void => {
    keys.push(key);
    if (problem !== undefined) throw new Error(problem);
  };
  const booker = defineAgent({
    name: "booker",
    async step(turn) {
      await turn.effect("car", {}, () => "car 3", { undo: () => others++ });
      await turn.effect("hotel", { city: "Rome" }, () => ({ room: 12 }), { undo: release });
      throw new NonRetryableError("no flight");
    },
  });
  const cluster = new SmallCluster(defineTeam({ name: "travel", agents: [booker] }));
  const task = cluster.say("chat", "A trip, please.");
  const retry = async (): Promise<void> => {
    cluster.decide(cluster.questions()[0]!, { kind: "repeat" });
    await cluster.rest();
  };
  await cluster.rest();
  expect(cluster.questions()[0]?.text).toMatch(
    /has expired.*"retry".*\nCall: hotel \{"city":"Rome"\}\nResult: \{"room":12\}$/,
  );

  problem = "the hotel is closed";
  await retry();
  expect(cluster.questions().map(({ text }) => text)).toEqual([
    expect.stringMatching(/^[^\n]*is closed[^\n]*\nCall: [^\n]*\nResult: [^\n]*$/),
  ]);

  problem = undefined;
  await retry();
  expect([cluster.task(task).status, cluster.questions()]).toEqual(["failed", []]);
  expect([keys.length, new Set(keys).size, others]).toEqual([7, 1, 1]);
});
