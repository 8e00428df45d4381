/**
 * The leader writes its settings to the state with one entry. Settings that it was not given stay
 * as they are.
 */
import { limits } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { finished, openTask, registerTeam, registerWorker } from "../state/memory-state.ts";
import { SingleCoordinator } from "../support/single-coordinator.ts";

const DAY_MS = 86_400_000;

function led(...given: ConstructorParameters<typeof SingleCoordinator>): SingleCoordinator {
  const one = new SingleCoordinator(...given);
  one.lead();
  one.release();
  return one;
}

describe("the settings of a new leader", () => {
  it("are written with one entry, and not again by a leader with the same settings", () => {
    const first = led(undefined, { retentionMs: DAY_MS, keyTtlMs: 60_000 });
    expect(first.state.tx.config()).toEqual({ retentionMs: DAY_MS, keyTtlMs: 60_000 });
    const { index } = first.state.applied;
    const second = led(first.state, { retentionMs: DAY_MS, keyTtlMs: 60_000 });
    second.clock.advance(10_000);
    second.release();
    expect(second.state.applied.index).toBe(index + 1); // The empty entry of its term.
  });

  it("change only what is given", () => {
    const first = led(undefined, { keyTtlMs: 60_000 });
    expect(first.state.tx.config()).toEqual({
      retentionMs: limits.RETENTION_MS_DEFAULT,
      keyTtlMs: 60_000,
    });
    const second = led(first.state);
    expect(second.state.tx.config().keyTtlMs).toBe(60_000);
    expect(second.inFlight).toBe(0);
    expect(led(first.state, { retentionMs: DAY_MS }).state.tx.config()).toEqual({
      retentionMs: DAY_MS,
      keyTtlMs: 60_000,
    });
  });

  it("are proposed again if the log refused them", async () => {
    const one = new SingleCoordinator(undefined, { retentionMs: DAY_MS });
    one.lead();
    one.refuseNext = true;
    one.release();
    expect(one.state.tx.config().retentionMs).toBe(limits.RETENTION_MS_DEFAULT);
    await new Promise((resolve) => setImmediate(resolve)); // Lets the refusal arrive.
    one.clock.advance(1_000);
    one.release();
    expect(one.state.tx.config().retentionMs).toBe(DAY_MS);
  });

  it("keep old keys and tasks if a longer retention is set after a long stop", async () => {
    const asked = (task: string) => openTask(task, { key: "order 7", requestDigest: "the same" });
    const before = led();
    const done = async (
      one: SingleCoordinator,
      ...commands: Parameters<SingleCoordinator["replica"]["propose"]>[0][]
    ) => {
      const results = Promise.all(commands.map((command) => one.replica.propose(command)));
      one.release();
      return results;
    };
    await done(before, registerTeam());
    await done(before, registerWorker("w1", "b1"));
    await done(before, asked("t1"));
    await done(before, finished(before.state, "t1"));

    const after = new SingleCoordinator(before.state, {
      retentionMs: 60 * DAY_MS,
      keyTtlMs: 60 * DAY_MS,
    });
    after.clock.advance(20 * DAY_MS);
    after.lead();
    // At first the log has no room for the settings, and accepts the request before them.
    after.refuseNext = true;
    after.releaseOne();
    expect(after.state.tx.config().keyTtlMs).toBe(limits.KEY_TTL_MS_DEFAULT);
    expect(await done(after, asked("t2"))).toMatchObject([{ outcome: "duplicate", task: "t1" }]);
    after.clock.advance(1_000);
    after.release();
    expect(after.state.tx.config()).toEqual({ retentionMs: 60 * DAY_MS, keyTtlMs: 60 * DAY_MS });
    expect(await done(after, asked("t3"))).toMatchObject([{ outcome: "duplicate", task: "t1" }]);
    expect(after.state.tx.task("t1")?.status).toBe("completed");

    // Log time continues, so a task opened now has the current time and not that of twenty days
    // ago.
    await done(after, openTask("t4"));
    expect(after.state.tx.task("t4")?.openedAt).toBe(after.clock.now);
  });

  it("are written first, and the entries after them have the current time", async () => {
    const before = led();
    before.state.apply([registerTeam()], 1_000);
    const after = new SingleCoordinator(before.state, { keyTtlMs: 60 * DAY_MS });
    after.clock.advance(20 * DAY_MS);
    after.lead();
    after.releaseOne();
    const opened = after.replica.propose(openTask("t1"));
    after.release();
    await opened;
    expect(after.state.tx.task("t1")?.openedAt).toBe(after.clock.now);
  });

  it("can make the cluster an experiment only before the first team", () => {
    const first = led(undefined, { experiment: true });
    expect(first.state.tx.config().experiment).toBe(true);
    const second = led(first.state, { experiment: true });
    expect(second.inFlight).toBe(0);
    const ordinary = led();
    ordinary.state.apply([registerTeam()], 1_000);
    const late = led(ordinary.state, { experiment: true });
    expect(late.inFlight).toBe(0);
    expect(late.state.tx.config().experiment).toBeUndefined();
  });

  it("are not proposed by a follower", () => {
    const one = new SingleCoordinator(undefined, { retentionMs: DAY_MS });
    one.clock.advance(10_000);
    one.release();
    expect([one.state.applied.index, one.inFlight]).toEqual([0, 0]);
  });
});
