/**
 * The order in which waiting tasks are tried: no task is forgotten, and a free place does not
 * require trying all of them.
 */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { WaitingQueue } from "../../src/leader/live/waiting-queue.ts";

const never = (): boolean => false;

/** Tries tasks until none is untried. Returns the placed ones in order. */
function settle(
  queue: WaitingQueue,
  tryOne: Parameters<WaitingQueue["tryTasks"]>[0],
): readonly string[] {
  const placed: string[] = [];
  for (let visits = 0; queue.hasUntried; visits++) {
    if (visits > 10_000) throw new Error("a visit is worth while for ever");
    placed.push(...queue.tryTasks(tryOne, never));
  }
  return placed;
}

describe("the queue of waiting tasks", () => {
  it("tries only a few tasks when a place becomes free, and places the one that waited longest", () => {
    const queue = new WaitingQueue();
    let places = 0;
    let tries = 0;
    const tryOne = () => {
      tries++;
      return places-- > 0
        ? ({ kind: "placed" } as const)
        : ({ kind: "full", agent: "alice", wants: "" } as const);
    };
    for (let i = 0; i < 20_000; i++) queue.add(`t${i}`);
    settle(queue, tryOne);
    expect(tries).toBe(20_000);
    for (let i = 0; i < 100; i++) {
      places = 1;
      queue.slotFreed();
      expect(settle(queue, tryOne)).toEqual([`t${i}`]);
    }
    expect(tries).toBe(20_200);
  });

  it("tries a limited number of tasks per call", () => {
    const queue = new WaitingQueue();
    let tries = 0;
    const tryOne = (task: string) => {
      tries++;
      return { kind: "full", agent: task, wants: "" } as const;
    };
    for (let i = 0; i < 1_000; i++) queue.add(`t${i}`);
    queue.tryTasks(tryOne, never);
    expect(tries).toBeLessThanOrEqual(256);
    settle(queue, tryOne);
    tries = 0;
    queue.slotFreed();
    queue.tryTasks(tryOne, never);
    expect(tries).toBeLessThanOrEqual(64);
  });

  it("places every task that has a free agent, after any order of events", () => {
    const event = fc.oneof(
      fc.record({ kind: fc.constant("arrive" as const), task: fc.nat(300), agent: fc.nat(90) }),
      fc.record({ kind: fc.constant("leave" as const), task: fc.nat(300) }),
      fc.record({ kind: fc.constant("free" as const), agent: fc.nat(90) }),
    );
    fc.assert(
      fc.property(fc.array(event, { maxLength: 400 }), (events) => {
        const queue = new WaitingQueue();
        const wants = new Map<string, number>();
        const places = new Map<number, number>();
        const tryOne = (task: string) => {
          const agent = wants.get(task);
          if (agent === undefined) throw new Error(`${task} is not waiting any more`);
          const left = places.get(agent) ?? 0;
          if (left === 0) return { kind: "full", agent: `agent ${agent}`, wants: "" } as const;
          places.set(agent, left - 1);
          return { kind: "placed" } as const;
        };
        for (const one of events) {
          const task = "task" in one ? `t${one.task}` : "";
          if (one.kind === "arrive") {
            wants.set(task, one.agent);
            queue.add(task);
          } else if (one.kind === "leave") {
            wants.delete(task);
            queue.remove(task);
          } else {
            places.set(one.agent, (places.get(one.agent) ?? 0) + 1);
            queue.slotFreed();
          }
          for (const placed of settle(queue, tryOne)) wants.delete(placed);
          // No task may wait for an agent that has a free place.
          for (const [name, agent] of wants)
            if ((places.get(agent) ?? 0) > 0) throw new Error(`${name} was overlooked`);
        }
      }),
      { numRuns: 200 },
    );
  });

  it("counts the tasks that wait for an agent ahead of another task", () => {
    const queue = new WaitingQueue();
    const tryOne = (task: string) =>
      ({ kind: "full", agent: task.startsWith("a") ? "alice" : "bob", wants: "" }) as const;
    for (const task of ["a1", "a2", "a3", "b1"]) queue.add(task);
    settle(queue, tryOne);
    const ahead = (task: string, hasFreeSlot: boolean) =>
      ["alice", "bob"].map((agent) => queue.countAhead(task, agent, hasFreeSlot));
    expect([ahead("new", false), ahead("new", true)]).toEqual([
      [3, 1],
      [3, 1],
    ]);
    expect([ahead("a2", false), ahead("a2", true)]).toEqual([
      [2, 1],
      [0, 1],
    ]);
    queue.remove("a1");
    queue.add("b1"); // What it waits for is unknown again.
    expect(ahead("new", false)).toEqual([2, 0]);
    queue.clear();
    expect(ahead("new", false)).toEqual([0, 0]);
  });

  it("stops when enough tasks are placed, and continues there", () => {
    const queue = new WaitingQueue();
    for (let i = 0; i < 5; i++) queue.add(`t${i}`);
    let placed = 0;
    const tryOne = () => {
      placed++;
      return { kind: "placed" } as const;
    };
    expect(queue.tryTasks(tryOne, () => placed >= 2)).toEqual(["t0", "t1"]);
    expect(settle(queue, tryOne)).toEqual(["t2", "t3", "t4"]);
  });
});
