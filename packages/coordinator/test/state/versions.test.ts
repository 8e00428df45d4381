/**
 * Several versions of a team at the same time: which one gets a task, and what happens to a version
 * that has no workers or fails.
 */

import { type CommandResult, limits, type RegisterTeam, type TeamManifest } from "@triad/protocol";
import { beforeEach, describe, expect, it } from "vitest";
import { versionScoreViews } from "../../src/api/views/score-view.ts";
import { listVersionFaults } from "../../src/leader/cluster-status/version-faults.ts";
import { StopDuty } from "../../src/leader/duties/stop-duty.ts";
import { LiveIndex } from "../../src/leader/live/live-index.ts";
import type { Member, TaskRecord } from "../../src/rules/state/records/records.ts";
import { selectWorkers } from "../../src/rules/state/store/worker-selection.ts";
import { hashManifest } from "../../src/rules/state/team/registry.ts";
import { isVersionFailing } from "../../src/rules/state/team/version-trial.ts";
import { withActors } from "./actor-state.ts";
import {
  fenceOf,
  finished,
  MemoryState,
  manifest,
  openTask,
  pick,
  sha256,
} from "./memory-state.ts";

let state: MemoryState;
let at: number;

const member = {} as Member;

/** A worker starts with this version: it registers the team, then itself. */
function join(
  worker: string,
  version: string,
  team: TeamManifest = manifest(),
  more: { share?: number; bootId?: string } = {},
): void {
  const { share, bootId = `${worker}-${version}` } = more;
  const digest = hashManifest(team, sha256);
  const registered = state.one(
    {
      type: "RegisterTeam",
      manifest: team,
      digest,
      version,
      ...(share === undefined ? {} : { share }),
    },
    at,
  );
  expect(["ok", "duplicate"]).toContain(registered.outcome);
  const joined = state.one(
    { type: "RegisterWorker", worker, bootId, digest, pid: 1, threads: 2, http: "", version },
    at,
  );
  expect(joined.outcome).toBe("ok");
}

const leave = (worker: string): void => {
  state.one(
    { type: "WorkerLost", worker, token: state.tx.worker(worker)?.token ?? 0, reason: "left" },
    at,
  );
};

const takes = (task: string, agent = "alice"): readonly string[] => {
  const unborn = {
    id: task,
    conversation: `conversation-of-${task}`,
    place: 1,
    step: null,
    steps: 0,
  } as TaskRecord;
  const { own, others } = selectWorkers(state.tx, agent, state.tx.task(task) ?? unborn, member);
  return [...own.map(({ id }) => id), ...others.map(({ id }) => `(${id})`)];
};

const fails = (task: string, terminal = false, more: object = {}): void => {
  const step = { task, step: 1, member: 0, fence: fenceOf(state, task) };
  const error = { code: "TRIAD_STEP_FAILED", message: "x is not a function", ...more };
  state.one(
    {
      type: "StepFailed",
      ...step,
      cause: "threw",
      terminal,
      error,
      retryAt: at + 1_000,
      assign: [],
    },
    at,
  );
};

const MODEL_ERROR = { code: "TRIAD_MODEL_FAILED" };

function repeatOnOldVersion(task: string): void {
  state.one({ type: "Assign", assign: [pick(state, task, 1, "alice", "w1")] }, at);
  state.one(finished(state, task), at);
}

const withAgents = (...names: string[]): TeamManifest =>
  manifest({ agents: manifest().agents.filter(({ name }) => names.includes(name)) });

beforeEach(() => {
  state = new MemoryState();
  at = 1_000;
  join("w1", "one");
});

describe("a new version", () => {
  it("gets only its share if a canary is the only version that has workers", () => {
    join("w2", "two", manifest(), { share: 0.1 });
    leave("w1");
    join("w3", "three", manifest(), { share: 0.1 });
    expect(state.tx.rollout()).toMatchObject({ current: "three", before: "two", share: 0.1 });
  });

  it("takes over at once, and the previous one gets the tasks for which it has no room", () => {
    join("w2", "two");
    expect(state.tx.rollout()).toMatchObject({ current: "two", before: "one", share: 1 });
    expect(takes("t")).toEqual(["w2", "(w1)"]);
  });

  it("gets no step of an agent that it lacks while the previous version's worker restarts", () => {
    join("w2", "two", withAgents("alice"), { share: 0.1 });
    leave("w1");
    expect([takes("t", "alice"), takes("t", "bob")]).toEqual([["w2"], []]);
    join("w1", "one", manifest(), { bootId: "restarted" });
    expect(takes("t", "bob")).toEqual(["w1"]);
  });

  it.each([
    [false, 1],
    [true, 0],
  ])("with an outage that the previous one meets too (%s), has %i failures", (isOutage, count) => {
    join("w2", "two");
    state.one(openTask("t", { assign: [pick(state, "t", 1, "alice", "w2")] }), at);
    fails("t");
    state.one({ type: "Assign", assign: [pick(state, "t", 1, "alice", "w1")] }, at);
    const step = { task: "t", step: 1, member: 0, fence: fenceOf(state, "t") };
    const error = { code: "TRIAD_STEP_FAILED", message: "the database is starting up" };
    const failure = { cause: "threw", terminal: false, error, retryAt: at, assign: [] } as const;
    state.one(
      { type: "StepFailed", ...step, ...failure, ...(isOutage && { mayBeTransient: true }) },
      at,
    );
    repeatOnOldVersion("t");
    expect(state.tx.task("t")?.status).toBe("completed");
    expect(state.tx.rollout()?.trial?.failures).toBe(count);
  });

  it("gets its share of the conversations, and keeps them when the share grows", () => {
    join("w2", "two", manifest(), { share: 0.1 });
    const tasks = Array.from({ length: 2_000 }, (_, i) => `t-${i}`);
    const first = tasks.filter((task) => takes(task)[0] === "w2");
    expect(first.length / tasks.length).toBeCloseTo(0.1, 1);
    expect(takes(tasks.find((task) => !first.includes(task)) ?? "")).toEqual(["w1"]);
    expect(state.one({ type: "ShareVersion", version: "two", share: 0.5 }, at).outcome).toBe("ok");
    expect(first.every((task) => takes(task)[0] === "w2")).toBe(true);
  });

  it("with a share takes no task or conversation that has begun, and gives none away", () => {
    const handoff = { next: { kind: "handoff", to: "alice" } } as const;
    state.one(openTask("open", { assign: [pick(state, "open", 1, "alice", "w1")] }), at);
    state.one(finished(state, "open", handoff), at);
    state.one(
      openTask("first", { conversation: "c", assign: [pick(state, "first", 1, "alice", "w1")] }),
      at,
    );
    state.one(finished(state, "first"), at);
    join("w2", "two", manifest(), { share: 0.999_999 });
    state.one(openTask("second", { conversation: "c" }), at);
    expect([takes("open"), takes("second"), takes("new")]).toEqual([
      ["w1"],
      ["w1"],
      ["w2", "(w1)"],
    ]);
    state.one(openTask("new", { assign: [pick(state, "new", 1, "alice", "w2")] }), at);
    const call = { task: "called", conversation: "of-called", input: "x", to: "alice", facts: {} };
    const place = { task: "new", step: 1, member: 0, fence: fenceOf(state, "new"), n: 1 };
    expect(
      state.one(
        {
          type: "EffectIntended",
          ...place,
          name: "call",
          inputDigest: "d",
          onDoubt: "sameKey",
          call,
        },
        at,
      ).outcome,
    ).toBe("ok");
    state.one({ type: "ShareVersion", version: "two", share: 0.000_001 }, at);
    expect([takes("new"), takes("called"), takes("newer")]).toEqual([["w2"], ["w2"], ["w1"]]);
    state.one({ type: "ShareVersion", version: "two", share: 1 }, at);
    expect(takes("second")).toEqual(["w2", "(w1)"]);
  });

  it("is compared with the previous one by conversations", () => {
    join("w2", "two", manifest(), { share: 0.5 });
    for (let i = 0; i < 120; i++) {
      const [task, isNew] = [`t${i}`, i % 2 === 0];
      state.one(
        openTask(task, {
          conversation: `c${i % 60}`,
          assign: [pick(state, task, 1, "alice", isNew ? "w2" : "w1")],
        }),
        at,
      );
      state.one(finished(state, task), at);
      state.one({ type: "Feedback", task, quality: isNew ? 0.3 : 0.9, request: "r" }, at);
    }
    const [view] = versionScoreViews(state, "two", "one");
    expect(view).toMatchObject({
      name: "quality",
      conversations: 30,
      comparedWith: "one",
      comparison: "worse",
    });
    expect(view?.difference?.mean).toBeCloseTo(-0.6);
  });

  it("keeps what was learned, and has its own figures beside those of the previous one", () => {
    state.one(openTask("a", { assign: [pick(state, "a", 1, "alice", "w1")] }), at);
    state.one(finished(state, "a", { quality: 1, serviceMs: 10 }), at);
    join("w2", "two");
    state.one(openTask("b", { assign: [pick(state, "b", 1, "alice", "w2")] }), at);
    state.one(finished(state, "b", { quality: 0.5, serviceMs: 30 }), at);
    const alice = state.tx.agent("alice");
    expect(alice?.skills["a"]?.samples).toBe(2);
    expect(alice?.versions).toMatchObject([
      { version: "one", steps: 1, quality: 1, serviceMs: 10 },
      { version: "two", steps: 1, quality: 0.5, serviceMs: 30 },
    ]);
    expect(state.tx.step("b", 1)?.version).toBe("two");
  });

  it("may change a prompt without a new number, and gets a warning", () => {
    const edited = manifest({
      agents: manifest().agents.map((one) => ({
        ...one,
        prompt: { version: 1, template: "New. {{input:text}}" },
      })),
    });
    const result = state.one(
      {
        type: "RegisterTeam",
        manifest: edited,
        digest: hashManifest(edited, sha256),
        version: "two",
      },
      at,
    );
    expect(result).toMatchObject({ outcome: "ok", message: expect.stringContaining("alice") });
    expect(state.tx.version("two")?.warning).toContain("alice");
  });

  it("is dropped if its worker never registers", () => {
    const edited = withAgents("alice");
    state.one(
      {
        type: "RegisterTeam",
        manifest: edited,
        digest: hashManifest(edited, sha256),
        version: "two",
      },
      at,
    );
    expect(takes("t")).toEqual(["w1"]);
    state.one({ type: "Tick" }, at + limits.VERSION_EMPTY_MS);
    expect(state.tx.rollout()).toMatchObject({ current: "one", share: 1 });
    expect(state.tx.team()?.agents).toHaveLength(5);
  });
});

describe("agents that only one version has", () => {
  it("stay while it has workers, and are removed some time later with their waiting tasks", () => {
    join("w2", "two", withAgents("alice"));
    expect(state.tx.team()).toMatchObject({
      agents: ["alice", "bob", "v1", "v2", "v3"],
      extras: ["bob", "v1", "v2", "v3"],
    });
    expect(takes("t", "bob")).toEqual(["w1"]);
    state.one(openTask("t", { requires: { b: 1 } }), at);
    leave("w1");
    state.one({ type: "Tick" }, at + limits.VERSION_EMPTY_MS - 1);
    expect(state.tx.task("t")?.status).toBe("running");
    state.one({ type: "Tick" }, at + limits.VERSION_EMPTY_MS);
    expect(state.tx.task("t")?.error?.code).toBe("TRIAD_NO_CANDIDATE");
    expect(state.tx.team()?.agents).toEqual(["alice"]);
    expect(state.tx.rollout()?.before).toBeUndefined();
    expect([...state.list("vagent/").keys()]).toEqual([]);
  });
});

describe("a version that comes back", () => {
  it("does not take over while the current one has workers", () => {
    join("w2", "two", withAgents("alice"));
    leave("w1");
    at += limits.VERSION_EMPTY_MS;
    state.one({ type: "Tick" }, at);
    join("w1", "one");
    expect(state.tx.rollout()?.current).toBe("two");
    expect(takes("t")).toEqual(["w2"]);
    expect(state.tx.agent("bob")).toBeUndefined();
  });

  it("takes over if it replaces the last worker of the current one, or if those are gone for a while", () => {
    join("w2", "two");
    join("w2", "one");
    expect(state.tx.rollout()?.current).toBe("one");
    join("w2", "three");
    leave("w2");
    expect(state.tx.rollout()?.current).toBe("three");
    expect(takes("t")).toEqual(["w1"]);
    state.one({ type: "Tick" }, at + limits.VERSION_EMPTY_MS);
    expect(state.tx.rollout()?.current).toBe("one");
  });

  it("takes over if there are no workers, as after `down`", () => {
    join("w2", "two", withAgents("alice"));
    leave("w1");
    leave("w2");
    join("w1", "one");
    expect(state.tx.rollout()?.current).toBe("one");
    expect(state.tx.team()?.agents).toHaveLength(5);
  });

  it("can be chosen by name, and then gets all tasks", () => {
    join("w2", "two");
    expect(state.one({ type: "ShareVersion", version: "one", share: 1 }, at).outcome).toBe("ok");
    expect(takes("t")).toEqual(["w1"]);
    expect(state.one({ type: "ShareVersion", version: "none", share: 1 }, at).code).toBe(
      "TRIAD_VERSION_NOT_FOUND",
    );
  });
});

describe("a version whose steps fail at once", () => {
  it("is replaced by the previous one, and no task fails because of it", () => {
    join("w2", "two");
    for (const task of ["a", "b", "c"]) {
      state.one(openTask(task, { assign: [pick(state, task, 1, "alice", "w2")] }), at);
      fails(task, true);
      const waiting = state.tx.task(task)?.step?.members[0];
      expect(waiting).toMatchObject({ state: "waiting", retryAt: 0, forgiven: 1 });
      if (waiting !== undefined)
        expect(
          selectWorkers(state.tx, "alice", state.tx.task(task) as TaskRecord, waiting).own.map(
            ({ id }) => id,
          ),
        ).toEqual(["w1"]);
      repeatOnOldVersion(task);
    }
    expect(state.tx.rollout()).toMatchObject({
      current: "one",
      takenBack: { version: "two", reason: expect.stringContaining("x is not a function") },
    });
    expect(takes("t")).toEqual(["w1"]);
  });

  it("stays if one of its steps has succeeded, or if the previous one has no workers", () => {
    join("w2", "two");
    state.one(openTask("a", { assign: [pick(state, "a", 1, "alice", "w2")] }), at);
    state.one(finished(state, "a"), at);
    state.one(openTask("b", { assign: [pick(state, "b", 1, "alice", "w2")] }), at);
    fails("b", true);
    expect(state.tx.task("b")?.status).toBe("failed");
    join("w3", "three");
    leave("w1");
    leave("w2");
    state.one(openTask("c", { assign: [pick(state, "c", 1, "alice", "w3")] }), at);
    fails("c", true);
    expect(state.tx.task("c")?.status).toBe("failed");
  });
});

it("a worker that registers without a version runs the one with its digest", () => {
  const team = manifest();
  const digest = hashManifest(team, sha256);
  const worker = {
    type: "RegisterWorker",
    worker: "old",
    bootId: "b",
    digest,
    pid: 1,
    threads: 2,
    http: "",
  } as const;
  state.one(worker, at);
  expect(takes("t")).toEqual(["old", "w1"]);
});

describe("under an orchestrator", () => {
  it("a version is not ready from its first confirmed failure on, and none of its failures ends a task", () => {
    join("w2", "two");
    const tasks = ["a", "b", "c", "d", "e"];
    for (const task of tasks)
      state.one(openTask(task, { assign: [pick(state, task, 1, "alice", "w2")] }), at);
    expect(isVersionFailing(state.tx, "two")).toBe(false);
    for (const task of tasks) {
      fails(task, true);
      expect(state.tx.task(task)?.status).toBe("running");
      repeatOnOldVersion(task);
      expect(isVersionFailing(state.tx, "two")).toBe(true);
    }
    expect(isVersionFailing(state.tx, "one")).toBe(false);
  });

  it.each([
    { share: 1, current: "one" },
    { share: 0.1, current: "two" },
  ])("with a share of $share, $current is current when a rollback begins", ({ share, current }) => {
    join("w2", "two", manifest(), { share });
    join("w3", "two", manifest(), { share });
    join("w4", "one");
    expect(state.tx.rollout()?.current).toBe("two");
    state.one({ type: "DrainWorker", worker: "w2" }, at);
    expect(state.tx.rollout()?.current).toBe(current);
  });
});

describe("the trial of each agent", () => {
  const begin = (task: string, agent: string, worker: string): void =>
    void state.one(openTask(task, { assign: [pick(state, task, 1, agent, worker)] }), at);
  const resume = (task: string, agent: string, worker: string): void =>
    void state.one({ type: "Assign", assign: [pick(state, task, 1, agent, worker)] }, at);
  const finish = (task: string): void => void state.one(finished(state, task), at);
  const stepOf = (task: string) => ({ task, step: 1, member: 0, fence: fenceOf(state, task) });

  function passAlice(version: string): void {
    join("new", version);
    begin("first", "alice", "new");
    finish("first");
  }

  it("does not end with a step that began on the previous version", () => {
    begin("a", "alice", "w1");
    join("w2", "two");
    state.one({ type: "StepLost", ...stepOf("a"), alone: false, assign: [] }, at);
    resume("a", "alice", "w2");
    finish("a");
    expect(state.tx.task("a")?.status).toBe("completed");
    expect(state.tx.rollout()?.trial).toEqual({ failures: 0 });
  });

  it("needs the model's answer if the agent has instructions", () => {
    const agents = manifest().agents.map((agent) => ({ ...agent, instructed: "step" as const }));
    join("w2", "two", manifest({ agents }));
    begin("a", "alice", "w2");
    finish("a");
    expect(state.tx.rollout()?.trial?.passed).toBeUndefined();
    begin("b", "alice", "w2");
    const call = { ...stepOf("b"), n: 1, name: "model", inputDigest: "d" };
    state.one({ type: "EffectIntended", ...call, kind: "model", onDoubt: "repeat" }, at);
    state.one({ type: "EffectDone", ...call, outcome: { kind: "returned", value: "{}" } }, at);
    finish("b");
    expect(state.tx.rollout()?.trial?.passed).toEqual(["alice"]);
  });

  it.each([
    { repeat: "completed", current: "one" },
    { repeat: "failed", current: "two" },
  ])("after another's pass, $repeat repeats leave version $current", ({ repeat, current }) => {
    passAlice("two");
    for (const task of ["a", "b", "c"]) {
      begin(task, "bob", "new");
      fails(task, true, MODEL_ERROR);
      resume(task, "bob", "w1");
      if (repeat === "completed") finish(task);
      else fails(task, true);
      expect(state.tx.task(task)?.status).toBe(repeat);
      expect(isVersionFailing(state.tx, "two")).toBe(repeat === "completed");
    }
    expect(state.tx.rollout()?.current).toBe(current);
  });

  it("counts a new agent's task once, and forgets it when that agent passes", () => {
    leave("w1");
    join("w1", "small", withAgents("alice"));
    passAlice("large");
    begin("a", "bob", "new");
    for (const request of ["r1", "r2", "r3"]) {
      fails("a", true, MODEL_ERROR);
      state.one({ type: "RetryTask", task: "a", request, assign: [] }, at);
      resume("a", "bob", "new");
    }
    expect(listVersionFaults(state.tx, at)).toEqual([
      { kind: "unready", name: "large", reason: expect.stringMatching(/Not ready: new.*"bob"/) },
    ]);
    finish("a");
    expect(isVersionFailing(state.tx, "large")).toBe(false);
  });

  it("lets no old code overrule the team's own errors, and reports a regression", () => {
    passAlice("two");
    for (const task of "abcde") {
      expect(listVersionFaults(state.tx, at)).toEqual([]);
      begin(task, "bob", "new");
      fails(task, true);
      expect(state.tx.task(task)?.status).toBe("failed");
    }
    expect(state.tx.rollout()?.current).toBe("two");
    expect(listVersionFaults(state.tx, at)).toMatchObject([{ kind: "regression", name: "bob" }]);
  });

  it.each([
    { details: { isNonRetryable: true } },
    { details: { isCustomersFault: true } },
    { code: "TRIAD_CALL_FAILED" },
  ])("never repeats %j, not even as a first step", (error) => {
    join("new", "two");
    begin("a", "alice", "new");
    fails("a", true, error);
    expect(state.tx.task("a")?.status).toBe("failed");
    expect(isVersionFailing(state.tx, "two")).toBe(false);
  });

  it("retries another error on the new version first", () => {
    passAlice("two");
    begin("a", "bob", "new");
    fails("a", false, MODEL_ERROR);
    const task = state.tx.task("a")!;
    expect(selectWorkers(state.tx, "bob", task, task.step?.members[0]).own).toMatchObject([
      { id: "new" },
    ]);
  });

  it("forgets a first step's passing error when another agent passes", () => {
    join("new", "two");
    begin("a", "alice", "new");
    fails("a");
    repeatOnOldVersion("a");
    begin("b", "bob", "new");
    finish("b");
    expect(isVersionFailing(state.tx, "two")).toBe(false);
  });

  it.each([
    { stop: {}, isRepeated: false },
    { stop: { error: { code: "TRIAD_STEP_FAILED", message: "a mistake" } }, isRepeated: true },
  ])("gives a stop to the old version only for an error: $isRepeated", ({ stop, isRepeated }) => {
    join("new", "two");
    begin("a", "alice", "new");
    const question = { n: 1, name: "code changed", inputDigest: "d", question: "Why?", stop };
    state.one({ type: "EffectIntended", ...stepOf("a"), ...question, onDoubt: "ask" }, at);
    const passDuty = (): string | undefined => {
      const duty = new StopDuty({
        state: state.tx,
        index: LiveIndex.of(state.tx),
        propose: async (command) => state.one(command, at),
        warn: (message) => expect.unreachable(message),
      });
      duty.checkAll();
      duty.pass();
      return state.tx.task("a")?.status;
    };
    expect(passDuty()).toBe(isRepeated ? "running" : "waiting");

    state.one({ type: "ShareVersion", version: "one", share: 1 }, at + 1);
    expect(passDuty()).toBe("running");
  });
});

describe("the check of new models", () => {
  const register = (version: string, more: Partial<RegisterTeam>): CommandResult =>
    state.one(
      {
        type: "RegisterTeam",
        manifest: manifest(),
        digest: hashManifest(manifest(), sha256),
        version,
        ...more,
      },
      at,
    );
  const open = { models: ["old", "new"], modelCheck: { state: "open" } } as const;

  beforeEach(() => {
    register("two", { models: ["old"] });
    join("w1", "two");
  });

  it("names the models that the running version lacks, and keeps a refused version out", () => {
    expect(register("three", open).details).toEqual({ newModels: ["new"] });
    register("three", { modelCheck: { state: "refused", reason: "no such model" } });
    expect(state.tx.rollout()?.current).toBe("two");
    expect(listVersionFaults(state.tx, at)).toMatchObject([{ kind: "refused", name: "three" }]);
  });

  it("checks the next version after a canary's workers have stopped", () => {
    register("canary", { models: ["new"], share: 0.1 });
    join("w2", "canary");
    leave("w2");
    expect(register("three", open).details).toEqual({ newModels: ["new"] });
  });

  it("holds back neither a rollback nor the only worker", () => {
    expect(register("one", open).outcome).not.toBe("refused");
    leave("w1");
    expect(register("three", open).outcome).toBe("ok");
  });
});

describe("the trial of each tool", () => {
  function callPay(task: string, bug?: string): void {
    state.one(openTask(task, { assign: [pick(state, task, 1, "alice", "w2")] }), at);
    const calls = {
      tool: "pay",
      calls: 1,
      ...(bug ? { failedCalls: 1, bug } : { failedCalls: 0 }),
    };
    state.one({ ...finished(state, task), unrecordedTools: [calls] }, at);
  }

  beforeEach(() => join("w2", "two", manifest()));

  it("goes on after its agent has passed, and ends with the first call that returns", () => {
    callPay("a", "no x");
    callPay("b", "no x");
    expect(state.tx.rollout()?.trial).toMatchObject({ failures: 2, passed: ["alice"] });
    expect(listVersionFaults(state.tx, at)).toMatchObject([{ kind: "unready", tool: "pay" }]);

    callPay("c");
    expect(isVersionFailing(state.tx, "two")).toBe(false);
    for (const task of ["d", "e", "f"]) callPay(task, "no x");
    expect(state.tx.rollout()).toMatchObject({ current: "two", trial: { failures: 0 } });
  });

  it("keeps figures only for the versions that the cluster knows", () => {
    callPay("a");
    for (let n = 1; n < limits.VERSIONS_KNOWN; n++) join("w3", `later-${n}`);
    expect(state.tx.versionTools("two")).toMatchObject([{ tool: "pay", calls: 1 }]);
    join("w3", "last");
    expect(state.tx.versionTools("two")).toEqual([]);
  });
});

describe("an actor during a canary", () => {
  const open = (task: string, to = "cart"): void => {
    expect(state.one(openTask(task, { to, actorKey: "ada" }), at).outcome).toBe("ok");
  };
  const assign = (task: string, worker: string): unknown =>
    state.one({ type: "Assign", assign: [pick(state, task, 1, "cart", worker)] }, at);
  const cancel = (task: string): unknown =>
    state.one({ type: "EndTask", task, status: "cancelled", assign: [] }, at);
  function run(task: string, worker: string): void {
    assign(task, worker);
    expect(state.one(finished(state, task), at).outcome).toBe("ok");
  }

  /** A task on this worker sends a message. Returns that message's task. */
  function sendFrom(worker: string, id: string): string {
    state.one(openTask(id, { assign: [pick(state, id, 1, "alice", worker)] }), at);
    const sends = [{ id, to: "cart", key: "ada", input: "{}" }];
    state.one(finished(state, id, { messages: { sends, timers: [] } }), at);
    const tasks = [...state.list("task/").values()] as TaskRecord[];
    return (
      tasks.find(({ background }) => background?.kind === "sent" && background.by === id)?.id ?? ""
    );
  }

  beforeEach(() => {
    state = new MemoryState();
    join("w1", "one", withActors("cart"));
    join("w2", "two", withActors("cart", "wallet"), { share: 0.000_001 });
  });

  it("follows a sender to the new version, and no sender back", () => {
    const steps = ["w1", "w2", "w1"].map((worker, n) => {
      const task = sendFrom(worker, `sender${n}`);
      const [chosen = ""] = takes(task, "cart");
      run(task, chosen);
      return chosen;
    });
    expect(steps).toEqual(["w1", "w2", "w2"]);
  });

  it("stays on the new version after many messages that never began", () => {
    const first = sendFrom("w2", "sender");
    const cancelled = ["a", "b", "c", "d", "e"];
    for (const task of [...cancelled, "last"]) open(task);
    for (const task of cancelled) cancel(task);
    run(first, "w2");
    expect(takes("last", "cart")).toEqual(["w2"]);
  });

  it("retries a message of the old version on the new one", () => {
    open("failed");
    assign("failed", "w1");
    fails("failed", true);
    run(sendFrom("w2", "sender"), "w2");
    state.one({ type: "RetryTask", task: "failed", request: "1", assign: [] }, at);
    expect(takes("failed", "cart")).toEqual(["w2"]);
  });

  it("runs on the new version if only that has its type", () => {
    open("first", "wallet");
    expect(takes("first", "wallet")).toEqual(["w2"]);
    expect(state.tx.conversation("conversation-of-first")?.actor).toEqual({
      name: "wallet",
      key: "ada",
    });
  });
});
