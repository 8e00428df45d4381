/** The propose path and the leader's duties, step by step. */

import {
  type Command,
  type DispatchItem,
  decodeDispatchBody,
  FEATURE_LEVEL,
  type Json,
  limits,
} from "@triad/protocol";
import { describe, expect, it, vi } from "vitest";
import { ProposalError } from "../../src/leader/commit/proposal-queue.ts";
import { SILENCE_MS_DEFAULT } from "../../src/leader/live/worker-watch.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import {
  fenceOf,
  finished,
  manifest,
  openTask,
  registerTeam,
  registerWorker,
} from "../state/memory-state.ts";
import { equalRequestsMakeOneTask } from "../support/one-task.ts";
import { heartbeat, SingleCoordinator } from "../support/single-coordinator.ts";

async function led(): Promise<SingleCoordinator> {
  const one = new SingleCoordinator();
  one.lead();
  one.release();
  // One by one, because each command is planned on the applied state, and a worker can only
  // register after its team.
  for (const command of [registerTeam(), registerWorker("w1", "b1"), registerWorker("w2", "b2")])
    await propose(one, command);
  return one;
}

async function propose(
  one: SingleCoordinator,
  ...commands: Parameters<SingleCoordinator["replica"]["propose"]>[0][]
) {
  const done = Promise.all(commands.map((command) => one.replica.propose(command)));
  one.release();
  return done;
}

const whole = ({ body, ...head }: DispatchItem) => ({ ...head, ...decodeDispatchBody(body) });
const dispatches = (one: SingleCoordinator, worker: string) =>
  one.sent.flatMap(({ worker: to, message }) =>
    to === worker && message.kind === "dispatch" ? message.items.map(whole) : [],
  );

describe("the leader", () => {
  it("refuses commands before it has applied an entry of its term, and rejects them if it is deposed", async () => {
    const one = new SingleCoordinator();
    await expect(one.replica.propose(registerTeam())).rejects.toMatchObject({
      reason: "notLeader",
    });
    one.lead();
    await expect(one.replica.propose(registerTeam())).rejects.toMatchObject({
      reason: "notLeader",
    });
    one.release();
    const lost = one.replica.propose(registerTeam());
    one.clock.turn();
    expect(one.inFlight).toBe(1);
    one.stepDown();
    await expect(lost).rejects.toBeInstanceOf(ProposalError);
    await expect(lost).rejects.toMatchObject({ reason: "lost" });
    one.overwrite();
    expect(one.state.tx.team()).toBeUndefined();
  });

  it("makes one task of twelve equal requests, and names it in every reply", () =>
    equalRequestsMakeOneTask());

  it("answers a repeated result without another log entry", async () => {
    const one = await led();
    await propose(one, openTask("t"));
    const result = finished(one.state, "t", { output: "once" });
    const index = one.state.applied.index;
    expect((await propose(one, result))[0]?.outcome).toBe("ok");
    expect((await propose(one, result, result)).map((r) => r.outcome)).toEqual([
      "duplicate",
      "duplicate",
    ]);
    expect(one.state.applied.index).toBe(index + 1);
  });

  it("lets the log decide whether an effect was begun, because a deposed leader may not know", async () => {
    const one = await led();
    await propose(one, openTask("t"));
    const index = one.state.applied.index;
    const { task, step, member, fence } = finished(one.state, "t");
    const outcome = { kind: "returned", value: "1" } as const;
    const [result] = await propose(one, {
      type: "EffectDone",
      task,
      step,
      member,
      fence,
      n: 1,
      outcome,
    });
    expect([result?.code, one.state.applied.index]).toEqual(["TRIAD_EFFECT_MISMATCH", index + 1]);
  });

  it("lets the log decide about a rejection while the followers are ahead of it", async () => {
    const one = await led();
    await propose(one, openTask("t"));
    const { conversation } = one.state.tx.task("t")!;
    const forget: Command = { type: "ForgetConversation", conversation };
    expect((await propose(one, forget))[0]?.code).toBe("TRIAD_CONVERSATION_BUSY");

    const error = { code: "TRIAD_CANCELLED", message: "cancelled" };
    void one.replica.propose({
      type: "EndTask",
      task: "t",
      status: "cancelled",
      error,
      assign: [],
    });
    one.clock.turn();
    expect((await propose(one, forget))[0]?.outcome).toBe("ok");
  });

  it("puts the commands of one turn into one entry, and balances the load between workers", async () => {
    const one = await led();
    const before = one.state.applied.index;
    await propose(one, ...Array.from({ length: 8 }, (_, i) => openTask(`t${i}`)));
    expect(one.state.applied.index).toBe(before + 1);
    expect([
      one.replica.index.getAssignedSteps("w1").size,
      one.replica.index.getAssignedSteps("w2").size,
    ]).toEqual([4, 4]);
  });

  it("keeps tasks waiting while all workers are full, and assigns them when places become free", async () => {
    const one = await led();
    await propose(one, ...Array.from({ length: 12 }, (_, i) => openTask(`t${i}`)));
    expect(one.replica.index.waiting().size).toBe(4);
    await propose(one, finished(one.state, "t0"), finished(one.state, "t1"));
    expect(one.replica.index.waiting().size).toBe(2);
  });

  it("counts uncommitted assignments as load", async () => {
    const one = await led();
    await propose(one, ...Array.from({ length: 10 }, (_, i) => openTask(`t${i}`)));
    const freed = Promise.all([
      one.replica.propose(finished(one.state, "t0")),
      one.replica.propose(finished(one.state, "t1")),
    ]);
    one.clock.turn();
    one.releaseOne();
    // The two waiting tasks are in an Assign that is not committed yet.
    expect([one.inFlight, one.replica.index.waiting().size]).toEqual([1, 2]);
    const late = one.replica.propose(openTask("late"));
    one.release();
    await Promise.all([freed, late]);
    expect([...one.replica.index.waiting()]).toEqual(["late"]);
    expect([
      one.replica.index.getAssignedSteps("w1").size,
      one.replica.index.getAssignedSteps("w2").size,
    ]).toEqual([4, 4]);
  });

  it("repeats an assignment that was not committed, even if nothing else happens", async () => {
    const one = await led();
    await propose(one, ...Array.from({ length: 9 }, (_, i) => openTask(`t${i}`)));
    const freed = one.replica.propose(finished(one.state, "t0"));
    one.clock.turn();
    one.refuseNext = true;
    one.release();
    await freed;
    expect(one.replica.index.waiting().size).toBe(1);
    // The leader learns of the refusal in the microtasks.
    await Promise.resolve();
    await new Promise((resolve) => setImmediate(resolve));
    one.clock.advance(100);
    one.release();
    expect(one.replica.index.waiting().size).toBe(0);
  });

  it.each([
    { where: "the other half of its batch", before: 0, length: 100_000 },
    { where: "the next batch", before: 127, length: 1 },
  ])("rejects a step's end in $where if the log refuses its result", async ({ before, length }) => {
    const one = await led();
    await propose(one, openTask("t"));
    const call = { task: "t", step: 1, member: 0, fence: fenceOf(one.state, "t"), n: 1 };
    const intent: Command = {
      type: "EffectIntended",
      ...call,
      name: "pay",
      inputDigest: "x",
      onDoubt: "sameKey",
    };
    await propose(one, intent);
    const text = "7".repeat(length);
    const outcome = { kind: "returned", value: text } as const;
    const commands: readonly Command[] = [
      ...Array<Command>(before).fill(intent),
      { type: "EffectDone", ...call, outcome },
      finished(one.state, "t", { output: text }),
    ];

    one.refuseNext = true;
    await expect(propose(one, ...commands)).rejects.toMatchObject({ reason: "busy" });
    await propose(one, ...commands);

    expect(one.state.tx.task("t")?.status).toBe("completed");
    expect(one.state.tx.effect("t", 1, 0, 1)?.state).toBe("done");
  });

  it("counts the steps that wait for an agent as its load", async () => {
    const quick = { ...manifest().agents[0]!, concurrency: 1, capabilities: { a: 0.9 } };
    const team = manifest({ agents: [quick, { ...quick, name: "slow" }] });
    const one = new SingleCoordinator();
    one.lead();
    one.release();
    for (const command of [registerTeam(team), registerWorker("w1", "b1", team)])
      await propose(one, command);
    for (let i = 0; i < 20; i++) {
      await propose(one, openTask(`first${i}`, { conversation: `c${i}` }));
      const by = one.state.tx.task(`first${i}`)?.step?.members[0]?.agent;
      await propose(
        one,
        finished(one.state, `first${i}`, { serviceMs: by === "slow" ? 3_000 : 1_000 }),
      );
    }
    for (let i = 0; i < 8; i++) await propose(one, openTask(`t${i}`));
    const holders = Array.from(
      { length: 8 },
      (_, i) => one.state.tx.task(`t${i}`)?.step?.members[0]?.agent ?? null,
    );
    // Each agent runs one step, although the fast agent with three queued tasks would still be the
    // better choice if the queue did not count.
    expect(holders.filter((agent) => agent !== null).toSorted()).toEqual(["alice", "slow"]);
    expect(one.replica.index.waiting().size).toBe(6);
  });

  it("gives a hand-off by skill back to the same agent only if no other has the skill", async () => {
    const one = await led();
    await propose(one, openTask("t", { requires: { vote: 1 } }));
    const by = (): string => one.state.tx.task("t")?.step?.members[0]?.agent ?? "";
    const seen = [by()];
    for (let step = 0; step < 6; step++) {
      await propose(
        one,
        finished(one.state, "t", { next: { kind: "handoff", requires: { vote: 1 } } }),
      );
      expect(by()).not.toBe(seen.at(-1));
      seen.push(by());
    }
    await propose(one, openTask("alone"));
    await propose(
      one,
      finished(one.state, "alone", { next: { kind: "handoff", requires: { a: 1 } } }),
    );
    expect(one.state.tx.task("alone")?.step).toMatchObject({
      n: 2,
      members: [{ agent: "alice", state: "assigned" }],
    });
  });

  it("refuses a command that is too large for the log, and continues", async () => {
    const one = await led();
    const agents = Array.from({ length: 52 }, (_, i) => ({
      ...manifest().agents[0]!,
      name: `a${i}`,
    }));
    const prototypes = Object.fromEntries(
      agents.map(({ name }) => [name, Array.from({ length: 16 }, () => new Uint8Array(1024))]),
    );
    const w1 = {
      type: "WorkerLost",
      worker: "w1",
      token: one.state.tx.worker("w1")?.token ?? 0,
      reason: "left",
    } as const;
    await propose(one, w1, { ...w1, worker: "w2", token: one.state.tx.worker("w2")?.token ?? 0 });
    const [large] = await propose(one, registerTeam(manifest({ agents, prototypes })));
    expect(large).toMatchObject({ outcome: "refused", code: "TRIAD_FRAME_TOO_LARGE" });
    expect((await propose(one, openTask("t")))[0]?.outcome).toBe("ok");
  });

  it("writes assignments to a separate entry if they would make the command too large", async () => {
    const one = await led();
    const skills = Array.from({ length: limits.SKILLS_MAX }, (_, i) =>
      `skill-${i}`.padEnd(limits.NAME_LENGTH_MAX, "x"),
    );
    const all = Object.fromEntries(skills.map((skill) => [skill, 0.5]));
    const agents = Array.from({ length: limits.ENSEMBLE_MAX }, (_, i) => ({
      ...manifest().agents[0]!,
      name: `a${i}`,
      capabilities: all,
    }));
    const able = manifest({ name: "able", skills, agents });
    const tokenOf = (worker: string) => one.state.tx.worker(worker)?.token ?? 0;
    const gone = ["w1", "w2"].map(
      (worker) => ({ type: "WorkerLost", worker, token: tokenOf(worker), reason: "left" }) as const,
    );
    for (const command of [...gone, registerTeam(able), registerWorker("w1", "b3", able)])
      await propose(one, command);
    const strategy = {
      kind: "ensemble",
      agents: limits.ENSEMBLE_MAX,
      aggregate: "majority",
    } as const;
    const [taken] = await propose(
      one,
      openTask("t", { strategy, requires: all, input: "x".repeat(limits.INLINE_BODY_BYTES_MAX) }),
    );
    expect(taken).toMatchObject({ outcome: "ok" });
    expect(one.state.tx.task("t")?.step?.members.every(({ state }) => state === "assigned")).toBe(
      true,
    );
  });

  it("ends a task whose step is too large for a dispatch", async () => {
    const one = await led();
    await propose(one, openTask("t"));
    const input = one.state.tx.input("t");
    if (input === undefined) throw new Error("the task has no input");
    one.state.records.set(keys.input("t"), {
      ...input,
      input: "x".repeat(limits.DISPATCH_BODY_BYTES_MAX),
    });
    // The dispatch arrived, but the worker does not have the step any more. So it must be sent
    // again.
    for (const worker of ["w1", "w2"]) one.replica.heartbeat(heartbeat(one, worker, { echoNo: 1 }));
    one.release();
    expect(one.state.tx.task("t")).toMatchObject({
      status: "failed",
      error: { code: "TRIAD_BODY_TOO_LARGE" },
    });
  });

  it("refuses a command that could not be read back from the log", async () => {
    const one = await led();
    let deep: Json = 1;
    for (let i = 0; i < limits.JSON_DEPTH_MAX; i++) deep = [deep];
    const index = one.state.applied.index;
    const [refused, taken] = await propose(
      one,
      openTask("t", { facts: { deep } }),
      openTask("u", { facts: { deep: (deep as Json[])[0]! } }),
    );
    expect(refused).toMatchObject({
      outcome: "refused",
      code: "TRIAD_BAD_REQUEST",
      details: [expect.stringContaining("facts")],
    });
    expect([taken?.outcome, one.state.applied.index]).toEqual(["ok", index + 1]);
  });

  it("refuses a task that no agent can take, and an ensemble larger than the team", async () => {
    const one = await led();
    const ensemble = { kind: "ensemble", agents: 4, aggregate: "majority" } as const;
    const [none, small] = await propose(
      one,
      openTask("t1", { requires: { a: 1, b: 1 } }),
      openTask("t2", { requires: { vote: 1 }, strategy: ensemble }),
    );
    expect([none?.code, small?.code]).toEqual(["TRIAD_NO_CANDIDATE", "TRIAD_ENSEMBLE_TOO_SMALL"]);
  });
});

describe("waiting for a log index", () => {
  it("ends when the index is applied, and fails after a timeout or at a stop", async () => {
    const one = await led();
    const next = one.state.applied.index + 1;
    const seen = one.replica.whenApplied(next);
    await propose(one, openTask("t"));
    await seen;
    const cutOff = expect(one.replica.whenApplied(next + 100)).rejects.toMatchObject({
      code: "TRIAD_NO_LEADER",
    });
    one.clock.advance(11_000);
    await cutOff;
    const stopped = expect(one.replica.whenApplied(next + 100)).rejects.toMatchObject({
      code: "TRIAD_NO_LEADER",
    });
    one.replica.stop();
    await stopped;
  });
});

describe("the leader's messages to workers", () => {
  it("contain a step after its commit, and again only if a heartbeat shows that it did not arrive", async () => {
    const one = await led();
    const opened = one.replica.propose(openTask("t"));
    one.clock.turn();
    expect(dispatches(one, "w1")).toEqual([]);
    one.release();
    await opened;
    const [first] = dispatches(one, "w1");
    expect(first).toMatchObject({ task: "t", no: 1, attempt: 1, start: 1 });
    const fence = first?.fence ?? 0;
    one.replica.heartbeat(heartbeat(one, "w1", { echoNo: 0 }));
    one.clock.turn();
    expect(dispatches(one, "w1")).toHaveLength(1);
    one.replica.heartbeat(heartbeat(one, "w1", { echoNo: 1, fences: [fence] }));
    one.clock.turn();
    expect(dispatches(one, "w1")).toHaveLength(1);
    one.replica.heartbeat(heartbeat(one, "w1", { echoNo: 1 }));
    one.clock.turn();
    expect(dispatches(one, "w1").map((item) => item.fence)).toEqual([fence, fence]);
  });

  it("contain the terms by which the worker computes the context", async () => {
    const one = await led();
    await propose(one, openTask("t"));
    const [first] = dispatches(one, "w1");
    expect([first?.context.length, first?.terms]).toEqual([
      0,
      [one.state.team()?.alpha, 1, 0.2, null],
    ]);
  });

  it("leave in slices if building them takes long", async () => {
    const one = await led();
    await propose(one, ...["a", "b", "c", "d"].map((task) => openTask(task)));
    const before = dispatches(one, "w1");
    const messages = one.sent.length;
    const read = one.state.input.bind(one.state);
    one.state.input = (task) => {
      one.clock.now += 30;
      return read(task);
    };
    one.replica.heartbeat(heartbeat(one, "w1", { echoNo: before.length }));
    one.clock.turn();
    expect(before.length).toBeGreaterThan(1);
    expect(one.sent.length - messages).toBe(before.length);
    expect(dispatches(one, "w1").map(({ fence }) => fence)).toEqual(
      [...before, ...before].map(({ fence }) => fence),
    );
  });

  it("contain only new events for an agent that had a step, and all events if repeated or from a new leader", async () => {
    const one = await led();
    await propose(one, openTask("t"));
    const [first] = dispatches(one, "w1");
    expect(first).toMatchObject({ since: 0, eventsTotal: 1, events: [{ seq: 1 }] });
    const handOn = (n: number) =>
      propose(
        one,
        finished(one.state, "t", {
          facts: { [`f${n}`]: n },
          next: { kind: "handoff", to: first?.agent ?? "" },
        }),
      );
    await handOn(1);
    const second = dispatches(one, "w1")[1];
    expect(second).toMatchObject({
      since: 1,
      facts: {},
      eventsTotal: 2,
      events: [{ seq: 2, prev: first?.root, facts: { f1: 1 } }],
    });
    one.replica.heartbeat(heartbeat(one, "w1", { echoNo: 2 }));
    one.clock.turn();
    expect(dispatches(one, "w1")[2]).toMatchObject({
      fence: second?.fence,
      since: 0,
      facts: { f1: 1 },
      events: [{ seq: 1 }, { seq: 2 }],
    });
    await handOn(2);
    expect(dispatches(one, "w1")[3]).toMatchObject({ since: 2, facts: {}, events: [{ seq: 3 }] });
    one.lead();
    one.release();
    await handOn(3);
    expect(dispatches(one, "w1")[4]).toMatchObject({ since: 0, facts: { f1: 1, f2: 2, f3: 3 } });
  });

  it("include the finished effects of an earlier start", async () => {
    const one = await led();
    await propose(one, openTask("t"));
    const fence = dispatches(one, "w1")[0]?.fence ?? 0;
    const place = { task: "t", step: 1, member: 0, fence };
    await propose(one, {
      type: "EffectIntended",
      ...place,
      n: 1,
      name: "pay",
      inputDigest: "x",
      onDoubt: "sameKey",
    });
    const outcome = { kind: "returned", value: "7" } as const;
    await propose(
      one,
      { type: "EffectDone", ...place, n: 1, outcome },
      { type: "EffectIntended", ...place, n: 2, name: "tell", inputDigest: "y", onDoubt: "repeat" },
    );
    await propose(one, { type: "StepLost", ...place, alone: false, assign: [] });
    const again = [...dispatches(one, "w1"), ...dispatches(one, "w2")].find(
      ({ start }) => start === 2,
    );
    expect(again?.effects).toMatchObject([
      { n: 1, name: "pay", inputDigest: "x", attempt: 1, outcome },
    ]);
    expect(dispatches(one, "w1")[0]?.effects).toBeUndefined();
  });

  it("abort a step that waits for a person, and send it again after the answer", async () => {
    const one = await led();
    await propose(one, openTask("t"));
    const fence = dispatches(one, "w1")[0]?.fence ?? 0;
    const ask = {
      type: "EffectIntended",
      task: "t",
      step: 1,
      member: 0,
      fence,
      n: 1,
      name: "ask",
      inputDigest: "",
    } as const;
    await propose(one, { ...ask, onDoubt: "ask", question: "which?" });
    expect(one.sent.at(-1)).toMatchObject({
      worker: "w1",
      message: { kind: "abort", fences: [fence] },
    });
    expect([
      one.replica.index.getAssignedSteps("w1").size,
      one.replica.index.waiting().size,
    ]).toEqual([0, 0]);
    const verdict = { kind: "done", value: '"this one"' } as const;
    const [result] = await propose(one, {
      type: "EffectResolved",
      task: "t",
      n: 1,
      verdict,
      request: "r",
      assign: [],
    });
    expect(result).toMatchObject({ outcome: "ok", status: "running" });
    const again = [...dispatches(one, "w1"), ...dispatches(one, "w2")].find(
      ({ start }) => start === 2,
    );
    expect(again).toMatchObject({
      attempt: 1,
      effects: [{ n: 1, outcome: { value: '"this one"' } }],
    });
  });

  it("send only missing steps and abort only void ones after a change of leader", async () => {
    const one = await led();
    await propose(one, openTask("t1"), openTask("t2"));
    const running = one.state.tx.task("t1")?.step?.members[0];
    one.stepDown();
    one.lead();
    one.sent.length = 0;
    one.release();
    expect(one.sent).toEqual([]);
    const worker = running?.worker ?? "";
    const other = worker === "w1" ? "w2" : "w1";
    one.replica.heartbeat(
      heartbeat(one, worker, { echoTerm: 1, echoNo: 1, fences: [running?.fence ?? 0, 7] }),
    );
    one.replica.heartbeat(heartbeat(one, other, { echoTerm: 1, echoNo: 1 }));
    one.clock.turn();
    expect(one.sent).toContainEqual({
      worker,
      message: expect.objectContaining({ kind: "abort", fences: [7] }),
    });
    expect(dispatches(one, worker)).toEqual([]);
    expect(dispatches(one, other)).toHaveLength(1);
  });

  it("abort no step that the leader may not have applied yet", async () => {
    const one = await led();
    const ahead = (one.state.tx.meta().seq + 5) * limits.FENCE_STRIDE;
    one.replica.heartbeat(heartbeat(one, "w1", { fences: [ahead] }));
    one.clock.turn();
    expect(one.sent.filter(({ message }) => message.kind === "abort")).toEqual([]);
  });

  it("ask a worker with an old token to register again, or tell it that it was replaced", async () => {
    const one = await led();
    const old = heartbeat(one, "w1");
    await propose(one, { type: "WorkerLost", worker: "w1", token: old.token, reason: "silent" });
    one.replica.heartbeat(old);
    await propose(one, registerWorker("w1", "another"));
    one.replica.heartbeat(old);
    expect(one.sent.map(({ message }) => message.kind)).toEqual(["reregister", "replaced"]);
  });
});

describe("timeouts", () => {
  it("give a silent worker six seconds after an outage, and then move its step to another", async () => {
    const one = await led();
    await propose(one, openTask("t"));
    const holder = one.state.tx.task("t")?.step?.members[0]?.worker ?? "";
    one.connected = false;
    one.clock.advance(5_000);
    one.release();
    expect(one.state.tx.worker(holder)?.state).toBe("up");
    one.connected = true;
    const other = holder === "w1" ? "w2" : "w1";
    const pass = (ms: number): void => {
      for (let passed = 0; passed < ms; passed += 250) {
        one.clock.advance(250);
        one.replica.heartbeat(heartbeat(one, other));
        one.release();
      }
    };
    pass(3 * limits.WORKER_LOST_MS - 250);
    expect(one.state.tx.worker(holder)?.state).toBe("up");
    pass(1_000);
    expect([one.state.tx.worker(holder)?.state, one.state.tx.worker(other)?.state]).toEqual([
      "down",
      "up",
    ]);
    expect(one.state.tx.task("t")?.step?.members[0]).toMatchObject({
      state: "assigned",
      worker: other,
      attempt: 1,
      start: 2,
    });
  });

  it("leave a silent worker its steps for 15 s while it is connected, and give it no new ones", async () => {
    const one = await led();
    one.areWorkersConnected = true;
    await propose(one, openTask("old"));
    const getMember = (task: string) => one.state.tx.task(task)?.step?.members[0];
    const holder = getMember("old")?.worker ?? "";
    const pass = (ms: number): void => {
      one.clock.advance(ms);
      one.release();
    };
    pass(SILENCE_MS_DEFAULT - 1_000);
    await propose(one, openTask("new"));
    expect([getMember("old")?.state, getMember("new")?.state]).toEqual(["assigned", "waiting"]);
    one.replica.heartbeat(heartbeat(one, holder));
    pass(100);
    expect(getMember("new")).toMatchObject({ state: "assigned", worker: holder });
    pass(SILENCE_MS_DEFAULT + 1_000);
    expect(one.state.tx.worker(holder)?.state).toBe("down");
  });

  it("blame a step for one death if all workers die together, and come back one by one", async () => {
    const one = await led();
    const workers = ["w1", "w2", "w3", "w4", "w5"];
    for (const id of workers.slice(2)) await propose(one, registerWorker(id, id));
    await propose(one, openTask("t"));
    const getMember = () => one.state.tx.task("t")?.step?.members[0];
    const holder = getMember()?.worker ?? "";
    one.clock.advance(1_500);
    for (const id of [holder, ...workers.filter((other) => other !== holder)]) {
      await propose(one, registerWorker(id, "restarted"));
      one.clock.advance(50);
      one.release();
    }
    expect(getMember()).toMatchObject({ state: "assigned", worker: holder, deaths: 1 });
  });

  it("do not count a worker's silence while the leader hears no quorum", async () => {
    const one = await led();
    one.replica.heartbeat(heartbeat(one, "w1"));
    one.hearsQuorum = false;
    one.clock.advance(5 * limits.WORKER_LOST_MS);
    one.hearsQuorum = true;
    one.clock.advance(limits.WORKER_LOST_MS);
    one.release();
    expect(one.state.tx.worker("w1")?.state).toBe("up");
    one.clock.advance(3 * limits.WORKER_LOST_MS);
    one.release();
    expect(one.state.tx.worker("w1")?.state).toBe("down");
  });

  it("count from the registration of a worker that came back, not from its last heartbeat", async () => {
    const one = await led();
    const pass = (ms: number): void => {
      one.clock.advance(ms);
      one.release();
    };
    one.replica.heartbeat(heartbeat(one, "w1"));
    pass(limits.WORKER_LOST_MS + 1_000);
    expect(one.state.tx.worker("w1")?.state).toBe("down");
    await propose(one, registerWorker("w1", "b1"));
    pass(limits.WORKER_LOST_MS - 500);
    expect(one.state.tx.worker("w1")?.state).toBe("up");
    pass(1_000);
    expect(one.state.tx.worker("w1")?.state).toBe("down");
  });

  it("end expired tasks and retry failed steps, also under a new leader", async () => {
    const one = await led();
    await propose(one, openTask("t1", { deadlineAt: one.clock.now + 1_000 }), openTask("t2"));
    const fence = one.state.tx.task("t2")?.step?.members[0]?.fence ?? 0;
    const error = { code: "TRIAD_STEP_FAILED", message: "no" };
    await propose(one, {
      type: "StepFailed",
      task: "t2",
      step: 1,
      member: 0,
      fence,
      cause: "threw",
      terminal: false,
      error,
      retryAt: 0,
      assign: [],
    });
    expect(one.state.tx.task("t2")?.step?.members[0]?.state).toBe("waiting");
    one.stepDown();
    one.lead();
    one.release();
    const beat = (): void => {
      one.clock.advance(200);
      for (const worker of ["w1", "w2"])
        one.replica.heartbeat(
          heartbeat(one, worker, {
            fences: [...one.replica.index.getAssignedSteps(worker).keys()],
          }),
        );
      one.release();
    };
    beat();
    expect(one.state.tx.task("t2")?.step?.members[0]).toMatchObject({
      state: "assigned",
      attempt: 2,
    });
    for (let i = 0; i < 6; i++) beat();
    expect(one.state.tx.task("t1")).toMatchObject({ status: "expired" });
  });
});

describe("a clock that was set back", () => {
  const HOUR = 3_600_000;

  it("does not delay deadlines, because log time goes on until the clock catches up", async () => {
    const one = await led();
    const beat = (ms: number): void => {
      one.clock.advance(ms);
      for (const worker of ["w1", "w2"])
        one.replica.heartbeat(
          heartbeat(one, worker, {
            fences: [...one.replica.index.getAssignedSteps(worker).keys()],
          }),
        );
      one.release();
    };
    await propose(one, openTask("before"));
    const aheadOf = (): number => one.state.tx.meta().at - one.clock.wallMs();
    one.clock.skewMs = -HOUR;
    expect(aheadOf()).toBeGreaterThan(HOUR - 1_000);
    await propose(one, openTask("t", { deadlineMs: 2_000 }));
    for (let i = 0; i < 10; i++) beat(150);
    expect(one.state.tx.task("t")?.status).toBe("running");
    for (let i = 0; i < 10; i++) beat(150);
    expect(one.state.tx.task("t")?.status).toBe("expired");
    await propose(one, openTask("after"));
    expect(aheadOf()).toBeLessThan(HOUR - 200);
  });
});

describe("followers", () => {
  it("may learn of a commit later only if the task goes on with another step", async () => {
    const one = await led();
    const allowed: boolean[] = [];
    const noting = async (...commands: Parameters<typeof propose>[1][]): Promise<void> => {
      await propose(one, ...commands);
      allowed.push(one.replica.followersMayWait);
    };
    await noting(openTask("t"));
    const other = one.state.tx
      .team()
      ?.agents.find((agent) => agent !== one.state.tx.task("t")?.step?.members[0]?.agent);
    await noting(finished(one.state, "t", { next: { kind: "handoff", to: other ?? "" } }));
    await noting(finished(one.state, "t"));
    expect(allowed).toEqual([false, true, false]);
    expect(one.state.tx.task("t")?.phase).toBe("ended");
    one.stepDown();
    expect(one.replica.followersMayWait).toBe(false);
  });
});

it("a worker that is more than one release older loses its steps and can't register, until it runs a newer version", async () => {
  const one = await led();
  const again = registerWorker("w1", "b2");
  one.replica.heartbeat(heartbeat(one, "w1", { level: 1 }));
  one.release();
  expect(one.state.worker("w1")?.state).toBe("down");
  expect(one.replica.outdated.checkCommand("w1", again)).toMatchObject({
    outcome: "refused",
    code: "TRIAD_LEVEL_TOO_LOW",
  });
  one.replica.heartbeat(heartbeat(one, "w1", { level: FEATURE_LEVEL - 1, token: 0 }));
  expect(one.replica.outdated.checkCommand("w1", again)).toBeUndefined();
});

it("a burst of commands is planned in parts, and all are answered in their order", async () => {
  const one = await led();
  const done = Promise.all(
    Array.from({ length: 1_000 }, (_, n) => one.replica.propose(openTask(`t-${n}`))),
  );
  one.clock.turn();
  // Four entries of 128 commands are in flight. The others wait until these are applied.
  expect(one.inFlight).toBe(4);
  one.release();
  const results = await done;
  expect(results.filter(({ outcome }) => outcome !== "ok")).toEqual([]);
  const indexes = results.map(({ index = 0 }) => index);
  expect(indexes).toEqual(indexes.toSorted((a, b) => a - b));
});

it("reads no state after its stop, although a command was still to be planned", async () => {
  const one = await led();
  const proposed = one.replica.propose(registerWorker("w3", "b3"));
  one.replica.stop();
  const readLevel = vi.spyOn(one.replica, "level", "get");
  one.release();
  await expect(proposed).rejects.toMatchObject({ reason: "stopped" });
  expect(readLevel).not.toHaveBeenCalled();
});

it("gives a worker no more steps than its memory carries, and the others once it has room", async () => {
  const one = await led();
  const report = (worker: string, stepsMax: number): void =>
    one.replica.heartbeat(heartbeat(one, worker, { stepsMax }));
  const tasks = ["t1", "t2", "t3"];
  const listWorkers = () =>
    tasks.flatMap((id) => one.state.task(id)?.step?.members[0]?.worker || []).sort();
  report("w1", 1);
  report("w2", 1);
  await propose(one, ...tasks.map((id) => openTask(id)));
  expect(listWorkers()).toEqual(["w1", "w2"]);
  report("w2", 2);
  one.release();
  expect(listWorkers()).toEqual(["w1", "w2", "w2"]);
});
