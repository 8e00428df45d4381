/** Calls with `onDoubt: "ask"` and approved calls are made at most once. The services are simulated. */
import { AsyncResource } from "node:async_hooks";
import { limits } from "@triad/protocol";
import { FAILED_VERDICT } from "@triad/protocol/internal";
import { type EffectOptions, NonRetryableError, type Turn } from "triad";
import { describe, expect, test } from "vitest";
import { clusterOf } from "../../packages/agent-worker/test/support/replays.ts";
import { buildWaitingView } from "../../packages/coordinator/src/leader/questions/waiting-view.ts";
import { failAtFirst, runEffect, runJob, runTool } from "./failing-calls.ts";
import { HttpBank } from "./http-bank.ts";
import { SmallCluster, teamOf } from "./small-cluster.ts";

const ASK = { onDoubt: "ask" } as const;
const withFields = (message: string, fields: object): Error =>
  Object.assign(new Error(message), fields);
const RESET = withFields("read ECONNRESET", { code: "ESOCKET", syscall: "read" });
const REFUSED = withFields("connect ECONNREFUSED", { code: "ECONNREFUSED", syscall: "connect" });
const DECLINED = withFields("declined", { statusCode: 402 });

function openJob(work: (turn: Turn) => Promise<unknown>): SmallCluster {
  const step = async (turn: Turn) => turn.finish({ output: JSON.stringify(await work(turn)) });
  const cluster = new SmallCluster(teamOf(["job"], step));
  cluster.open("task", "Go.");
  return cluster;
}

describe('an effect with "ask"', () => {
  test.each([
    RESET,
    REFUSED,
    new TypeError("a bug"),
    withFields("busy", { status: 429 }),
    withFields("in use", { status: 409 }),
    "a string",
  ])("runs once after %s, also with `retry`", async (error) => {
    for (const options of [ASK, { ...ASK, retry: {} }]) {
      const { call, keys } = failAtFirst(error);
      const { status } = await runEffect(call, options);
      expect([status, keys.length], JSON.stringify(options)).toEqual(["waiting", 1]);
    }
  });

  test("with a `catch` leaves the task waiting", async () => {
    const work = (turn: Turn) =>
      turn.effect("mail", {}, failAtFirst(RESET).call, ASK).catch(String);
    expect((await runJob(work)).status).toBe("waiting");
  });

  test.each<[unknown, EffectOptions]>([
    [DECLINED, {}],
    [new Error("wrapped", { cause: DECLINED }), {}],
    [new NonRetryableError("no such address"), {}],
    [RESET, { certain: () => true }],
  ])("fails at once after %s, and only a retry of the task repeats it", async (error, options) => {
    const { call, keys } = failAtFirst(error, 1);
    const { status, chat } = await runEffect(call, { ...ASK, ...options });
    expect([status, keys.length]).toEqual(["failed", 1]);
    expect([(await chat.retry()).status, keys.length]).toEqual(["completed", 2]);
  });

  test("with a `catch` is sent once after a 429, and the task waits", async () => {
    const bank = await HttpBank.start(429);
    const work = (turn: Turn) => turn.effect("mail", {}, () => bank.pay(""), ASK).catch(String);
    expect([(await runJob(work)).status, bank.keys.length]).toEqual(["waiting", 1]);
  });

  test("gets a warning if the option is misspelt", async () => {
    const cluster = openJob((turn) => turn.effect("mail", {}, String, { ondoubt: "ask" } as never));
    await cluster.settle("task");
    expect(cluster.warnings).toEqual([expect.stringContaining("did you mean `onDoubt`?")]);
  });

  test("is not repeated after a rejection while another call has its attempts", async () => {
    const [card, row] = [failAtFirst(DECLINED), failAtFirst(new Error("starting up"), 5)];
    const { output } = await runJob((turn) =>
      Promise.all([
        turn.effect("card", {}, card.call, ASK).catch(() => "declined"),
        turn.effect("row", {}, row.call),
      ]),
    );
    expect([output, card.keys.length]).toEqual(['["declined","paid"]', 1]);
  });

  test("in a tool with `once` asks nobody about the duplicate that never began", async () => {
    const { call, keys } = failAtFirst(DECLINED, 0);
    const calls = [1, 2].map(() => ({ name: "pay", input: {} }));
    const { status } = await runTool(call, { once: true, ...ASK }, {}, [{ calls }, "Done."]);
    expect([status, keys.length]).toEqual(["completed", 1]);
  });
});

describe("a rejection", () => {
  type Call = (bank: HttpBank, other: HttpBank) => Promise<unknown>;
  const throwing = (error: unknown) => (): never => {
    throw error;
  };
  /** Like a client's queue, this sends a request outside of the call's async context. */
  const inQueue = AsyncResource.bind((send: () => Promise<unknown>) => send());

  test.each<[string, Call, string]>([
    ["wrapped", (bank) => bank.pay("").catch(throwing(new Error("sorry"))), "failed"],
    ["that was reported", (bank, other) => bank.pay("").finally(() => other.pay("")), "failed"],
    ["in a queue", (bank) => inQueue(() => bank.pay("")), "failed"],
    [
      "in a queue, and wrapped",
      (bank) => inQueue(() => bank.pay("")).catch(throwing(new Error("sorry"))),
      "failed",
    ],
    ["before a socket's error", (bank) => bank.pay("").catch(throwing(RESET)), "waiting"],
    [
      "before another provider has paid",
      (bank, other) => bank.pay("").catch(() => other.pay("").then(throwing(new Error("no row")))),
      "waiting",
    ],
    [
      "of somebody else's request",
      (bank) =>
        inQueue(() => bank.pay("")).catch(throwing(withFields("451", { code: "EMESSAGE" }))),
      "waiting",
    ],
    ["of a read", (bank) => fetch(bank.url).then(throwing(new Error("not sent"))), "waiting"],
    [
      "after a 409",
      (bank) => {
        bank.next.push(409);
        return bank.pay("").catch(() => bank.pay(""));
      },
      "waiting",
    ],
  ])("%s", async (_what, call, status) => {
    const [bank, other] = [await HttpBank.start(402), await HttpBank.start()];
    expect((await runEffect(() => call(bank, other), ASK)).status).toBe(status);
  });

  test.each([402, 429] as const)(
    "with %i is not retried after a successful write",
    async (fault) => {
      const [bank, mails] = [await HttpBank.start(fault), await HttpBank.start()];
      await runEffect((key) => mails.pay("").then(() => bank.pay(key)), { ...ASK, retry: {} });
      expect([mails.keys.length, bank.keys.length]).toEqual([1, 1]);
    },
  );
});

describe("the question", () => {
  const readView = (cluster: SmallCluster) =>
    buildWaitingView(
      "task",
      1,
      { member: 0, agent: "job" },
      cluster.state.effect("task", 1, 0, 1)!,
    );

  test('shows the error, and "it failed" ends the step with it', async () => {
    const { call, keys } = failAtFirst(RESET);
    const cluster = openJob((turn) => turn.effect("mail", { to: "ada" }, call, ASK));
    await cluster.settle("task");
    expect(readView(cluster)).toMatchObject({ input: '{"to":"ada"}', error: "read ECONNRESET" });

    cluster.decide(cluster.questions()[0]!, FAILED_VERDICT);
    await cluster.settle("task");
    expect([cluster.task("task").error?.message, keys.length]).toEqual(["read ECONNRESET", 1]);
  });

  test('gives `catch` the fields of the error after "it failed", and nothing is undone', async () => {
    let undos = 0;
    const cluster = openJob(async (turn) => {
      const options = { ...ASK, undo: () => undos++ };
      const code = await turn
        .effect("mail", {}, failAtFirst(RESET).call, options)
        .catch((error) => error.code);
      throw new NonRetryableError(code);
    });
    await cluster.settle("task");
    cluster.decide(cluster.questions()[0]!, FAILED_VERDICT);
    await cluster.settle("task");
    expect([cluster.task("task").error?.message, undos]).toEqual(["ESOCKET", 0]);
  });

  test('gives a model the plain error after "it failed"', async () => {
    const bank = await HttpBank.start(504);
    const { chat } = await runTool((key) => bank.pay(key), ASK);
    const cluster = clusterOf(chat);
    cluster.leader.resolve(cluster.leader.waiting()[0]!, FAILED_VERDICT);
    await cluster.quiet();
    const read = JSON.stringify(chat.modelRequests.at(-1)?.messages?.at(-1));
    expect(read).toContain("the bank says 504");
    expect(read).not.toContain("unknown");
  });

  test("is open for all parallel calls at once, and each gets its own answer", async () => {
    const mails = [1, 2, 3].map(() => failAtFirst(RESET, 1));
    const cluster = openJob((turn) =>
      Promise.all(mails.map(({ call }, i) => turn.effect("mail", i, call, ASK).catch(() => "no"))),
    );
    await cluster.settle("task");
    const [first, second, third] = cluster.questions();
    cluster.answer(first!, '"sent"');
    // These two answers come while the step runs again.
    cluster.decide(third!, FAILED_VERDICT);
    cluster.decide(second!, { kind: "repeat" });
    await cluster.settle("task");
    expect(cluster.task("task").status).toBe("completed");
    expect(await cluster.replay("task")).toBe('["sent","paid","no"]');
    expect(mails.map(({ keys }) => keys.length)).toEqual([1, 2, 1]);
  });

  test("leaves its error in the run's tree if the task ends without an answer", async () => {
    const { rows, status } = await runJob((turn) =>
      Promise.race([turn.effect("mail", {}, failAtFirst(RESET).call, ASK), turn.sleep(1)]),
    );
    expect([status, rows.find(({ name }) => name === "mail")]).toMatchObject([
      "completed",
      { state: "unknown", text: "read ECONNRESET" },
    ]);
  });

  test("can come more often than a step may lose its worker", async () => {
    const cluster = openJob(async (turn) => {
      for (let row = 0; row <= limits.STARTS_MAX; row++)
        await turn.effect("mail", row, failAtFirst(RESET).call, ASK);
      return "sent";
    });
    await cluster.settle(
      "task",
      () => cluster.questions().map((one) => cluster.answer(one, "1")).length > 0,
    );
    expect(cluster.task("task").status).toBe("completed");
  });
});

describe("an approved call", () => {
  test("needs another approval for the next attempt", async () => {
    for (const error of [RESET, new DOMException("too slow", "TimeoutError")]) {
      const { call, keys } = failAtFirst(error, 1);
      const { status, chat } = await runTool(call, { needsApproval: true, onError: "fail" });
      expect([status, keys.length]).toEqual(["waiting", 1]);
      expect([(await chat.answer("yes")).status, keys.length]).toEqual(["completed", 2]);
    }
  });

  test("gives the model its error, also with `retry`", async () => {
    const { call, keys } = failAtFirst(REFUSED);
    const { read } = await runTool(call, { needsApproval: true, retry: {} });
    expect([read, keys.length]).toEqual([expect.stringContaining("ECONNREFUSED"), 1]);
  });

  test('with "sameKey" is repeated without a question', async () => {
    const { call, keys } = failAtFirst(RESET, 2);
    const { status } = await runTool(call, {
      needsApproval: true,
      onDoubt: "sameKey",
      onError: "fail",
    });
    expect([status, keys.length]).toEqual(["completed", 3]);
  });
});
