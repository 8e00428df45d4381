/**
 * The link to the leader: batches, hints, silence and refusals. An unanswered command is never
 * given up.
 */
import {
  type Command,
  type CommandResult,
  DISCOVER_SUBJECT,
  type DiscoverReply,
  limits,
  type Message,
  pause,
  subjectsOf,
} from "@triad/protocol";
import fc from "fast-check";
import pino from "pino";
import { describe, expect, test } from "vitest";
import {
  CoordinatorDirectory,
  discoverCluster,
} from "../../src/process/cluster/coordinator-directory.ts";
import { LeaderLink } from "../../src/process/cluster/leader-link.ts";
import { createTranscriptReader } from "../../src/process/cluster/transcript-source.ts";
import { ManualClock, settle } from "../support/manual-clock.ts";
import { MemoryBus } from "../support/memory-bus.ts";

const subjects = subjectsOf("c");
const found = (id: string, leader: string, term = 1): DiscoverReply => ({
  kind: "discovered",
  cluster: "c",
  id,
  leader,
  term,
  http: "",
});
const lost = (fence: number): Command => ({
  type: "StepLost",
  task: "t",
  step: 1,
  member: 0,
  fence,
  alone: false,
  assign: [],
});
const finished = (fence: number, output: string): Command => ({
  type: "StepFinished",
  task: "t",
  step: 1,
  member: 0,
  fence,
  output,
  facts: {},
  usage: { tokensIn: 0, tokensOut: 0, costUsd: 0 },
  serviceMs: 0,
  next: { kind: "finish" },
  assign: [],
});

const done = (fence: number): Command => ({
  type: "EffectDone",
  task: "t",
  step: 1,
  member: 0,
  fence,
  n: 1,
  outcome: { kind: "returned", value: "1" },
  serviceMs: 0,
});

interface Bench {
  readonly bus: MemoryBus;
  readonly clock: ManualClock;
  readonly link: LeaderLink;
  readonly directory: CoordinatorDirectory;
}

function bench(...coordinators: readonly DiscoverReply[]): Bench {
  const bus = new MemoryBus();
  const clock = new ManualClock();
  const directory = new CoordinatorDirectory(bus, "c", coordinators);
  const link = new LeaderLink({
    clock,
    directory,
    worker: "w1",
    log: pino({ level: "silent" }),
    soon: setImmediate,
  });
  return { bus, clock, link, directory };
}

/** Accepts every command and returns its fence as the index. */
const accepting = (message: Message): Message => ({
  kind: "proposed",
  results:
    message.kind === "propose"
      ? message.commands.map(
          (command): CommandResult => ({
            outcome: "ok",
            index: "fence" in command ? command.fence : 0,
          }),
        )
      : [],
});
const batches = (bus: MemoryBus): number[] =>
  bus.requests.map(({ message }) => (message.kind === "propose" ? message.commands.length : 0));

describe("the link to the leader", () => {
  test("L1: sends one message per loop turn with at most 256 commands, and returns results in order", async () => {
    const { bus, link } = bench(found("c1", "c1"));
    bus.answer(subjects.propose("c1"), accepting);
    const results = await Promise.all(
      Array.from({ length: 600 }, (_, i) => link.propose(lost(i), 100)),
    );
    expect(batches(bus)).toEqual([256, 256, 88]);
    expect(results.map((result) => result.index)).toEqual(Array.from({ length: 600 }, (_, i) => i));
  });

  test("L1: stays below the maximum size of a message, and still sends every command", async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.array(fc.integer({ min: 1, max: limits.INLINE_BODY_BYTES_MAX - 200 }), {
          minLength: 1,
          maxLength: 40,
        }),
        async (sizes) => {
          const { bus, link } = bench(found("c1", "c1"));
          bus.answer(subjects.propose("c1"), accepting);
          const results = await Promise.all(
            sizes.map((size, i) => link.propose(finished(i, "x".repeat(size)), size + 768)),
          );
          expect(results.map((result) => result.index)).toEqual(sizes.map((_, i) => i));
        },
      ),
      { numRuns: 30 },
    );
  });

  test("L4: sends a step's end in one message with its last result", async () => {
    const { bus, link } = bench(found("c1", "c1"));
    bus.answer(subjects.propose("c1"), accepting);
    await Promise.all([link.propose(done(1), 10), link.propose(finished(1, "paid"), 10)]);
    expect(batches(bus)).toEqual([2]);
  });

  test.each<Message>([
    { kind: "notLeader", leader: "" },
    { kind: "refused", code: "TRIAD_OVERLOADED", message: "not now" },
    { kind: "proposed", results: [{ outcome: "refused", code: "TRIAD_OVERLOADED" }] },
  ])("L4: a step's end waits for a result that is sent again after $kind", async (refusal) => {
    const { bus, clock, link } = bench(found("c1", "c1"));
    bus.answer(subjects.propose("c1"), () => refusal);
    const result = link.propose(done(1), 10);
    await settle();

    const accepted: Command[] = [];
    bus.answer(subjects.propose("c1"), (message) => {
      if (message.kind === "propose") accepted.push(...message.commands);
      return accepting(message);
    });
    const end = link.propose(finished(1, "paid"), 10);
    await link.propose(finished(2, "another step"), 10);
    await clock.advance(5_000);
    await Promise.all([result, end]);

    expect(accepted).toEqual([finished(2, "another step"), done(1), finished(1, "paid")]);
  });

  test("L3: immediately follows a hint to another leader", async () => {
    const { bus, link } = bench(found("c1", "c1"), found("c2", "c1"));
    bus.answer(subjects.propose("c1"), () => ({ kind: "notLeader", leader: "c2" }));
    bus.answer(subjects.propose("c2"), accepting);
    expect(await link.propose(lost(1), 10)).toMatchObject({ outcome: "ok" });
    expect(bus.requests.map(({ subject }) => subject)).toEqual([
      subjects.propose("c1"),
      subjects.propose("c2"),
    ]);
  });

  test("L3: waits after one hint if two coordinators refer to each other", async () => {
    const { bus, clock, link } = bench(found("c1", "c1"), found("c2", "c1"));
    bus.answer(subjects.propose("c1"), () => ({ kind: "notLeader", leader: "c2" }));
    bus.answer(subjects.propose("c2"), () => ({ kind: "notLeader", leader: "c1" }));
    const result = link.propose(lost(1), 10);
    await settle();
    expect(bus.requests.length).toBe(2);
    bus.answer(subjects.propose("c2"), accepting);
    await clock.advance(5_000);
    expect(await result).toMatchObject({ outcome: "ok" });
  });

  test("L2: repeats a command at all coordinators until one answers, also after a lost connection", async () => {
    const { bus, clock, link } = bench(found("c1", "c1"), found("c2", ""), found("c3", ""));
    bus.answer(subjects.propose("c1"), () => "silent");
    let settled = false;
    const result = link.propose(lost(5), 10).finally(() => {
      settled = true;
    });
    await clock.advance(3_000);
    expect(new Set(bus.requests.map(({ subject }) => subject)).size).toBe(3);
    bus.connected = false;
    const before = bus.requests.length;
    await clock.advance(30_000);
    expect([settled, bus.requests.length]).toEqual([false, before]);
    bus.connected = true;
    bus.answer(subjects.propose("c3"), accepting);
    bus.answer(DISCOVER_SUBJECT, () => found("c3", "c3", 2));
    await clock.advance(5_000);
    expect(await result).toEqual({ outcome: "ok", index: 5 });
  });

  test("repeats only the command that was refused as retryable", async () => {
    const { bus, clock, link } = bench(found("c1", "c1"));
    let refusals = 2;
    bus.answer(subjects.propose("c1"), (message) => ({
      kind: "proposed",
      results:
        message.kind === "propose"
          ? message.commands.map(
              (command): CommandResult =>
                "fence" in command && command.fence === 2 && refusals-- > 0
                  ? { outcome: "refused", code: "TRIAD_UNKNOWN_OUTCOME" }
                  : { outcome: "ok" },
            )
          : [],
    }));
    const all = Promise.all([1, 2, 3].map((fence) => link.propose(lost(fence), 10)));
    await clock.advance(2_000);
    expect((await all).map((result) => result.outcome)).toEqual(["ok", "ok", "ok"]);
    expect(batches(bus)).toEqual([3, 1, 1]);
  });

  test("repeats the commands of a refused batch one by one, and returns the error only for the invalid one", async () => {
    const { bus, link } = bench(found("c1", "c1"));
    bus.answer(subjects.propose("c1"), (message) =>
      message.kind === "propose" &&
      message.commands.some((command) => "fence" in command && command.fence === 2)
        ? { kind: "refused", code: "TRIAD_FRAME_INVALID", message: "bad" }
        : accepting(message),
    );
    const results = await Promise.all([1, 2, 3].map((fence) => link.propose(lost(fence), 10)));
    expect(results.map((result) => result.outcome)).toEqual(["ok", "refused", "ok"]);
    expect(results[1]).toMatchObject({ code: "TRIAD_FRAME_INVALID", message: "bad" });
  });

  test("refuses a command that is too large for a message, and sends the others", async () => {
    const { bus, link } = bench(found("c1", "c1"));
    bus.answer(subjects.propose("c1"), accepting);
    const results = await Promise.all([
      link.propose(lost(1), 10),
      link.propose(finished(2, "x".repeat(limits.FRAME_BYTES_MAX)), 10),
    ]);
    expect(results.map((result) => result.outcome)).toEqual(["ok", "refused"]);
    expect(results[1]?.code).toBe("TRIAD_FRAME_TOO_LARGE");
  });

  test("sends to the leader of the highest term", async () => {
    const { bus, link, directory } = bench(found("c1", "c1", 5));
    bus.answer(subjects.propose("c2"), accepting);
    directory.heard("c3", 4);
    directory.heard("c2", 6);
    await link.propose(lost(1), 10);
    expect(bus.requests.map(({ subject }) => subject)).toEqual([subjects.propose("c2")]);
  });
});

describe("a slow leader", () => {
  const after =
    (clock: ManualClock, ms: number, reply: (message: Message) => Message) => (message: Message) =>
      pause(clock, ms).then(() => reply(message));

  /** The leader has answered one command after 4 s. */
  async function slow(): Promise<Bench> {
    const slowed = bench(found("c1", "c1"), found("c2", "c1"));
    const { bus, clock, link } = slowed;
    bus.answer(subjects.propose("c1"), after(clock, 4_000, accepting));
    const result = link.propose(lost(1), 10);
    await clock.advance(4_000);
    expect(await result).toEqual({ outcome: "ok", index: 1 });
    return slowed;
  }

  test("is heard, gets the same number with each repetition, and then gets no repetition", async () => {
    const { bus, clock, link } = await slow();
    const numbers = bus.requests
      .splice(0)
      .map(({ message }) => message.kind === "propose" && message.batch);
    expect([numbers.length > 1, new Set(numbers).size]).toEqual([true, 1]);
    const result = link.propose(lost(2), 10);
    await clock.advance(4_000);
    expect([(await result).index, batches(bus)]).toEqual([2, [1]]);
  });

  test("does not delay the failover to the next one", async () => {
    const { bus, clock, link } = await slow();
    bus.answer(subjects.propose("c1"), () => new Promise(() => undefined));
    bus.answer(subjects.propose("c2"), accepting);
    bus.answer(DISCOVER_SUBJECT, () => found("c2", "c2", 2));
    const result = link.propose(lost(2), 10);
    await clock.advance(500);
    expect((await result).index).toBe(2);
  });

  test("is found at a worker's start, and its transcripts are read", async () => {
    const { bus, clock } = bench();
    bus.answer(
      DISCOVER_SUBJECT,
      after(clock, 2_000, () => found("c1", "c1")),
    );
    bus.answer(
      subjects.read("c1"),
      after(clock, 2_000, () => ({ kind: "transcript", events: [] })),
    );
    const read = discoverCluster(bus, clock, undefined, new AbortController().signal).then(
      (directory) => createTranscriptReader(bus, clock, directory).read("chat", 1, 2),
    );
    await clock.advance(5_000);
    expect(await read).toEqual([]);
  });
});

test("a read asks the leader first, and a silent follower last", async () => {
  const { bus, directory } = bench(found("c1", "c3"), found("c2", "c3"), found("c3", "c3"));
  bus.answer(DISCOVER_SUBJECT, () => found("c2", "c3"));
  const next = directory.createRotation();
  expect([await next(), await next(), await next()]).toEqual(["c3", "c2", "c1"]);
});
