/** The question whether a call with "ask" has happened stays open although no step waits for it. */
import type { EffectVerdict, OpenQuestion } from "@triad/protocol";
import { FAILED_VERDICT } from "@triad/protocol/internal";
import { type EffectOptions, NonRetryableError, type Turn } from "triad";
import { beforeEach, describe, expect, test, vi } from "vitest";
import { virtualTime } from "../../packages/agent-worker/test/support/virtual-time.ts";
import { Inbox } from "../../packages/coordinator/src/api/reads/inbox.ts";
import { readWaitingFor } from "../../packages/coordinator/src/api/views/tasks/task-summary.ts";
import { LiveIndex } from "../../packages/coordinator/src/leader/live/live-index.ts";
import { failAtFirst } from "./failing-calls.ts";
import { Shop } from "./shop.ts";
import { SmallCluster, teamOf } from "./small-cluster.ts";

beforeEach(() => virtualTime()[Symbol.dispose]);

const LOST = Object.assign(new Error("read ECONNRESET"), { code: "ECONNRESET" });
const DONE: EffectVerdict = { kind: "done", value: '"by hand"' };
const REPEAT: EffectVerdict = { kind: "repeat" };

/** The input is the order. An order that begins with "sub " goes to a subagent. */
function openShop(pay: (key: string) => unknown, input = "7"): SmallCluster {
  const step = async (turn: Turn) => {
    const output = turn.input.startsWith("sub ")
      ? (await turn.call("shop", { input: turn.input.slice(4) })).output
      : await turn.effect("pay", { order: turn.input }, pay, { onDoubt: "ask" });
    return turn.finish({ output: String(output) });
  };
  const cluster = new SmallCluster(teamOf(["shop"], step));
  cluster.open("task", input, { conversation: "chat" });
  return cluster;
}

async function end(
  cluster: SmallCluster,
  status: "cancelled" | "failed" = "cancelled",
): Promise<void> {
  await cluster.rest();
  cluster.apply({ type: "EndTask", task: "task", status, assign: [] });
  await cluster.rest();
}

/** The index is empty, so the inbox has only the detached questions. */
async function listDetached(
  { state }: SmallCluster,
  filter: object = {},
): Promise<readonly OpenQuestion[]> {
  return (await new Inbox(state, new LiveIndex()).page({ limit: 10, ...filter })).questions;
}

async function decide(cluster: SmallCluster, verdict: EffectVerdict): Promise<void> {
  const { task, waiting } = (await listDetached(cluster))[0]!;
  const command = {
    type: "EffectResolved",
    task,
    step: waiting.step,
    n: waiting.n,
    verdict,
    assign: [],
  } as const;
  expect(cluster.apply({ ...command, request: "first" }).outcome).toBe("ok");
  expect(cluster.apply({ ...command, request: "second" }).code).toBe("TRIAD_EFFECT_NOT_WAITING");
  await cluster.rest();
  expect(cluster.state.list("detached/").size).toBe(0);
}

async function order(
  cluster: SmallCluster,
  input: string,
  conversation = "chat",
): Promise<unknown> {
  const id = cluster.say(conversation, input);
  await cluster.settle(id);
  return cluster.task(id).output ?? cluster.task(id).error?.message;
}

describe("after a cancellation", () => {
  test.each([DONE, REPEAT, FAILED_VERDICT])("%j is only recorded", async (verdict) => {
    const { call, keys } = failAtFirst(LOST, 1);
    const cluster = openShop(call);
    await end(cluster);
    expect(readWaitingFor(cluster.state, cluster.task("task"))).toMatchObject([
      { name: "pay", detached: true, answeredBy: "staff", error: LOST.message },
    ]);
    await decide(cluster, verdict);
    expect([cluster.task("task").status, keys.length]).toEqual(["cancelled", 1]);
    expect(cluster.state.effect("task", 1, 0, 1)?.state).toBe(verdict === DONE ? "done" : "failed");
  });

  test("a running call gets a question", async () => {
    const cluster: SmallCluster = openShop(() =>
      cluster.apply({ type: "EndTask", task: "task", status: "cancelled", assign: [] }),
    );
    await cluster.rest();
    expect(await listDetached(cluster)).toHaveLength(1);
  });

  test("a subagent's question is listed with its caller, and for no other tenant", async () => {
    const cluster = openShop(failAtFirst(LOST).call, "sub sub 7");
    await end(cluster);
    expect(await listDetached(cluster, { task: "task" })).toMatchObject([{ input: "7" }]);
    expect(await listDetached(cluster, { space: "other" })).toEqual([]);
  });

  test.each(["answer", "deletion"])("retention keeps all callers until the %s", async (cause) => {
    const cluster = openShop(failAtFirst(LOST).call, "sub sub 7");
    await end(cluster);
    cluster.apply({ type: "SetConfig", retentionMs: 1_000 });
    cluster.atMs += 60_000;
    cluster.apply({ type: "Tick" });
    expect(cluster.state.list("task/").size).toBe(3);
    if (cause === "deletion") cluster.apply({ type: "ForgetConversation", conversation: "chat" });
    else {
      const { task } = (await listDetached(cluster))[0]!;
      cluster.apply({
        type: "EffectResolved",
        task,
        step: 1,
        n: 1,
        verdict: DONE,
        request: "r",
        assign: [],
      });
    }
    cluster.apply({ type: "Tick" });
    for (const prefix of ["task/", "detached/", "due/task/"])
      expect(cluster.state.list(prefix).size, prefix).toBe(0);
  });
});

test("a question outlives a step that completes without its answer", async () => {
  const step = async (turn: Turn) => {
    await Promise.race([
      turn.effect("pay", {}, failAtFirst(LOST).call, { onDoubt: "ask" }),
      turn.sleep("1h"),
    ]);
    return turn.finish({ output: "Gave up." });
  };
  const cluster = new SmallCluster(teamOf(["shop"], step));
  expect(await order(cluster, "7")).toBe("Gave up.");
  await decide(cluster, DONE);
});

describe.each(["7", "sub 7"])("a retry of the order %s", (input) => {
  async function retry(cluster: SmallCluster): Promise<void> {
    cluster.apply({ type: "RetryTask", task: "task", request: "retry", assign: [] });
    await cluster.settle("task");
  }

  test.each([
    [DONE, "by hand", 1],
    [REPEAT, "paid", 2],
    [FAILED_VERDICT, "paid", 2],
  ])("follows the answer %j", async (verdict, output, calls) => {
    const { call, keys } = failAtFirst(LOST, 1);
    const cluster = openShop(call, input);
    await end(cluster, "failed");
    await decide(cluster, verdict);
    await retry(cluster);
    expect([cluster.task("task").output, keys.length, new Set(keys).size]).toEqual([
      output,
      calls,
      calls,
    ]);
  });

  test("waits for the open question, which is listed once", async () => {
    const { call, keys } = failAtFirst(LOST, 1);
    const cluster = openShop(call, input);
    await end(cluster, "failed");
    await retry(cluster);
    expect(await listDetached(cluster)).toEqual([]);
    cluster.decide(cluster.questions()[0]!, DONE);
    await cluster.settle("task");
    expect([cluster.task("task").output, keys.length]).toEqual(["by hand", 1]);
    expect(cluster.state.list("detached/").size).toBe(0);
  });
});

describe("an equal call", () => {
  test("fails in that conversation until the question is answered", async () => {
    const { call, keys } = failAtFirst(LOST, 1);
    const cluster = openShop(call);
    await cluster.rest();
    expect(await order(cluster, "7")).toContain("an operator is deciding");
    await end(cluster);
    expect(await order(cluster, "sub 7")).toContain("an operator is deciding");
    expect(keys).toHaveLength(1);
    expect([await order(cluster, "8"), await order(cluster, "7", "other")]).toEqual([
      "paid",
      "paid",
    ]);
    await decide(cluster, FAILED_VERDICT);
    expect(await order(cluster, "7")).toBe("paid");
  });
});

describe('the undo of a call with "ask"', () => {
  test.each(["an error", "a crash"])("waits for an operator after %s", async (fault) => {
    const release = vi.fn();
    const refund = vi.fn().mockImplementationOnce(() => {
      if (fault === "a crash") cluster.lose();
      else throw LOST;
    });
    const options: EffectOptions = { onDoubt: "ask", undo: refund };
    const step = async (turn: Turn): Promise<never> => {
      await turn.effect("hold", {}, () => "held", { undo: release });
      await turn.effect("pay", {}, () => "paid", options);
      throw new NonRetryableError("Sold out.");
    };
    const cluster = new SmallCluster(teamOf(["shop"], step));
    cluster.open("task", "7");
    expect(await cluster.settle("task")).toBe(false);
    expect([refund.mock.calls.length, release.mock.calls.length]).toEqual([1, 1]);
    expect(cluster.questions()).toMatchObject([
      fault === "a crash"
        ? { name: "undo pay" }
        : { text: expect.stringContaining("The undo may have happened") },
    ]);
    cluster.decide(cluster.questions()[0]!, REPEAT);
    expect([await cluster.settle("task"), refund.mock.calls.length]).toEqual([true, 2]);
  });
});

test("an undo that another subagent has taken over with `once` gets one try too", async () => {
  const undo = vi.fn(() => Promise.reject(LOST));
  const gate = { needsApproval: true };
  const shop = new Shop({ pay: { once: true, onDoubt: "ask", undo }, first: gate, second: gate });
  await shop.order([["first", "second"].map((name) => ({ clerk: [["pay"], [name], ["fail"]] }))]);
  await shop.answer("first");
  expect(undo).not.toHaveBeenCalled();
  await shop.answer("second");
  expect(undo).toHaveBeenCalledOnce();
});
