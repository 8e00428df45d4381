/** Triad does not repeat a write that lacks its idempotency key. The bank and the model are simulated. */
import { setTimeout as pause } from "node:timers/promises";
import { NonRetryableError, type ToolCallContext, type Turn } from "triad";
import { describe, expect, test } from "vitest";
import { clusterOf } from "../../packages/agent-worker/test/support/replays.ts";
import { calling, inputSchema, openScene } from "./chat-scene.ts";
import { runEffect, runJob, runTool } from "./failing-calls.ts";
import { HttpBank } from "./http-bank.ts";
import { Shop } from "./shop.ts";
import { SmallCluster, teamOf } from "./small-cluster.ts";

async function send(bank: HttpBank, method = "POST", path = "/orders"): Promise<unknown> {
  const response = await fetch(bank.url + path, { method });
  if (!response.ok) throw new Error(`the bank says ${response.status}`);
  return response.json();
}

const PAY = { calls: [{ name: "pay", input: {} }] };

describe("an effect without a key", () => {
  test.each([504, "reset", "cut"] as const)("asks an operator after %s", async (fault) => {
    const bank = await HttpBank.start();
    bank.next.push(fault);
    const { status, chat } = await runEffect(() => send(bank));
    expect([status, bank.keys.length]).toEqual(["waiting", 1]);
    const [question] = clusterOf(chat).leader.waiting();
    expect(question).toMatchObject({ name: "pay", answeredBy: "staff" });
  });

  test("gives its error to code that catches it", async () => {
    const bank = await HttpBank.start("reset");
    const { output } = await runJob((turn) =>
      turn.effect("order", {}, () => send(bank)).catch(() => "caught"),
    );
    expect([output, bank.keys.length]).toEqual(['"caught"', 1]);
  });

  test.each([
    ["429", 429, "POST", {}],
    ["503", 503, "POST", {}],
    ["a PUT", 504, "PUT", {}],
    ["`readOnly`", 504, "POST", { readOnly: true }],
    ["`retry`", 504, "POST", { retry: {} }],
    ["`onDoubt`", 504, "POST", { onDoubt: "sameKey" }],
  ] as const)("is repeated with %s", async (_name, fault, method, options) => {
    const bank = await HttpBank.start();
    bank.next.push(fault);
    const { status } = await runEffect(() => send(bank, method), options);
    expect([status, bank.keys.length]).toEqual(["completed", 2]);
  });

  test("is repeated if it sends the key of its step", async () => {
    const bank = await HttpBank.start();
    bank.next.push(504);
    const { status } = await runJob((turn) => {
      const { idempotencyKey } = turn;
      return turn.effect("pay", {}, () => bank.pay(idempotencyKey));
    });
    expect([status, bank.payments.length]).toEqual(["completed", 1]);
  });

  test("asks if its POST has succeeded, and its function has then thrown", async () => {
    const bank = await HttpBank.start();
    const { status } = await runEffect(async () => {
      await send(bank);
      throw new Error("the database is away");
    });
    expect([status, bank.keys.length]).toEqual(["waiting", 1]);
  });

  test.each([
    ["a token refresh", [undefined, 504], ["POST", "GET"]],
    ["an error report", [504, undefined], ["GET", "POST"]],
  ] as const)("does not ask because of %s", async (_name, faults, methods) => {
    const bank = await HttpBank.start();
    bank.next.push(...faults);
    const { status } = await runEffect(async () => {
      const errors: unknown[] = [];
      for (const method of methods) await send(bank, method).catch((error) => errors.push(error));
      if (errors.length > 0) throw errors[0];
    });
    expect(status).toBe("completed");
  });

  test("is not repeated to get a result for its undo", async () => {
    const bank = await HttpBank.start("reset");
    const { status } = await runEffect(
      () => send(bank),
      { undo: () => undefined },
      { retry: { attempts: 1 } },
    );
    expect([status, bank.keys.length]).toEqual(["waiting", 1]);
  });

  test("asks after a crash, and is made again if the operator says so", async () => {
    const bank = await HttpBank.start();
    bank.next.push("silence");
    const cluster = new SmallCluster(
      teamOf(["job"], async (turn) => {
        await turn.effect("order", {}, () => send(bank));
        return turn.finish();
      }),
    );
    cluster.open("t", "Go.");
    const settling = cluster.settle("t");
    await expect.poll(() => bank.keys.length).toBe(1);
    await expect.poll(() => cluster.state.effect("t", 1, 0, 1)?.isKeyless).toBe(true);
    cluster.lose();
    expect([await settling, cluster.questions().length, bank.keys.length]).toEqual([false, 1, 1]);
    const verdict = { kind: "repeat" } as const;
    cluster.apply({ type: "EffectResolved", task: "t", n: 1, verdict, request: "r", assign: [] });
    expect([await cluster.settle("t"), bank.keys.length]).toEqual([true, 2]);
  });

  test("says so in the intents of its later calls", async () => {
    const bank = await HttpBank.start();
    const cluster = new SmallCluster(
      teamOf(["job"], async (turn) => {
        for (const n of [1, 2]) await turn.effect("order", n, () => send(bank));
        return turn.finish();
      }),
    );
    const intents: unknown[] = [];
    cluster.asSent = (command) => {
      if (command.type === "EffectIntended") intents.push([command.n, command.isKeyless]);
      return command;
    };
    cluster.open("t", "Go.");
    await cluster.settle("t");
    expect(intents).toEqual([
      [1, undefined],
      [1, true],
      [2, true],
    ]);
  });
});

test("an undo without a key gets one try after a lost response", async () => {
  const bank = await HttpBank.start(504);
  const { chat } = await runJob(async (turn) => {
    await turn.effect("book", {}, () => "room", { undo: () => send(bank) });
    throw new NonRetryableError("no flight");
  });
  expect(bank.keys).toHaveLength(1);
  expect(clusterOf(chat).leader.waiting()[0]?.question).toContain("The undo may have happened");
});

describe("a tool without a key", () => {
  test("is not repeated after a crash, and its model is told", async () => {
    const bank = await HttpBank.start("silence");
    const shop = new Shop({ pay: { execute: () => send(bank) } });
    const ordering = shop.order([["pay"]]);
    await expect.poll(() => shop.cluster.state.effect("message 1", 1, 0, 2)?.isKeyless).toBe(true);
    await expect.poll(() => bank.keys.length).toBe(1);
    shop.cluster.lose();
    await ordering;
    expect(bank.keys).toHaveLength(1);
    expect(shop.lastRequest).toContain("outcome is unknown");
  });

  test('with `onError: "fail"`, asks an operator before the next attempt', async () => {
    const bank = await HttpBank.start(504);
    const { status } = await runTool(() => 0, { execute: () => send(bank), onError: "fail" });
    expect([status, bank.keys.length]).toEqual(["waiting", 1]);
  });
});

describe("a caught error", () => {
  const payOrSayWhy = (bank: HttpBank) => (key: string) =>
    bank.pay(key).catch((error: Error) => ({ error: error.message }));

  test.each([
    [504, 1],
    ["reset", 1],
    [402, 2],
    [undefined, 2],
  ] as const)("after %s, the model's two calls have %i keys", async (fault, count) => {
    const bank = await HttpBank.start();
    bank.next.push(fault);
    await runTool(payOrSayWhy(bank), {}, {}, [PAY, PAY, "Done."]);
    expect(new Set(bank.keys).size).toBe(count);
  });

  test('keeps the key with `onDoubt: "ask"` too', async () => {
    const bank = await HttpBank.start();
    bank.next.push(504);
    await runTool(payOrSayWhy(bank), { onDoubt: "ask" }, {}, [PAY, PAY, "Done."]);
    expect([bank.keys.length, bank.payments.length]).toEqual([2, 1]);
  });

  test("keeps the key only until a call has a response", async () => {
    const bank = await HttpBank.start();
    bank.next.push(504);
    await runTool(payOrSayWhy(bank), {}, {}, [PAY, PAY, PAY, "Done."]);
    expect([bank.keys.length, bank.payments.length]).toEqual([3, 2]);
  });

  test.each([
    [[504, 409], "failed", [{ id: "receipt" }]],
    [[504, 409, 504, 409], "waiting", []],
  ] as const)(
    "is never passed to an undo: after %j, the task is %s",
    async (faults, end, undone) => {
      const bank = await HttpBank.start();
      bank.next.push(...faults);
      const undos: unknown[] = [];
      const model = (): typeof PAY => {
        if (bank.keys.length > 0) throw new NonRetryableError("no answer");
        return PAY;
      };
      const undo = (result: unknown): number => undos.push(result);
      const { status } = await runTool(payOrSayWhy(bank), { undo, onDoubt: "sameKey" }, {}, model);
      expect([status, undos, bank.payments.length]).toEqual([end, undone, 1]);
      expect(bank.next).toEqual([]);
    },
  );

  async function payInLoop(turn: Turn, pay: (key: string) => unknown, options = {}): Promise<void> {
    const call = (): Promise<unknown> => turn.effect("pay", {}, pay, { retryForMs: 1, ...options });
    await call().catch(call);
  }

  test.each([
    [{ kind: "done", value: '"receipt"' }, 1, ["receipt"]],
    [{ kind: "repeat" }, 2, ["second", "first"]],
  ] as const)("in a loop without an `id` asks: %j", async (verdict, keyCount, undone) => {
    const keys: string[] = [];
    const undos: unknown[] = [];
    const pay = async (key: string): Promise<string> => {
      if (keys.push(key) > 1) return key === keys[0] ? "first" : "second";
      // The first try outlasts `retryForMs`, so that Triad does not repeat it at once.
      await pause(5);
      throw new DOMException("too slow", "TimeoutError");
    };
    const cluster = new SmallCluster(
      teamOf(["job"], async (turn) => {
        await payInLoop(turn, pay, { undo: (result: unknown) => undos.push(result) });
        throw new NonRetryableError("no stock");
      }),
    );
    cluster.open("t", "Go.");
    await cluster.settle("t");
    expect(cluster.questions().map(({ text }) => text)).toEqual([
      expect.stringContaining("The outcome of an equal call of this step (effect 1) is unknown"),
    ]);
    cluster.apply({ type: "EffectResolved", task: "t", n: 2, verdict, request: "r", assign: [] });
    await cluster.settle("t");
    expect([new Set(keys).size, undos]).toEqual([keyCount, undone]);
  });

  test("in a loop with an `id` asks if the effect sends no key", async () => {
    const bank = await HttpBank.start(504);
    const { status } = await runJob((turn) => payInLoop(turn, () => send(bank), { id: "7" }));
    expect([status, bank.keys.length]).toEqual(["waiting", 1]);
  });

  test("in a chat agent's tool keeps the key too", async () => {
    const bank = await HttpBank.start();
    bank.next.push(504);
    const execute = (_input: object, { key }: ToolCallContext) => payOrSayWhy(bank)(key);
    const { conversation } = openScene({
      model: [calling("pay"), calling("pay"), "Done."],
      tools: () => ({ pay: { inputSchema, execute } }),
    });
    await conversation.say("Pay.");
    expect([bank.keys.length, bank.payments.length]).toEqual([2, 1]);
  });
});
