/** Spaces and users take turns at an agent, and the limits of a space hold its steps back. */
import type { Command, OpenTask } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import {
  fenceOf,
  finished,
  manifest,
  openTask,
  registerTeam,
  registerWorker,
} from "../state/memory-state.ts";
import { SingleCoordinator } from "../support/single-coordinator.ts";

const DAY_MS = 86_400_000;

/** One worker, on which alice has four places. */
class Shop {
  readonly one = new SingleCoordinator();

  static async open(): Promise<Shop> {
    const shop = new Shop();
    shop.one.lead();
    shop.one.release();
    await shop.send(registerTeam(manifest()));
    await shop.send(registerWorker("w1", "b1"));
    return shop;
  }

  async send(...commands: Command[]): Promise<void> {
    const done = Promise.all(commands.map((command) => this.one.replica.propose(command)));
    this.one.release();
    await done;
    await this.settle();
  }

  /** The leader learns in microtasks that an assignment was applied. */
  async settle(): Promise<void> {
    for (let i = 0; i < 3; i++) {
      await new Promise(setImmediate);
      this.one.release();
    }
  }

  batch(count: number, idOf: (i: number) => string, more: Partial<OpenTask> = {}): Promise<void> {
    return this.send(...Array.from({ length: count }, (_, i) => order(idOf(i), more)));
  }

  finish(task: string, costUsd = 0): Promise<void> {
    return this.send(
      finished(this.one.state, task, { usage: { tokensIn: 0, tokensOut: 0, costUsd } }),
    );
  }

  fail(task: string): Promise<void> {
    return this.send({
      type: "StepFailed",
      task,
      step: 1,
      member: 0,
      fence: fenceOf(this.one.state, task),
      cause: "threw",
      terminal: false,
      error: { code: "TRIAD_STEP_FAILED", message: "once" },
      retryAt: 0,
      assign: [],
    });
  }

  get running(): readonly string[] {
    return [...this.one.replica.index.getAssignedSteps("w1").values()].map(({ task }) => task);
  }

  /** Ends the oldest running step so many times, and returns the tasks that began instead. */
  async drain(count: number, costUsd = 0): Promise<readonly string[]> {
    const begun: string[] = [];
    for (let i = 0; i < count && this.running.length > 0; i++) {
      const before = this.running;
      await this.finish(before[0] ?? "", costUsd);
      begun.push(...this.running.filter((task) => !before.includes(task)));
    }
    return begun;
  }
}

const order = (id: string, more: Partial<OpenTask> = {}): OpenTask =>
  openTask(id, { conversation: `c-${id}`, to: "alice", ...more });

describe("an agent's next free place", () => {
  it("goes to another space during a batch, also if that names no agent", async () => {
    const shop = await Shop.open();
    await shop.batch(300, (i) => `row${i}@acme`);
    await shop.send(
      order("chat@globex"),
      openTask("skill@initech", { conversation: "c", requires: { a: 1 } }),
    );
    const begun = await shop.drain(3);
    expect(begun.slice(0, 2).toSorted()).toEqual(["chat@globex", "skill@initech"]);
    expect(begun[2]).toBe("row4@acme");
  });

  it("goes to another user within a space, and many users earn their space no larger share", async () => {
    const shop = await Shop.open();
    await shop.batch(50, (i) => `row${i}@acme`);
    await shop.send(order("chat@acme", { user: "ada" }));
    expect(await shop.drain(1)).toEqual(["chat@acme"]);
    await shop.send(
      ...Array.from({ length: 30 }, (_, i) => order(`user${i}@acme`, { user: `user${i}` })),
    );
    await shop.batch(30, (i) => `row${i}@globex`);
    await shop.drain(12);
    expect(shop.running.filter((task) => task.endsWith("@globex"))).toHaveLength(2);
  });

  it("goes to a waiting task if the command that had reserved it comes too late", async () => {
    const shop = await Shop.open();
    await shop.batch(3, (i) => `row${i}`);
    await shop.send(order("stopped", { to: "bob" }), order("retried"));
    const { one } = shop;
    await shop.fail("retried");

    const error = { code: "TRIAD_CANCELLED", message: "stopped by its user" };
    const commands: readonly Command[] = [
      { type: "EndTask", task: "stopped", status: "cancelled", error, assign: [] },
      finished(one.state, "stopped", { next: { kind: "handoff", to: "alice" } }),
    ];
    // Each gets its own entry. The hand-off reserves alice's last place.
    const results = commands.map((command) => {
      const result = one.replica.propose(command);
      one.clock.turn();
      return result;
    });
    // The retry is due, and finds alice full.
    one.clock.advance(300);
    await shop.settle();
    one.clock.advance(300);
    await shop.settle();

    expect((await Promise.all(results)).map(({ outcome }) => outcome)).toEqual(["ok", "ended"]);
    expect(shop.running).toEqual(["row0", "row1", "row2", "retried"]);
  });

  it.each([
    ["before the leader picks a worker", 1],
    ["before the pick reaches the log", 2],
  ])("goes to a due retry if the clock steps back %s", async (_, callbacks) => {
    const shop = await Shop.open();
    await shop.send(order("retried"));
    await shop.fail("retried");
    const { clock } = shop.one;

    const soon = clock.soon.bind(clock);
    let scheduled = 0;
    clock.soon = (run) => {
      if (++scheduled === callbacks) clock.skewMs = -500;
      soon(run);
    };
    // The retry's timer fires in the last pass of this time.
    clock.advance(150);
    await shop.settle();
    expect(shop.running).toEqual([]);

    clock.advance(300);
    await shop.settle();
    expect(shop.running).toEqual(["retried"]);
  });

  it("is not taken by a task that arrives just then", async () => {
    const shop = await Shop.open();
    await shop.batch(5, (i) => `row${i}@acme`);
    await shop.send(order("chat@globex"));
    const { one } = shop;
    const freed = one.replica.propose(finished(one.state, "row0@acme"));
    one.clock.turn();
    // It is planned after the place is free, and before the leader assigns it.
    const late = one.replica.propose(order("late@acme"));
    one.releaseOne();
    one.release();
    await Promise.all([freed, late]);
    expect(shop.running.at(-1)).toBe("chat@globex");
  });

  it("is given up between two rounds, but only by whoever has more", async () => {
    const shop = await Shop.open();
    const round = (task: string): Promise<void> =>
      shop.send(
        finished(shop.one.state, task, {
          round: "[]",
          goesOn: "round",
          next: { kind: "handoff", to: "alice" },
        }),
      );
    await shop.batch(20, (i) => `row${i}@acme`);
    await round("row0@acme");
    expect(shop.running).toContain("row0@acme");
    await shop.send(order("chat@globex"));
    await round("row0@acme");
    await round("chat@globex");
    expect(shop.running.toSorted()).toEqual(["chat@globex", "row1@acme", "row2@acme", "row3@acme"]);
    expect(await shop.drain(2)).toContain("row0@acme");
  });
});

it("a new leader ends the waits of resting tasks, and those of one space don't make another's late", async () => {
  const shop = await Shop.open();
  const { one } = shop;
  await shop.batch(600, (i) => `row${i}@acme`, { startAt: one.clock.now + 500 });
  await shop.send(order("chat@globex", { startAt: one.clock.now + 501 }));
  expect(one.replica.index.workingTasks().size).toBe(0);
  one.stepDown();
  one.lead();
  one.release();
  one.clock.skewMs = 1_000;
  one.clock.advance(50);
  await shop.settle();
  expect([one.replica.index.workingTasks().has("chat@globex"), one.state.meta().resting]).toEqual([
    true,
    600 - 256,
  ]);
});

describe("a space", () => {
  it("runs no more steps than its limit, and leaves the other places free", async () => {
    const shop = await Shop.open();
    await shop.send({ type: "LimitSpace", space: "acme", limits: { steps: 2 } });
    await shop.batch(10, (i) => `row${i}@acme`);
    await shop.send(order("other@acme", { to: "bob" }), order("chat@globex"));
    expect(shop.running).toEqual(["row0@acme", "row1@acme", "chat@globex"]);
    expect(await shop.drain(3)).toHaveLength(2);
    await shop.send({ type: "LimitSpace", space: "acme", limits: { steps: 3 } });
    expect(shop.running).toHaveLength(3);
    await shop.drain(20);
    expect(shop.one.state.meta().running).toBe(0);
  });

  it("begins no step once its money is spent, and goes on with a higher limit or in the next month", async () => {
    const shop = await Shop.open();
    const spent = (): number | undefined => shop.one.state.space("acme")?.month.usd;
    await shop.send({ type: "LimitSpace", space: "acme", limits: { usdPerMonth: 10 } });
    await shop.batch(200, (i) => `row${i}@acme`);
    await shop.drain(200, 1);
    // Three steps were running when the tenth ended.
    expect([spent(), shop.running]).toEqual([13, []]);
    await shop.send(order("chat@globex"));
    expect(shop.running).toEqual(["chat@globex"]);
    await shop.send({ type: "LimitSpace", space: "acme", limits: { usdPerMonth: 14 } });
    await shop.drain(200, 1);
    expect([spent(), shop.running]).toEqual([17, []]);
    shop.one.clock.skewMs = 31 * DAY_MS;
    shop.one.clock.advance(100);
    await shop.settle();
    expect(shop.running).toHaveLength(4);
  });
});
