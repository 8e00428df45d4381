/**
 * The live feed uses bounded memory for a slow viewer, sends the newest events, and collects
 * nothing without viewers. The test controls the clock.
 */
import type { OverviewView, Sample, TaskRow } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import {
  CHANGED_MAX,
  type LiveEvent,
  LiveFeed,
  VIEWERS_MAX,
} from "../../src/api/reads/live-feed.ts";
import type { StateEvent } from "../../src/rules/state/store/application.ts";

const row = (task: string): TaskRow => ({
  task,
  conversation: "c",
  status: "running",
  queued: false,
  input: "",
  firstAgent: null,
  lastAgent: null,
  steps: 0,
  handoffs: 0,
  openedAt: "",
});
const changed = (task: string): StateEvent => ({
  kind: "taskEvent",
  task,
  record: {
    n: 1,
    event: "accepted",
    at: 0,
    step: 0,
    member: 0,
    agent: "",
    worker: "",
    attempt: 0,
    fence: 0,
    text: "",
  },
});
const sampleAt = (at: number) => ({ at }) as Sample;

function feedOf() {
  const timers: (() => void)[] = [];
  const asked: string[] = [];
  const feed = new LiveFeed({
    schedule: (_delayMs, run) => {
      timers.push(run);
      return () => undefined;
    },
    rowOf: (task) => {
      asked.push(task);
      return row(task);
    },
    overview: (sample) => ({ sample }) as OverviewView,
    spaces: (spaces, at) => spaces.map((space) => ({ at, space, open: 1, waiting: 0, parked: [] })),
    hello: async () => ({ coordinator: "c1", http: [], samples: [sampleAt(0)] }),
  });
  return { feed, asked, flush: () => timers.splice(0).forEach((run) => void run()) };
}

const next = async (events: AsyncIterator<LiveEvent>): Promise<LiveEvent> => {
  const { value, done } = await events.next();
  if (done) throw new Error("the feed ended");
  return value;
};

describe("the live feed", () => {
  it("sends hello, and then each changed task once", async () => {
    const { feed, flush } = feedOf();
    const events = feed.look(new AbortController().signal)[Symbol.asyncIterator]();
    expect((await next(events)).event).toBe("hello");
    feed.applied([changed("t1"), changed("t2"), changed("t1")]);
    flush();
    expect(await next(events)).toEqual({
      event: "tasks",
      data: { tasks: [row("t1"), row("t2")], more: false },
    });
  });

  it("keeps only the newest overview and a limited number of rows for a slow viewer", async () => {
    const { feed, flush } = feedOf();
    const events = feed.look(new AbortController().signal)[Symbol.asyncIterator]();
    await next(events);
    for (let at = 1; at <= 5; at++) feed.sampled(sampleAt(at));
    for (let i = 0; i < CHANGED_MAX + 50; i++) feed.applied([changed(`t${i}`)]);
    flush();
    feed.applied([changed("later")]);
    flush();
    const tasks = await next(events);
    expect(tasks.event === "tasks" && [tasks.data.tasks.length, tasks.data.more]).toEqual([
      CHANGED_MAX,
      true,
    ]);
    const overview = await next(events);
    expect(overview).toEqual({ event: "overview", data: { sample: sampleAt(5) } });
  });

  it("collects nothing without viewers, and ends when its viewer leaves", async () => {
    const { feed, asked, flush } = feedOf();
    feed.applied([changed("t1")]);
    flush();
    expect(asked).toEqual([]);
    const controller = new AbortController();
    const events = feed.look(controller.signal)[Symbol.asyncIterator]();
    await next(events);
    const waiting = events.next();
    controller.abort();
    expect((await waiting).done).toBe(true);
    feed.applied([changed("t2")]);
    flush();
    expect(asked).toEqual([]);
  });

  it("tells a page of a space only what is in the space, not even that something else happens", async () => {
    const { feed, flush } = feedOf();
    const events = feed.look(new AbortController().signal, "acme")[Symbol.asyncIterator]();
    expect(await next(events)).toEqual({
      event: "hello",
      data: { coordinator: "c1", http: [], samples: [] },
    });
    for (let i = 0; i < CHANGED_MAX + 50; i++)
      feed.applied([changed(`t${i}@beta`), changed(`t${i}`)]);
    flush();
    feed.applied([changed("t1@acme"), changed("t2@beta")]);
    flush();
    expect(await next(events)).toEqual({
      event: "tasks",
      data: { tasks: [row("t1@acme")], more: false },
    });
    feed.sampled(sampleAt(5));
    expect(await next(events)).toEqual({
      event: "space",
      data: { at: 5, space: "acme", open: 1, waiting: 0, parked: [] },
    });
  });

  it("accepts a limited number of viewers, so that those of a space keep nobody else out", () => {
    const { feed } = feedOf();
    const controller = new AbortController();
    for (let i = 0; i < VIEWERS_MAX; i++) feed.look(controller.signal, "acme");
    expect(() => feed.look(controller.signal, "acme")).toThrow(/Too many web pages/);
    for (let i = 0; i < VIEWERS_MAX; i++) feed.look(controller.signal);
    expect(() => feed.look(controller.signal)).toThrow(/Too many web pages/);
    controller.abort();
    expect(() => feed.look(new AbortController().signal)).not.toThrow();
  });
});
