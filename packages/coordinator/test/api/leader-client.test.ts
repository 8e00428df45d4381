/** How a command reaches the leader, and what happens if the leader is slow. */

import { type Command, type CommandResult, FEATURE_LEVEL } from "@triad/protocol";
import { NodeClock } from "@triad/protocol/internal";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { LeaderClient } from "../../src/api/requests/leader-client.ts";
import { messageHandlers } from "../../src/api/requests/message-handlers.ts";
import { ProposalQueue } from "../../src/leader/commit/proposal-queue.ts";
import type { ForwardOutcome } from "../../src/ports.ts";
import { MemoryState, openTask } from "../state/memory-state.ts";

const APPLIED: CommandResult = { outcome: "ok" };
const RESULTS: ForwardOutcome = { kind: "results", results: [APPLIED] };
const never = <T>(): Promise<T> => new Promise(() => undefined);
const after = <T>(ms: number, value: T): Promise<T> =>
  new Promise((resolve) => setTimeout(resolve, ms, value));

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

interface Scene {
  /** Answers the nth try. */
  readonly forward?: (n: number, leader: string) => Promise<ForwardOutcome>;
  /** If it is given, this coordinator leads. */
  readonly propose?: () => Promise<CommandResult>;
  readonly growsUntilMs?: number;
  readonly leaderAt?: (ms: number) => string;
}

async function proposeIn({
  forward = never,
  propose,
  growsUntilMs = Number.POSITIVE_INFINITY,
  leaderAt = () => "c1",
}: Scene) {
  const startMs = performance.now();
  const ms = (): number => performance.now() - startMs;
  let tries = 0;
  const client = new LeaderClient({
    self: "c2",
    levels: { refusal: () => undefined },
    clock: new NodeClock(),
    messenger: { connected: true, forward: (leader) => forward(++tries, leader) },
    replica: {
      leads: propose !== undefined,
      level: FEATURE_LEVEL,
      propose: propose ?? never,
      get leader() {
        return leaderAt(ms());
      },
      get appliedIndex() {
        return Math.min(ms(), growsUntilMs);
      },
    },
  });
  const ended = client
    .propose(openTask("t"))
    .catch((error: unknown) => error)
    .then((result) => ({ result, ms: ms(), tries }));
  await vi.runAllTimersAsync();
  return ended;
}

it("a command that the leader can't read is refused at once as a bad request", async () => {
  const forward = async (): Promise<ForwardOutcome> => ({
    kind: "refused",
    code: "TRIAD_FRAME_INVALID",
    message: "frame refused",
  });
  expect(await proposeIn({ forward })).toMatchObject({
    result: { outcome: "refused", code: "TRIAD_BAD_REQUEST" },
    ms: 0,
  });
});

it("the answer of a busy leader is awaited, here and at another coordinator", async () => {
  expect(await proposeIn({ propose: () => after(6_000, APPLIED) })).toEqual({
    result: APPLIED,
    ms: 6_000,
    tries: 0,
  });
  expect(await proposeIn({ forward: () => after(6_000, RESULTS) })).toEqual({
    result: APPLIED,
    ms: 6_000,
    tries: 4,
  });
});

it("a command that the bus has lost is sent again", async () => {
  expect(
    await proposeIn({ forward: (n) => (n === 1 ? never() : after(0, RESULTS)) }),
  ).toMatchObject({ result: APPLIED, tries: 2 });
});

it("only the first try can be refused as too many, because the leader may have taken that", async () => {
  const overloaded: ForwardOutcome = {
    kind: "refused",
    code: "TRIAD_OVERLOADED",
    message: "too many",
  };
  expect((await proposeIn({ forward: async () => overloaded })).result).toMatchObject({
    code: "TRIAD_OVERLOADED",
  });
  expect(
    (await proposeIn({ forward: (n) => (n === 1 ? after(3_000, RESULTS) : after(0, overloaded)) }))
      .result,
  ).toEqual(APPLIED);
});

it("a refusal that arrives after a repetition is not passed on, because the leader may have taken that", async () => {
  const overloaded: ForwardOutcome = {
    kind: "refused",
    code: "TRIAD_OVERLOADED",
    message: "too many",
  };
  const { result } = await proposeIn({
    forward: (n) => (n === 2 ? never() : after(n === 1 ? 800 : 0, overloaded)),
  });
  expect(result).toMatchObject({ code: "TRIAD_UNKNOWN_OUTCOME" });
});

it.each([400, 750, 1_450])(
  "a leader that takes over after %i ms is asked without waiting for the old one",
  async (fromMs) => {
    const forward: Scene["forward"] = (_, leader) =>
      leader === "c3" ? after(0, RESULTS) : never();
    const { result, ms } = await proposeIn({
      forward,
      growsUntilMs: 0,
      leaderAt: (atMs) => (atMs < fromMs ? "c1" : "c3"),
    });
    expect(result).toEqual(APPLIED);
    expect(ms).toBeLessThan(fromMs + 500);
  },
);

it("a busy leader that hands over late is followed, and otherwise the outcome is unknown", async () => {
  const handingTo =
    (next: string): NonNullable<Scene["forward"]> =>
    (n, leader) =>
      leader === "c3"
        ? after(0, RESULTS)
        : after(n === 1 ? 2_500 : 0, { kind: "notLeader", leader: next });
  expect((await proposeIn({ forward: handingTo("c3") })).result).toEqual(APPLIED);
  expect((await proposeIn({ forward: handingTo("") })).result).toMatchObject({
    code: "TRIAD_UNKNOWN_OUTCOME",
  });
});

it("a leader that is lost or stops after it has appended a command does not say that nothing has happened", async () => {
  for (const reason of ["lost", "stopped"] as const) {
    const queue = new ProposalQueue({
      clock: new NodeClock(),
      load: { add: () => undefined, remove: () => undefined, clear: () => undefined },
      state: new MemoryState(),
      dropped: () => undefined,
      lastIndex: () => 0,
      appliedIndex: () => 0,
      leads: () => true,
      timeBeforeTeam: () => undefined,
      heldLogTime: () => undefined,
      plan: (command: Command) => ({
        kind: "append",
        command,
        picks: [],
        result: APPLIED,
        events: [],
        writes: new Map(),
      }),
      append: () => ({ ok: true, index: 1, term: 1 }),
    } as never);
    const replica = {
      leads: true,
      leader: "",
      outdated: { checkCommand: () => undefined },
      propose: queue.propose.bind(queue),
    };
    const { propose } = messageHandlers({ replica, members: () => [{ id: "c2" }] } as never);
    const replies = [
      propose("c2", [openTask("t")]),
      propose("w1", [{ type: "DrainWorker", worker: "w1" }]),
    ];
    await vi.runAllTimersAsync();
    queue.abandon(reason);
    // A worker asks again until it has an answer, so it only needs to know whom.
    expect(await Promise.all(replies)).toMatchObject([
      { kind: "refused", code: "TRIAD_UNKNOWN_OUTCOME" },
      { kind: "notLeader" },
    ]);
  }
  const lost: ForwardOutcome = { kind: "refused", code: "TRIAD_UNKNOWN_OUTCOME", message: "lost" };
  const forward: Scene["forward"] = async (n) =>
    n === 1 ? lost : { kind: "notLeader", leader: "" };
  expect((await proposeIn({ forward, growsUntilMs: 0 })).result).toMatchObject({
    code: "TRIAD_UNKNOWN_OUTCOME",
  });
});

it("the outcome is unknown after 4 s if the log stands still, and after 8 s if it grows", async () => {
  const code = "TRIAD_UNKNOWN_OUTCOME";
  expect(await proposeIn({ growsUntilMs: 0 })).toMatchObject({
    result: { code, message: expect.stringContaining("lost") },
    ms: 4_000,
  });
  expect(await proposeIn({})).toMatchObject({
    result: { code, message: expect.stringContaining("is running, but") },
    ms: 8_000,
  });
});

it("a leader that is 5 s behind refuses new tasks, and takes other commands", async () => {
  const clock = Object.assign(new NodeClock(), { soon: () => undefined });
  const queue = new ProposalQueue({
    clock,
    leads: () => true,
    lastIndex: () => 0,
    appliedIndex: () => 0,
    timeBeforeTeam: () => undefined,
  } as never);
  const outcomeOf = (command: Parameters<typeof queue.propose>[0]): Promise<unknown> =>
    Promise.race([
      queue.propose(command).catch(({ reason }) => reason),
      Promise.resolve().then(() => "waits"),
    ]);
  expect(await outcomeOf(openTask("t1"))).toBe("waits");
  vi.advanceTimersByTime(5_000);
  expect(await outcomeOf(openTask("t2"))).toBe("waits");
  vi.advanceTimersByTime(1);
  expect(await outcomeOf(openTask("t3"))).toBe("busy");
  expect(await outcomeOf({ type: "CancelTask", task: "t1" } as never)).toBe("waits");
});

/** A follower whose leader answers each command as `answer` says. Its log grows. */
function followerOf(answer: (command: Command) => Promise<ForwardOutcome>) {
  const sent: { readonly command: Command; readonly batch: number | undefined }[] = [];
  const client = new LeaderClient({
    self: "c2",
    levels: { refusal: () => undefined },
    clock: new NodeClock(),
    messenger: {
      connected: true,
      forward: (_leader, [command], _timeoutMs, batch) => {
        sent.push({ command: command as Command, batch });
        return answer(command as Command);
      },
    },
    replica: {
      leads: false,
      level: FEATURE_LEVEL,
      leader: "c1",
      propose: never,
      get appliedIndex() {
        return performance.now();
      },
    },
  });
  const propose = (command: Command): Promise<unknown> =>
    client.propose(command).catch(({ code }) => code);
  return { sent, propose };
}

it("the repetitions of a command have one batch number, and other commands have others", async () => {
  const { sent, propose } = followerOf(() => after(1_000, RESULTS));
  const answers = Promise.all([propose(openTask("a")), propose(openTask("b"))]);
  await vi.runAllTimersAsync();
  await answers;
  const [a, b] = sent.map(({ batch }) => batch);
  expect(a).not.toBe(b);
  expect(sent.map(({ batch }) => batch)).toEqual([a, b, a, b]);
});

it("a leader that is known to be slow gets no repetitions", async () => {
  const { sent, propose } = followerOf(() => after(3_000, RESULTS));
  void propose(openTask("a"));
  await vi.advanceTimersByTimeAsync(3_000);
  sent.length = 0;
  const answer = propose(openTask("b"));
  await vi.runAllTimersAsync();
  expect([await answer, sent.length]).toEqual([APPLIED, 1]);
});

const openTasks = (count: number): readonly Command[] =>
  Array.from({ length: count }, (_, n) => openTask(`t${n}`));

it("a fast leader gets a large burst of new tasks within a few round trips, in their order", async () => {
  const { sent, propose } = followerOf(() => after(20, RESULTS));
  const tasks = openTasks(2_000);
  const answers = Promise.all(tasks.map(propose));
  await vi.advanceTimersByTimeAsync(200);
  expect(await answers).toEqual(tasks.map(() => APPLIED));
  expect(sent.map(({ command }) => command)).toEqual(tasks);
});

it("a slow leader never gets the new tasks that a follower refuses, but gets other commands", async () => {
  const { sent, propose } = followerOf(async ({ type }) =>
    type === "OpenTask" ? after(3_000, RESULTS) : RESULTS,
  );
  const answers = Promise.all(openTasks(100).map(propose));
  await vi.advanceTimersByTimeAsync(5_000);
  expect(await propose(openTask("at-once"))).toBe("TRIAD_OVERLOADED");
  expect(await propose({ type: "Tick" })).toEqual(APPLIED);

  await vi.advanceTimersByTimeAsync(1_000);
  const accepted = (await answers).filter((answer) => answer !== "TRIAD_OVERLOADED");
  expect(accepted).toEqual(Array.from({ length: 8 + 16 }, () => APPLIED));
  const forwarded = new Set(sent.flatMap(({ command }) => ("task" in command ? command.task : [])));
  expect(forwarded.size).toBe(accepted.length);

  const later = propose(openTask("later"));
  await vi.advanceTimersByTimeAsync(3_000);
  expect(await later).toEqual(APPLIED);
});

it("once the leader is known to be slow, a follower refuses at once what would wait too long", async () => {
  const { propose } = followerOf(() => after(3_000, RESULTS));
  void propose(openTask("first"));
  await vi.advanceTimersByTimeAsync(3_000);

  const refused: unknown[] = [];
  for (const task of openTasks(100)) void propose(task).then((answer) => refused.push(answer));
  await vi.advanceTimersByTimeAsync(0);
  expect(refused).toEqual(Array.from({ length: 80 }, () => "TRIAD_OVERLOADED"));
});

it("a burst of new tasks outlasts an election", async () => {
  const electedAtMs = performance.now() + 3_000;
  const { propose } = followerOf(() =>
    after(Math.max(5, electedAtMs - performance.now()), RESULTS),
  );
  const answers = Promise.all(openTasks(500).map(propose));
  await vi.runAllTimersAsync();
  expect(new Set(await answers)).toEqual(new Set([APPLIED]));
});

it("after the leader has refused a new task as too many, it gets no other for a second", async () => {
  const { sent, propose } = followerOf(async () => ({
    kind: "refused",
    code: "TRIAD_OVERLOADED",
    message: "too many",
  }));
  for (const task of ["a", "b", "c"]) {
    expect(await propose(openTask(task))).toBe("TRIAD_OVERLOADED");
    await vi.advanceTimersByTimeAsync(500);
  }
  expect(sent.map(({ command }) => command)).toEqual([openTask("a"), openTask("c")]);
});
