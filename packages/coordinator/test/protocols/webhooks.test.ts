/** The parts of webhooks: which messages the log keeps, in which order an address gets them, and how they are signed. */
import { describe, expect, it } from "vitest";
import { AddressQueue } from "../../src/protocols/webhooks/address-queue.ts";
import { keyOf, signedHeaders } from "../../src/protocols/webhooks/signature.ts";
import { finished, openTask, pick, ready } from "../state/memory-state.ts";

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
    expect([1, 2].map((n) => state.tx.outboxMessage(n)?.task)).toEqual(["t2", "t3"]);
    state.one({ type: "NoticesSent", address: "a", next: 3 }, 4_000);
    expect(state.tx.outboxMessage(1)?.task).toBe("t2");
    expect(state.one({ type: "NoticesSent", address: "a", next: 2 }, 4_000).outcome).toBe("duplicate");
    state.one({ type: "NoticesSent", address: "b", next: 2 }, 4_000);
    expect([state.tx.outboxMessage(1), state.tx.outboxMessage(2)?.task]).toEqual([undefined, "t3"]);
    // A new address begins now, and the one that is gone needs nothing any more.
    state.one({ type: "SetNoticeAddresses", addresses: ["a", "c"] }, 5_000);
    expect(state.tx.outbox()).toEqual({ first: 3, next: 3, addresses: { a: 3, c: 3 } });
    run("t4");
    state.one({ type: "SetNoticeAddresses", addresses: [] }, 6_000);
    expect([state.tx.outbox(), state.tx.outboxMessage(3)]).toEqual([undefined, undefined]);
  });
});

describe("an address", () => {
  it("gets later messages although one is refused, and that one again after a pause", async () => {
    let nowMs = 0;
    const tries: number[] = [];
    const queue = new AddressQueue({ monotonicMs: () => nowMs }, 1, async (n) => {
      tries.push(n);
      return n !== 2 || tries.filter((one) => one === 2).length === 3;
    });
    const pass = async (): Promise<void> => {
      queue.pass(1, 5);
      await new Promise(setImmediate);
    };
    await pass();
    expect([tries, queue.position]).toEqual([[1, 2, 3, 4], 2]);
    await pass();
    expect(tries).toHaveLength(4);
    nowMs = 2_000;
    await pass();
    nowMs = 5_999;
    await pass();
    expect(tries).toEqual([1, 2, 3, 4, 2]);
    nowMs = 6_000;
    await pass();
    expect([tries.length, queue.position]).toEqual([6, 5]);
  });
});

describe("a signature", () => {
  it("is that of Standard Webhooks", () => {
    const key = keyOf("whsec_MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3");
    if (key === undefined) throw new Error("not a key");
    // Signed with the package `standardwebhooks` 1.4.2.
    expect(signedHeaders(key, "t-1@acme.3", 1_614_265_330_000, '{"type":"task.completed","text":"für Ada"}')).toEqual({
      "webhook-id": "t-1@acme.3",
      "webhook-timestamp": "1614265330",
      "webhook-signature": "v1,ZpW1SDThCMQTNogycyRvDm5NTb4Nx6UanfEmWAfZsZs=",
    });
    for (const bad of ["", "whsec_", "whsec_c2hvcnQ=", "MfKQ9r8GKYqTwjUPD8ILPZIo2LaLaSw"]) expect(keyOf(bad), bad).toBeUndefined();
  });
});
