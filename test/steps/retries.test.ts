/** A call is tried again before its step or its model gets the error. The services are simulated. */
import { freePorts } from "@triad/testkit";
import { type EffectOptions, NonRetryableError, type Turn } from "triad";
import { describe, expect, test } from "vitest";
import { clusterOf } from "../../packages/agent-worker/test/support/replays.ts";
import { failAtFirst, runEffect, runJob, runTool } from "./failing-calls.ts";
import { HttpBank } from "./http-bank.ts";
import { CLIENTS } from "./http-clients.ts";
import { SmallCluster, teamOf } from "./small-cluster.ts";

/** An agent whose effects get no default retries. */
const ONE_TRY = { retry: { attempts: 1 } };
const BUSY = Object.assign(new Error("busy"), { status: 503 });
const BUG = new TypeError("no such column");
const DEADLOCK = new Error("deadlock");
const TIMEOUT = new DOMException("too slow", "TimeoutError");

const sumBackoffs = (tries: readonly { retryAt: number; endedAt: number }[]): number =>
  tries.reduce((sum, { retryAt, endedAt }) => sum + retryAt - endedAt, 0);

describe.each(Object.entries(CLIENTS))(
  "%s, with its own retries and wrapped errors,",
  (_name, client) => {
    const pay = (bank: HttpBank, key?: string, retries = 1): Promise<unknown> =>
      client(bank, { ...(key && { key }), retries }).catch(() => {
        throw new Error("The payment has failed.");
      });

    test("pays once through lost answers, and the step sees no error", async () => {
      const bank = await HttpBank.start();
      bank.next.push(504, "reset", 409, "cut", 503);
      const { output } = await runJob((turn) =>
        turn.effect("pay", {}, (key) => pay(bank, key)).catch(() => "caught"),
      );
      expect([output, bank.payments.length]).toEqual([expect.stringContaining("receipt"), 1]);
    });

    test("outlives a refused connection and a 429 without a key, and waits as it is told", async () => {
      const bank = await HttpBank.start();
      const ports = [await freePorts(), bank.port, bank.port];
      bank.next.push(429);
      bank.retryAfter = "20";
      const { status, tries } = await runEffect(() =>
        pay(Object.assign(bank, { port: ports.shift() }), undefined, 0),
      );
      const isLong = tries.map(({ retryAt, endedAt }) => retryAt - endedAt >= 20_000);
      expect([status, isLong]).toEqual(["completed", [false, true]]);
    });

    test("gets no default tries without a key if any request may have paid", async () => {
      const bank = await HttpBank.start(503);
      bank.next.push(504);
      const { output, tries } = await runJob((turn) =>
        turn.effect("pay", {}, () => pay(bank)).catch(() => "caught"),
      );
      expect([output, tries]).toEqual(['"caught"', []]);
    });

    test.each([{ onDoubt: "ask" }, { onDoubt: "repeat" }, { needsApproval: true }])(
      "is not run again after a lost answer, with `retry` and %j",
      async (options) => {
        const bank = await HttpBank.start(429);
        bank.next.push(504);
        const keys: string[] = [];
        await runTool((key) => keys.push(key) && pay(bank, key), { retry: {}, ...options });
        expect([keys.length, bank.payments.length]).toEqual([1, 1]);
      },
    );

    test.each([
      [{}, 1],
      [{ retry: {} }, 2],
    ])('with "ask" and %j, sends %i requests before it asks', async (options, count) => {
      const bank = await HttpBank.start(504);
      bank.next.push(429);
      const { status } = await runEffect((key) => pay(bank, key, 0), {
        onDoubt: "ask",
        ...options,
      });
      expect([status, bank.keys.length]).toEqual(["waiting", count]);
    });

    test('with "ask", asks nobody about a declined card', async () => {
      const bank = await HttpBank.start(402);
      const { status } = await runEffect(() => pay(bank), { onDoubt: "ask" });
      expect([status, bank.keys.length]).toEqual(["failed", 1]);
    });
  },
);

describe("default tries", () => {
  test("last a minute, stand in the tree, and leave no further attempt", async () => {
    const { call, keys } = failAtFirst(BUSY);
    const { status, rows, tries } = await runEffect(call);
    expect([status, keys.length, new Set(keys).size]).toEqual(["failed", 9, 1]);
    expect(sumBackoffs(tries)).toSatisfy((ms: number) => ms >= 61_750 && ms < 77_200);
    expect(rows.slice(2, 4)).toMatchObject([
      { depth: 2, name: "pay", failures: 9 },
      { depth: 3, name: "try 1", text: "busy", note: expect.stringMatching(/^next try at \d/) },
    ]);
  });

  test.each([
    ["a bug", new TypeError("a bug"), {}, 3],
    ["an agent with two attempts", BUSY, { retry: { attempts: 2 } }, 2],
    ["an agent with one attempt", BUSY, { retry: { attempts: 1 } }, 1],
  ])("add nothing for %s", async (_what, error, agent, count) => {
    const { call, keys } = failAtFirst(error);
    await runEffect(call, {}, agent);
    expect(keys).toHaveLength(count);
  });

  test.each([
    [{ attempts: 3, backoffMs: 200 }, 9],
    [{ attempts: 5, backoffMs: 0 }, 9],
    [{ attempts: 12 }, 12],
  ])("last at least a minute if the agent has the `retry` %j", async (retry, count) => {
    const { call, keys } = failAtFirst(BUSY);
    const { tries } = await runEffect(call, {}, { retry });
    expect(keys).toHaveLength(count);
    expect(sumBackoffs(tries)).toBeGreaterThanOrEqual(61_750);
  });

  test("hold for the 529 of an overloaded provider, without a key", async () => {
    const bank = await HttpBank.start();
    bank.next.push(529, 529, 529, 529);
    const { status } = await runEffect(() => bank.pay("none"));
    expect([status, bank.payments.length]).toEqual(["completed", 1]);
  });

  test("are none for a model's tool, or for a declined card", async () => {
    const bank = await HttpBank.start(402);
    expect((await runEffect((key) => bank.pay(key))).tries).toEqual([]);
    expect((await runTool(failAtFirst(BUSY, 1).call, {})).read).toContain("busy");
  });

  test.each(["before", "after"])("end for a POST without the key %s the error", async (when) => {
    const [bank, other] = [await HttpBank.start(503), await HttpBank.start()];
    const post = (): Promise<unknown> => other.pay("none", "/other");
    const { error } = await runEffect((key) =>
      when === "before" ? post().then(() => bank.pay(key)) : bank.pay(key).finally(post),
    );
    expect(error?.message).toMatch(/503.*no default retries.*POST \S+\/other.*`retry`/);
    expect(bank.keys).toHaveLength(3);
  });

  test("hold for each row, whatever has happened to the one before", async () => {
    const rows = [99, 99, 1, 4].map((times) => failAtFirst(BUSY, times));
    await runJob(async (turn) => {
      for (const [i, { call }] of rows.entries()) await turn.effect("row", i, call).catch(String);
    });
    expect(rows.map(({ keys }) => keys.length)).toEqual([9, 9, 2, 5]);
  });

  test.each([
    [BUSY, 6, "failed"],
    [DEADLOCK, 3, "waiting"],
    [new NonRetryableError("never"), 1, "waiting"],
  ])("hold for an undo with %s", async (error, count, end) => {
    const { call, keys } = failAtFirst(error, 5);
    const { status } = await runJob(async (turn) => {
      await turn.effect("book", {}, () => "room", { undo: (_room, key) => call(key) });
      throw new NonRetryableError("no flight");
    });
    expect([keys.length, status]).toEqual([count, end]);
  });

  test("hold for an agent elsewhere that refuses the connection", async () => {
    const address = `http://127.0.0.1:${await freePorts()}`;
    const { error, tries } = await runJob((turn) => turn.call(address, { input: "Check." }));
    expect([error?.code, tries.length]).toEqual(["TRIAD_CALL_FAILED", 8]);
  });
});

describe("`retry`", () => {
  test.each([DEADLOCK, TIMEOUT])("gives exactly its tries after %s", async (error) => {
    const { call, keys } = failAtFirst(error);
    await runEffect(call, { retry: { attempts: 4 } });
    expect([keys.length, new Set(keys).size]).toEqual([4, 1]);
  });

  test.each([{}, { once: true }, { readOnly: true }])(
    "hides errors of a tool with %j",
    async (tool) => {
      const { call, keys } = failAtFirst(TIMEOUT, 2);
      const { read } = await runTool(call, { retry: { attempts: 3 }, ...tool });
      expect([read, new Set(keys).size]).toEqual([expect.stringContaining('"value":"paid"'), 1]);
    },
  );

  test("does not hide an earlier try that may have happened", async () => {
    const bank = await HttpBank.start(429);
    bank.next.push(504);
    const { read } = await runTool((key) => bank.pay(key), { retry: { attempts: 2 } });
    expect(read).toMatch(/outcome is unknown.*429/);
  });

  test.each([3, null, { attempts: 0 }, { backoffMs: -1 }, { tries: 2 }])(
    "can't be %j",
    async (retry) => {
      expect((await runEffect(String, { retry: retry as never })).error?.code).toBe(
        "TRIAD_STEP_INVALID",
      );
      await expect(runTool(String, { retry })).rejects.toThrow(/the tool "pay" has .*`retry/);
    },
  );

  test.each(["call", "undo"])("counts on after a crash at any command of a %s", async (what) => {
    for (let crashAt = 1; crashAt <= 14; crashAt++) {
      const { call, keys } = failAtFirst(BUSY);
      const step = async (turn: Turn): Promise<never> => {
        if (what === "call") await turn.effect("pay", {}, call);
        else await turn.effect("book", {}, () => "room", { undo: (_room, key) => call(key) });
        throw new NonRetryableError("no flight");
      };
      const cluster = new SmallCluster(teamOf(["job"], step, { retry: { attempts: 9 } }));
      let commands = 0;
      cluster.onCommand = () => ++commands === crashAt && cluster.lose();
      cluster.open("task", "Go.");
      await cluster.settle("task");
      // A try whose outcome the crash has taken is made again.
      expect(keys.length, `crash ${crashAt}`).toBeOneOf([9, 10]);
      expect(new Set(keys).size).toBe(1);
    }
  });
});

describe("a NonRetryableError", () => {
  class Declined extends NonRetryableError {
    override name = "Declined";
  }
  const blocked = new NonRetryableError("blocked", { cause: TIMEOUT });

  test.each([blocked, new Declined("no"), new Error("wrapped", { cause: blocked })])(
    "ends all tries, as %s",
    async (error) => {
      const { call, keys } = failAtFirst(error);
      expect((await runEffect(call, { retry: {} })).status).toBe("failed");
      expect((await runTool(call, { retry: {} })).status).toBe("completed");
      expect((await runTool(call, { retry: {}, onError: "fail" })).status).toBe("failed");
      expect(keys).toHaveLength(3);
    },
  );

  test("can be caught by its class", async () => {
    const { output } = await runJob((turn) =>
      turn
        .effect("pay", {}, failAtFirst(blocked).call)
        .catch((error) => error instanceof NonRetryableError),
    );
    expect(output).toBe("true");
  });
});

describe("a step's attempts", () => {
  test.each([
    [new TypeError("a bug"), {}],
    [TIMEOUT, { onDoubt: "repeat" }],
  ] as const)("hold for each call by itself, with %s", async (error, options) => {
    const rows = Array.from({ length: 6 }, () => failAtFirst(error, 2));
    const work = async (turn: Turn): Promise<void> => {
      for (const [i, { call }] of rows.entries()) await turn.effect("row", i, call, options);
    };
    const { status, chat } = await runJob(work);
    expect(status).toBe("completed");
    expect(clusterOf(chat).leader.skippedMs).toBeLessThan(5_000);
  });

  /** Logs each error, and throws the first one when all rows have ended. */
  const storeRows =
    (rows: readonly ((key: string) => string)[]) =>
    async (turn: Turn): Promise<void> => {
      const errors: unknown[] = [];
      const storing = rows.map((call, i) =>
        turn.effect("row", i, call).catch(async (error: unknown) => {
          errors.push(error);
          await turn.effect("log", i, String);
        }),
      );
      await Promise.all(storing);
      await turn.now();
      if (errors.length > 0) throw errors[0];
    };

  test("run out if two calls end them in turn", async () => {
    const rows = [failAtFirst(BUG, 50), failAtFirst(BUG, 50)];
    const { status } = await runJob(storeRows(rows.map(({ call }) => call)));
    expect([status, ...rows.map(({ keys }) => keys.length)]).toEqual(["failed", 3, 3]);
  });

  test("last while each of them gets one more call through", async () => {
    const rows = Array.from({ length: 6 }, () => failAtFirst(BUG, 1).call);
    expect((await runJob(storeRows(rows))).status).toBe("completed");
  });

  test("all count if each begins anew", async () => {
    const { call, keys } = failAtFirst(DEADLOCK);
    await runJob(async (turn) => {
      await turn.effect("pay", {}, String, { id: `${turn.attempt}` });
      await turn.effect("mail", {}, call, { id: `${turn.attempt}` });
    });
    expect(keys).toHaveLength(9);
  });

  test.each([
    [new Error("not verified"), 1],
    [new SyntaxError("no JSON"), 3],
  ])("ask the model again only for an unusable answer: %s", async (error, count) => {
    const work = (turn: Turn) =>
      turn.generate({ prompt: "Is it true?" }).then(() => Promise.reject(error));
    expect((await runJob(work)).chat.modelRequests).toHaveLength(count);
  });
});

describe("a step's own loop", () => {
  /** Tries three times, with a replay between the tries. */
  async function payInLoop(turn: Turn, bank: HttpBank, options: EffectOptions): Promise<unknown> {
    const errors: unknown[] = [];
    while (errors.length < 3) {
      try {
        return await turn.effect("pay", {}, (key) => bank.pay(key), options);
      } catch (error) {
        errors.push(error);
        await turn.sleep("1h");
      }
    }
    throw new AggregateError(errors);
  }

  test.each([
    [{ id: "order 7" }, [504, 429], 1],
    [{ id: "order 7", retry: { attempts: 2 } }, [504, 504, 504, 504], 1],
    [{ id: "order 7" }, [402], 2],
    [{ id: "order 7", onDoubt: "repeat" }, [504], 2],
    [{ onDoubt: "sameKey" }, [504], 2],
    [{}, [402], 2],
  ] as const)("with %j, after %j, has %i keys", async (options, faults, count) => {
    const bank = await HttpBank.start();
    bank.next.push(...faults);
    const { status } = await runJob((turn) => payInLoop(turn, bank, options), ONE_TRY);
    expect([status, new Set(bank.keys).size]).toEqual(["completed", count]);
  });

  test("is undone once, and pays anew in a retry", async () => {
    const bank = await HttpBank.start();
    bank.next.push(504);
    let undos = 0;
    const work = async (turn: Turn): Promise<void> => {
      await payInLoop(turn, bank, { id: "order 7", undo: () => undos++ });
      if (undos === 0) throw new NonRetryableError("no stock");
    };
    const { status, chat } = await runJob(work, ONE_TRY);
    expect([status, undos]).toEqual(["failed", 1]);
    expect([(await chat.retry()).status, bank.payments.length]).toEqual(["completed", 2]);
  });
});
