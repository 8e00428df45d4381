/**
 * The parts of webhooks: which messages the log keeps, in which order an address gets them, and how
 * they are signed.
 */
import { limits, type TaskView } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { type AddressPorts, AddressQueue } from "../../src/protocols/webhooks/address-queue.ts";
import { keyOf, signedHeaders } from "../../src/protocols/webhooks/signature.ts";
import { buildWebhookPayload } from "../../src/protocols/webhooks/webhook-payload.ts";
import { finished, type MemoryState, openTask, pick, ready } from "../state/memory-state.ts";

describe("the outbox", () => {
  it("are kept while an address needs them, and only if there is one", () => {
    const state = ready();
    const run = (task: string): void => {
      state.one(openTask(task, { assign: [pick(state, task, 1, "alice", "w1")] }), 2_000);
      state.one(finished(state, task), 2_100);
    };
    run("t1");
    expect(state.tx.outbox()).toBeUndefined();
    state.one({ type: "SetNoticeAddresses", addresses: ["a", "b"] }, 3_000);
    run("t2");
    run("t3");
    expect(state.tx.outbox()).toEqual({ first: 1, next: 3, addresses: { a: 1, b: 1 } });
    expect([1, 2].map((n) => state.tx.outboxMessage(n))).toMatchObject([
      { task: "t2" },
      { task: "t3" },
    ]);
    state.one({ type: "NoticesSent", address: "a", next: 3 }, 4_000);
    expect(state.tx.outboxMessage(1)).toMatchObject({ task: "t2" });
    expect(state.one({ type: "NoticesSent", address: "a", next: 2 }, 4_000).outcome).toBe(
      "duplicate",
    );
    state.one({ type: "NoticesSent", address: "b", next: 2 }, 4_000);
    expect([state.tx.outboxMessage(1), state.tx.outboxMessage(2)]).toMatchObject([
      undefined,
      { task: "t3" },
    ]);
    // A new address begins now, and the one that is gone needs nothing any more.
    state.one({ type: "SetNoticeAddresses", addresses: ["a", "c"] }, 5_000);
    expect(state.tx.outbox()).toEqual({ first: 3, next: 3, addresses: { a: 3, c: 3 } });
    run("t4");
    state.one({ type: "SetNoticeAddresses", addresses: [] }, 6_000);
    expect([state.tx.outbox(), state.tx.outboxMessage(3)]).toEqual([undefined, undefined]);
  });
});

describe("the outbox of a space", () => {
  const webhook = { url: "http://acme.example/", secret: "one" };
  const failed = (state: MemoryState, task: string): unknown => {
    state.one(
      openTask(task, { conversation: `c-${task}`, assign: [pick(state, task, 1, "alice", "w1")] }),
      2_000,
    );
    return state.one(
      {
        type: "EndTask",
        task,
        status: "failed",
        error: { code: "TRIAD_STEP_FAILED", message: "no" },
        assign: [],
      },
      2_000,
    );
  };

  it("has only its own messages, for the cluster's addresses and its own", () => {
    const state = ready();
    state.one({ type: "SetSpaceWebhook", space: "acme", webhook }, 1_000);
    for (const task of ["t1@acme", "t1@globex"]) failed(state, task);
    state.one({ type: "SetNoticeAddresses", addresses: ["all"] }, 2_000);
    for (const task of ["t2@acme", "t2@globex"]) failed(state, task);
    expect(["acme", "globex"].map((space) => state.outbox(space))).toEqual([
      { first: 1, next: 3, addresses: { own: 1, all: 2 } },
      { first: 1, next: 2, addresses: { all: 1 } },
    ]);
    state.one({ type: "NoticesSent", space: "globex", address: "all", next: 2 }, 3_000);
    state.one({ type: "SetSpaceWebhook", space: "acme" }, 3_000);
    expect([...state.list("notice/").values()]).toMatchObject([{ task: "t2@acme" }]);
    expect([...state.list("told/").values()]).toMatchObject([
      { task: { id: "t2@acme", status: "failed" } },
    ]);
  });

  it("keeps no copy of a task that was deleted", () => {
    const state = ready();
    state.one({ type: "SetSpaceWebhook", space: "acme", webhook }, 1_000);
    failed(state, "t@acme");
    state.apply(
      [{ type: "ForgetConversation", conversation: "c-t@acme" }, { type: "Tick" }],
      limits.RETENTION_MS_DEFAULT,
    );
    expect([state.task("t@acme"), state.list("told/").size]).toEqual([undefined, 0]);
  });
});

it.each([
  [65_536, { output: "x".repeat(65_536) }],
  [65_537, { cut: ["output"], wholeAt: "/v1/tasks/t" }],
])("sends an output of %i bytes whole or not at all", async (bytes, fields) => {
  const state = ready();
  state.one({ type: "SetNoticeAddresses", addresses: ["a"] }, 1_000);
  state.one(openTask("t", { assign: [pick(state, "t", 1, "alice", "w1")] }), 2_000);
  state.one(finished(state, "t"), 2_100);
  const task = async () => ({ output: "x".repeat(bytes) }) as TaskView;
  const message = state.tx.outboxMessage(1)!;
  const payload = await buildWebhookPayload(state.tx, { task, earlierTask: task }, message);
  expect(JSON.parse(payload!.body).data).toEqual({ ...fields, event: expect.anything() });
});

describe("an address", () => {
  function address(
    end: number,
    answer: (n: number, tries: readonly number[]) => true | number,
    ports: Pick<AddressPorts, "findGroup"> = {},
  ) {
    const tries: number[] = [];
    const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
    const deliver = async (n: number): Promise<true | number> =>
      tries.push(n) > 0 ? answer(n, tries) : 0;
    const queue = new AddressQueue(1, {
      clock,
      deliver,
      take: () => () => undefined,
      random: () => 0,
      ...ports,
    });
    const pass = async (nowMs: number, first = 1, last = end): Promise<void> => {
      clock.nowMs = nowMs;
      queue.pass(first, last);
      await new Promise(setImmediate);
    };
    return { tries, queue, pass };
  }

  it("gets the messages of a group in order, and a refused one holds back only its group", async () => {
    let isDown = true;
    const findGroup = (n: number): string => (n % 2 === 0 ? "even" : "odd");
    const { tries, queue, pass } = address(7, (n) => n !== 1 || !isDown || 0, { findGroup });
    await pass(0);
    expect([tries, queue.position, queue.size]).toEqual([[1, 2, 4, 6], 1, 3]);
    isDown = false;
    await pass(2_000);
    expect([tries.slice(4), queue.position]).toEqual([[1, 3, 5], 7]);
  });

  it("gets the rest of a group whose first messages are no longer kept", async () => {
    const { tries, queue, pass } = address(5, (n) => n !== 1 || 0, { findGroup: () => "all" });
    await pass(0);
    await pass(2_000, 3);
    expect([tries, queue.position]).toEqual([[1, 3, 4], 5]);
  });

  it("gets later messages although one is refused, and that one again after a pause", async () => {
    const { tries, queue, pass } = address(
      5,
      (n, all) => n !== 2 || all.filter((one) => one === 2).length === 3 || 0,
    );
    await pass(0);
    expect([tries, queue.position]).toEqual([[1, 2, 3, 4], 2]);
    for (const nowMs of [0, 2_000, 5_999]) await pass(nowMs);
    expect(tries).toEqual([1, 2, 3, 4, 2]);
    await pass(6_000);
    expect([tries.length, queue.position]).toEqual([6, 5]);
  });

  it("gets a new message at once, however many it has refused", async () => {
    const { tries, queue, pass } = address(5_001, (n) => n > 5_000 || 0);
    await pass(0);
    await pass(3_000, 1, 5_002);
    expect(tries.slice(5_000, 5_002)).toContain(5_001);
    // An address that is down is not asked as fast as it refuses.
    expect(tries.length).toBeLessThan(5_010);
    await pass(3_000, 4_001, 5_002);
    expect([queue.position, queue.size]).toEqual([4_001, 1_000]);
  });

  it("gets nothing for as long as it asks", async () => {
    const { tries, pass } = address(2, (_, all) => all.length > 1 || 600_000);
    await pass(0);
    await pass(599_999, 1, 3);
    expect(tries).toEqual([1]);
    await pass(600_000, 1, 3);
    expect(tries).toEqual([1, 1, 2]);
  });
});

describe("a signature", () => {
  it("is that of Standard Webhooks", () => {
    const key = keyOf("whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3");
    if (key === undefined) throw new Error("not a key");
    // Signed with the package `standardwebhooks` 1.4.2.
    expect(
      signedHeaders(
        [key],
        "t-1@acme.3",
        1_614_265_330_000,
        '{"type":"task.completed","text":"für Ada"}',
      ),
    ).toEqual({
      "webhook-id": "t-1@acme.3",
      "webhook-timestamp": "1614265330",
      "webhook-signature": "v1,ZpW1SDThCMQTNogycyRvDm5NTb4Nx6UanfEmWAfZsZs=",
    });
    for (const bad of ["", "whsec_", "whsec_c2hvcnQ=", "MfKQ9r8GKYqTwjUPD8ILPZIo2LaLaSw"])
      expect(keyOf(bad), bad).toBeUndefined();
  });
});
