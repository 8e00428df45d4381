/** The live events of a step that has ended before its listener came. */
import type { LiveEvent } from "@triad/protocol";
import { expect, test } from "vitest";
import { EarlyEvents } from "../../src/api/streams/early-events.ts";
import { TaskStream } from "../../src/api/streams/task-stream.ts";
import type { Messenger } from "../../src/ports.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import type { StateRecord } from "../../src/rules/state/records/tables.ts";
import { MemoryState } from "../state/memory-state.ts";
import { SingleCoordinator } from "../support/single-coordinator.ts";

const FENCE = 7;
const WHOLE = ["accepted", "routed", "step", "completed"];

/**
 * Events of a task whose one step has ended, for a listener who has seen those up to `afterId`.
 * Before, the step had emitted a text.
 */
async function eventsAfter(
  afterId: number,
  fence: number,
  ended: readonly string[] = WHOLE,
): Promise<readonly string[]> {
  const state = new MemoryState();
  const { clock } = new SingleCoordinator();
  let hear: (event: LiveEvent) => void = () => undefined;
  const messenger = {
    onLiveEvents: (_task: string, handler: typeof hear) => {
      hear = handler;
      return () => undefined;
    },
  } as unknown as Messenger;
  const early = new EarlyEvents(clock, messenger);
  early.keep("t");
  const about = {
    kind: "live",
    task: "t",
    step: 1,
    member: 0,
    attempt: 1,
    start: 1,
    agent: "a",
    worker: "w",
  } as const;
  hear({ ...about, fence, n: 0, event: "started" } as LiveEvent);
  hear({ ...about, fence, n: 1, event: "delta", text: "hello" } as LiveEvent);
  const put = (key: string, record: object): void =>
    void state.records.set(key, record as StateRecord);
  for (const [i, event] of ended.entries()) {
    const step = event === "accepted" ? 0 : 1;
    put(keys.taskEvent("t", i + 1), {
      n: i + 1,
      event,
      step,
      member: 0,
      agent: "a",
      worker: "w",
      attempt: 1,
      fence: FENCE,
      text: "",
      at: 0,
    });
  }
  put(keys.task("t"), {
    id: "t",
    phase: "ended",
    status: "completed",
    events: ended.length,
    step: null,
    output: { text: "" },
  });
  put(keys.step("t", 1), {
    n: 1,
    fences: [FENCE],
    output: { text: "" },
    facts: {},
    finishedAt: 0,
    startedAt: 0,
  });
  const ports = { state, clock, messenger, early, onApplied: () => () => undefined };
  const seen: string[] = [];
  for await (const { event } of new TaskStream("t", afterId, ports, new AbortController().signal))
    seen.push(event);
  return seen;
}

test("they are shown before its end if the submitter has said that it follows the task", async () => {
  expect(await eventsAfter(0, FENCE)).toEqual([
    "accepted",
    "routed",
    "started",
    "delta",
    "step",
    "completed",
  ]);
});

test("they are not shown to a listener who has seen the end of the step, or if they belong to a lost start", async () => {
  expect(await eventsAfter(3, FENCE)).toEqual(["completed"]);
  expect(await eventsAfter(0, FENCE - 1)).toEqual(["accepted", "routed", "step", "completed"]);
});

test("the events of a retried task go on after its old failure", async () => {
  const retried = ["accepted", "routed", "failed", "retried", "routed", "step", "completed"];
  expect(await eventsAfter(0, FENCE - 1, retried)).toEqual(retried);
  expect(await eventsAfter(3, FENCE - 1, retried)).toEqual(retried.slice(3));
});

test("if nobody takes the early events of a thousand tasks, the oldest task makes room for a new one", () => {
  const listening = new Set<string>();
  const onLiveEvents = (task: string): (() => void) => {
    listening.add(task);
    return () => listening.delete(task);
  };
  const early = new EarlyEvents(new SingleCoordinator().clock, {
    onLiveEvents,
  } as unknown as Messenger);
  for (let n = 0; n <= 1_000; n++) early.keep(`t-${n}`);
  expect([listening.size, listening.has("t-0"), listening.has("t-1000")]).toEqual([
    1_000,
    false,
    true,
  ]);
});
