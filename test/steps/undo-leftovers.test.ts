/**
 * After an undo, each call is undone, or was never made, or a person is asked about it by name. And
 * the conversation does not claim what was undone.
 */

import { describe, expect, test } from "vitest";
import { z } from "zod";
import {
  defineTool,
  type EffectOptions,
  type StepAgentOptions,
  type Turn,
} from "../../packages/agent-worker/src/index.ts";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";
import { keys } from "../../packages/coordinator/src/rules/state/records/keys.ts";
import { SmallCluster, teamOf } from "./small-cluster.ts";

const ONCE = { retry: { attempts: 1 } };
const timeout = (): Error => new DOMException("no answer came", "TimeoutError");
const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
const hold = (turn: Turn, held: Set<string>, what: string): Promise<string> =>
  turn.effect("hold", { what }, () => held.add(what) && what, {
    undo: (one: string) => held.delete(one),
  });

async function ran(
  step: StepAgentOptions["step"],
  more: Partial<StepAgentOptions> = ONCE,
  names = ["one"],
): Promise<SmallCluster> {
  const cluster = new SmallCluster(teamOf(names, step, more));
  cluster.open("t", "book", { conversation: "chat" });
  await cluster.settle("t");
  return cluster;
}

const retry = (cluster: SmallCluster, request = "r"): Promise<boolean> => {
  cluster.apply({ type: "RetryTask", task: "t", request, assign: [] });
  return cluster.settle("t");
};
const asked = (cluster: SmallCluster): readonly string[] =>
  cluster.questions().map(({ text }) => text);

describe("a charge whose answer is lost", () => {
  /** The service charges once for each key. @param answers what it does after each call, in turn */
  async function charging(
    answers: readonly (Error | "answers")[],
    options: EffectOptions = {},
    attempts = 1,
  ) {
    const charges = new Set<string>();
    const left = [...answers];
    const charge = (key: string): string => {
      charges.add(key);
      const answer = left.length > 1 ? left.shift() : left[0];
      if (answer !== "answers") throw answer;
      return key;
    };
    const cluster = await ran(
      async (turn) => {
        await turn.effect("charge", {}, charge, {
          ...options,
          undo: (key: string) => charges.delete(key),
        });
        throw new Error("no room");
      },
      { retry: { attempts } },
    );
    return { cluster, charges };
  }

  test.each([
    ["twice", [timeout(), timeout(), "answers"]],
    ["and the service is then busy", [timeout(), new Error("429"), "answers"]],
  ] as const)(
    "%s is undone once the service answers, and a retry uses a new key",
    async (_how, answers) => {
      const { cluster, charges } = await charging(answers);
      expect([cluster.task("t").status, charges.size]).toEqual(["failed", 0]);
      expect([
        await retry(cluster),
        charges.size,
        cluster.state.effect("t", 1, 0, 1)?.round,
      ]).toEqual([true, 0, 1]);
    },
  );

  test("for good is left to a person", async () => {
    const { cluster } = await charging([timeout()]);
    expect(asked(cluster)).toEqual([
      expect.stringMatching(/^"charge" \(effect 1\) could not be undone: it may have happened/),
    ]);
    for (const question of cluster.questions()) cluster.answer(question, "null");
    expect([await cluster.settle("t"), cluster.task("t").status]).toEqual([true, "failed"]);
  });

  test("is not made again under a new key only to undo it", async () => {
    const { cluster, charges } = await charging([timeout(), "answers"], { onDoubt: "repeat" });
    expect([charges.size, asked(cluster)]).toEqual([
      1,
      [expect.stringMatching(/"charge".*may have happened/)],
    ]);
  });

  test("is named although a later try under a new key was undone", async () => {
    const { cluster, charges } = await charging([timeout(), "answers"], { onDoubt: "repeat" }, 2);
    expect([charges.size, asked(cluster)]).toEqual([
      1,
      [
        expect.stringMatching(
          /"charge".*only its last try is undone. Each earlier try had another key/,
        ),
      ],
    ]);
  });

  test("needs nobody if `certain` says that it did not happen", async () => {
    expect((await charging([timeout()], { certain: () => true })).cluster.task("t").status).toBe(
      "failed",
    );
  });
});

test("a step with 256 effects is undone, retried and undone again", async () => {
  const held = new Set<string>();
  let made = 0;
  const cluster = await ran(async (turn) => {
    await Promise.all(Array.from({ length: 256 }, (_, seat) => hold(turn, held, `seat ${seat}`)));
    made = Math.max(made, held.size);
    throw new Error("declined");
  });
  expect([cluster.task("t").error?.message, made, held.size]).toEqual([
    expect.stringMatching(/declined$/),
    256,
    0,
  ]);
  made = 0;
  expect([await retry(cluster), cluster.task("t").error?.message, made, held.size]).toEqual([
    true,
    expect.stringMatching(/declined$/),
    256,
    0,
  ]);
});

test("each undo has the time limit for itself, and a person is asked about one that hangs", async () => {
  using _time = virtualTime();
  const held = new Set(["a", "b", "c", "stuck"]);
  const cluster = await ran(
    async (turn) => {
      const undo = (room: string) =>
        room === "stuck" ? new Promise(() => undefined) : pause(150).then(() => held.delete(room));
      await Promise.all(
        ["a", "b", "stuck", "c"].map((room) => turn.effect("hold", { room }, () => room, { undo })),
      );
      throw new Error("declined");
    },
    { ...ONCE, timeoutMs: 400 },
  );
  expect([[...held], asked(cluster)]).toEqual([
    ["stuck"],
    [expect.stringMatching(/\(effect 3\).*did not end within 400 ms/)],
  ]);
});

test("an undo waits for code that takes a while to reach its calls", async () => {
  using _time = virtualTime();
  const held = new Set<string>();
  const cluster = await ran(async (turn) => {
    await pause(200);
    await hold(turn, held, "room");
    throw new Error("declined");
  });
  expect([cluster.task("t").status, held.size]).toEqual(["failed", 0]);
});

test("a person is asked if the undo loses its thread again and again", async () => {
  const cluster = await ran(async (turn) =>
    turn.finish({ output: await turn.ask(await hold(turn, new Set(), "room")) }),
  );
  cluster.onCommand = () => cluster.lose();
  cluster.apply({ type: "EndTask", task: "t", status: "cancelled", assign: [] });
  expect(await cluster.settle("t")).toBe(false);
  const [question] = cluster.questions().filter(({ text }) => text.includes("could not undo"));
  expect(question?.text).toMatch(/lost its worker.*"hold" \(effect 1\)/);
  if (question !== undefined) cluster.answer(question, "null");
  expect(cluster.task("t").status).toBe("cancelled");
});

test("a person is asked about a call that is no longer in the code, and the others are undone", async () => {
  const held = new Set<string>();
  let booked = ["room", "car"];
  const cluster = await ran(async (turn) => {
    for (const what of booked) await hold(turn, held, what);
    return turn.finish({ output: await turn.ask("Pay?") });
  });
  booked = ["room"];
  cluster.apply({ type: "EndTask", task: "t", status: "cancelled", assign: [] });
  expect(await cluster.settle("t")).toBe(false);
  expect([[...held], asked(cluster)]).toEqual([
    ["car"],
    [expect.stringMatching(/^"hold" \(effect 2\).*does not make this call any more/)],
  ]);
});

test("a person is asked if the agent of an earlier step has left the team", async () => {
  const step: StepAgentOptions["step"] = async (turn) =>
    turn.agent === "rooms"
      ? turn.handoff({ to: "cashier", output: await hold(turn, new Set(), "room") })
      : turn.finish({ output: await turn.ask("Pay?") });
  const cluster = await ran(step, ONCE, ["rooms", "cashier"]);
  cluster.remove(keys.agent("rooms"));
  cluster.apply({ type: "EndTask", task: "t", status: "cancelled", assign: [] });
  expect(asked(cluster)).toEqual([
    expect.stringMatching(/"rooms" is no longer in the team.*"hold" \(effect 1\)/),
  ]);
});

describe("an agent that gives back what another call reserved", () => {
  const done: string[] = [];
  let isDown = true;
  const team = (seller: StepAgentOptions["step"]): StepAgentOptions["step"] => {
    [done.length, isDown] = [0, true];
    return async (turn) => {
      if (turn.agent === "seller") return seller(turn);
      if (turn.agent === "courier" && turn.input === "bicycle" && isDown) throw new Error("no van");
      return turn.finish({
        output: await turn.effect("do", {}, () => done.push(`${turn.agent} ${turn.input}`)),
      });
    };
  };
  const names = ["seller", "stock", "courier"];

  test("makes the failure final", async () => {
    const seller = team(async (turn) => {
      await turn.call("stock", { input: "reserve" });
      await turn.call("courier", { input: "bicycle" }).catch(async (error: unknown) => {
        await turn.call("stock", { input: "give back" });
        throw error;
      });
      return turn.finish({ output: "shipped" });
    });
    const cluster = await ran(seller, ONCE, names);
    isDown = false;
    expect([await retry(cluster), cluster.task("t").status, done]).toEqual([
      true,
      "failed",
      ["stock reserve", "stock give back"],
    ]);
  });

  test("is not confused with a loop that goes on to its next item", async () => {
    const seller = team(async (turn) => {
      const errors: unknown[] = [];
      for (const input of ["bicycle", "bell"]) {
        await turn.call("stock", { input });
        await turn.call("courier", { input }).catch((error: unknown) => errors.push(error));
      }
      if (errors.length > 0) throw new AggregateError(errors);
      return turn.finish({ output: "shipped" });
    });
    const cluster = await ran(seller, ONCE, names);
    isDown = false;
    expect([await retry(cluster), cluster.task("t").output, done.at(-1)]).toEqual([
      true,
      "shipped",
      "courier bicycle",
    ]);
  });
});

describe("the conversation of an undone booking", () => {
  async function hotel(): Promise<{
    readonly cluster: SmallCluster;
    readonly undoneWith: unknown[];
  }> {
    const undoneWith: unknown[] = [];
    let rooms = 11;
    const team = teamOf(
      ["greeter", "rooms", "cashier", "desk"],
      async (turn) => {
        if (turn.agent === "greeter")
          return turn.handoff({ to: "rooms", facts: { guest: "Ada", view: "yard" } });
        if (turn.agent === "desk")
          return turn.finish({
            output: turn.messages(),
            facts: turn.input === "late" ? { checkIn: "late", guest: "Bob" } : {},
          });
        if (turn.agent === "cashier") {
          if (
            (await turn.ask(`Pay for ${turn.facts.room}?`, { id: `${turn.facts.room}` })) === "no"
          )
            throw new Error("declined");
          return turn.finish({ output: turn.facts.room });
        }
        const room = await turn.effect("hold", { guest: turn.facts.guest }, () => ++rooms, {
          undo: () => undoneWith.push(turn.facts),
        });
        return turn.handoff({
          to: "cashier",
          output: `I hold room ${room}.`,
          facts: { room, view: "sea", checkIn: "noon" },
        });
      },
      ONCE,
    );
    const cluster = new SmallCluster(team);
    cluster.open("t", "a room", { conversation: "chat" });
    await cluster.settle("t");
    cluster.open("other", "late", { conversation: "chat", to: "desk" });
    await cluster.settle("other");
    for (const question of cluster.questions()) cluster.answer(question, '"no"');
    await cluster.settle("t");
    return { cluster, undoneWith };
  }

  test("has its earlier facts again, keeps those of others, and tells the next model", async () => {
    const { cluster, undoneWith } = await hotel();
    expect([undoneWith, cluster.facts("chat")]).toEqual([
      [{ guest: "Ada", view: "yard" }],
      { guest: "Bob", view: "yard", checkIn: "late" },
    ]);
    cluster.open("next", "What do I have?", { conversation: "chat", to: "desk" });
    await cluster.settle("next");
    expect(JSON.parse(String(cluster.task("next").output)).at(-1).content).toMatch(
      /The task failed, so these calls are undone.*\n.*rooms called hold/,
    );
  });

  test("has the new room after a retry, and so has the step that pays for it", async () => {
    const { cluster } = await hotel();
    await retry(cluster);
    expect(asked(cluster)).toEqual(["Pay for 13?"]);
    for (const question of cluster.questions()) cluster.answer(question, '"yes"');
    expect([
      await cluster.settle("t"),
      cluster.task("t").output,
      cluster.facts("chat").room,
    ]).toEqual([true, "13", 13]);
  });
});

describe("two orders of one conversation", () => {
  /**
   * `booker` books the order, `scribe` repeats that in a fact, and `cashier` asks before it pays.
   */
  function shop(paid: unknown[] = [], bank = { isDown: false }): SmallCluster {
    const step: StepAgentOptions["step"] = async (turn) => {
      const { order } = turn.facts;
      if (turn.agent === "desk") return turn.finish();
      if (turn.agent === "booker")
        return turn.handoff({
          to: "scribe",
          facts: { booked: await hold(turn, new Set(), String(order)) },
        });
      if (turn.agent === "scribe")
        return turn.handoff({ to: "cashier", facts: { letter: `${turn.facts.booked} is booked` } });
      await turn.ask("Pay this order?");
      if (bank.isDown) throw new Error("the bank is down");
      return turn.finish({
        output: await turn.effect("pay", {}, () => paid.push([order, turn.facts.letter])),
      });
    };
    return new SmallCluster(teamOf(["booker", "scribe", "cashier", "desk"], step, ONCE));
  }
  const order = (
    cluster: SmallCluster,
    task: string,
    what: string,
    to = "booker",
  ): Promise<boolean> => {
    cluster.open(task, "order", { conversation: "chat", facts: { order: what }, to });
    return cluster.settle(task);
  };

  test.each([
    ["a", "b"],
    ["b", "a"],
  ])("leave no fact behind if %s is cancelled before %s", async (...tasks) => {
    const cluster = shop();
    await order(cluster, "a", "lamp");
    await order(cluster, "b", "sofa");
    for (const task of tasks) {
      cluster.apply({ type: "EndTask", task, status: "cancelled", assign: [] });
      await cluster.settle(task);
    }
    expect(cluster.facts("chat")).toEqual({ order: "sofa" });
  });

  test("are not confused by a retry that keeps an approval", async () => {
    const [paid, bank] = [[], { isDown: true }];
    const cluster = shop(paid, bank);
    await order(cluster, "t", "lamp");
    for (const question of cluster.questions()) cluster.answer(question, '"yes"');
    await cluster.settle("t");
    await order(cluster, "other", "sofa", "desk");
    bank.isDown = false;
    expect([await retry(cluster), paid]).toEqual([true, [["lamp", "lamp is booked"]]]);
  });
});

test("a failure is final if the step asks a person first, and then gives something back", async () => {
  let tries = 0;
  const cluster = await ran(async (turn) => {
    await turn.effect("reserve", {}, () => undefined);
    await turn
      .effect("ship", {}, () => (++tries === 1 ? Promise.reject(new Error("no van")) : undefined))
      .catch(async (error: unknown) => {
        await turn.ask("Give it back?");
        await turn.effect("give back", {}, () => undefined);
        throw error;
      });
    return turn.finish({ output: "shipped" });
  });
  for (const question of cluster.questions()) cluster.answer(question, '"yes"');
  await cluster.settle("t");
  expect([await retry(cluster), cluster.task("t").status, tries]).toEqual([true, "failed", 1]);
});

describe("a tool that has asked a person and then timed out", () => {
  /** The step continues after the tool's error and fails later, so an operator undoes the charge. */
  async function undoCharge() {
    const world = { asks: true, catches: true, isDown: true };
    const keysSeen = new Set<string>();
    const charges = new Set<string>();
    const charge = defineTool({
      description: "Charges the card.",
      inputSchema: z.object({}),
      retry: { attempts: 1 },
      async execute(_input, { turn, key }) {
        if (world.asks) await turn.ask("Charge the card?");
        // The service replays its response for a key that it knows.
        if (keysSeen.has(key)) return key;
        keysSeen.add(key);
        charges.add(key);
        if (world.isDown) throw timeout();
        return key;
      },
      undo: (key: string) => charges.delete(key),
    });
    const cluster = await ran(
      async (turn) => {
        const options = { toolCallId: "call", messages: [] };
        try {
          await turn.tools({ charge }).charge.execute({}, options as never);
        } catch (error) {
          if (!world.catches) throw error;
        }
        await turn.effect("ship", {}, () => {
          if (world.isDown) throw new Error("no van");
        });
        return turn.finish();
      },
      { retry: { attempts: 2, backoffMs: 1 } },
    );
    for (const question of cluster.questions()) cluster.answer(question, '"yes"');
    await cluster.settle("t");
    expect(asked(cluster)).toEqual([expect.stringContaining("could not be undone")]);
    charges.clear();
    for (const question of cluster.questions()) cluster.answer(question, "null");
    await cluster.settle("t");
    expect([cluster.task("t").status, keysSeen.size]).toEqual(["failed", 1]);
    world.isDown = false;
    return { cluster, world, charges };
  }

  test("stays failed in a retry, also if it no longer asks", async () => {
    const { cluster, world, charges } = await undoCharge();
    world.asks = false;
    await retry(cluster);
    expect([cluster.task("t").status, charges.size]).toEqual(["completed", 0]);
  });

  test("gets a new key if a later attempt repeats it", async () => {
    const { cluster, world, charges } = await undoCharge();
    world.catches = false;
    await retry(cluster);
    expect([cluster.task("t").status, charges.size]).toEqual(["completed", 1]);
  });
});
