/**
 * A task's budget: the cost of committed steps is counted in the same entry, and a hand-off beyond
 * the budget fails the task.
 */
import type { CommandResult, StepFinished } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { keys } from "../../src/rules/state/records/keys.ts";
import {
  fenceOf,
  finished,
  MemoryState,
  openTask,
  pick,
  ready,
  registerTeam,
  registerWorker,
} from "./memory-state.ts";

const costs = (costUsd: number): Pick<StepFinished, "usage"> => ({
  usage: { tokensIn: 10, tokensOut: 1, costUsd },
});

function opened(budgetUsd: number | undefined): MemoryState {
  const state = ready();
  const budget = budgetUsd === undefined ? {} : { budgetUsd };
  expect(
    state.one(openTask("t", { ...budget, assign: [pick(state, "t", 1, "alice", "w1")] }), 2_000)
      .outcome,
  ).toBe("ok");
  return state;
}

/** Step `n` costs this much and hands off to step n + 1. */
function handsOn(state: MemoryState, n: number, costUsd: number): void {
  const next = { kind: "handoff", to: "alice" } as const;
  const step = finished(state, "t", {
    ...costs(costUsd),
    output: `step ${n}`,
    next,
    assign: [pick(state, "t", n + 1, "alice", "w1")],
  });
  expect(state.one(step, 2_000 + n).outcome).toBe("ok");
}

describe("a budget", () => {
  it("fails the task at the hand-off after the step that used it up, and commits that step", () => {
    const state = opened(0.5);
    handsOn(state, 1, 0.2);
    expect(state.tx.task("t")).toMatchObject({
      status: "running",
      budget: { limitUsd: 0.5, spentUsd: 0.2 },
    });
    handsOn(state, 2, 0.3);
    expect(state.tx.task("t")).toMatchObject({
      status: "failed",
      steps: 2,
      handoffs: 1,
      budget: { spentUsd: 0.5 },
    });
    const error = state.tx.task("t")?.error;
    expect(error).toMatchObject({
      code: "TRIAD_BUDGET_EXCEEDED",
      details: { budgetUsd: 0.5, spentUsd: 0.5 },
    });
    expect(state.tx.step("t", 2)?.output).toBe("step 2");
  });

  it("does not fail a task whose last step exceeds it", () => {
    const state = opened(0.5);
    state.one(finished(state, "t", { ...costs(9), output: "dear" }), 2_100);
    expect(state.tx.task("t")).toMatchObject({
      status: "completed",
      output: "dear",
      budget: { spentUsd: 9 },
    });
  });

  it("counts a repeated result once", () => {
    const state = opened(1);
    const first = finished(state, "t", {
      ...costs(0.4),
      next: { kind: "handoff", to: "alice" },
      assign: [pick(state, "t", 2, "alice", "w1")],
    });
    expect([2_100, 2_200].map((at) => state.one(first, at).outcome)).toEqual(["ok", "duplicate"]);
    expect(state.tx.task("t")?.budget?.spentUsd).toBe(0.4);
  });

  it("of 0 allows steps without cost, and fails the task after the first cost", () => {
    const state = opened(0);
    handsOn(state, 1, 0);
    expect(state.tx.task("t")?.status).toBe("running");
    handsOn(state, 2, 1e-9);
    expect(state.tx.task("t")?.error?.code).toBe("TRIAD_BUDGET_EXCEEDED");
  });

  it("counts every member of an ensemble that answered", () => {
    const state = ready();
    const strategy = { kind: "ensemble", agents: 3, aggregate: "majority" } as const;
    const assign = ["v1", "v2", "v3"].map((agent, member) =>
      pick(state, "t", 1, agent, "w1", { member, requires: { vote: 1 }, voteWeight: 1 }),
    );
    state.one(openTask("t", { budgetUsd: 10, requires: { vote: 1 }, strategy, assign }), 2_000);
    for (let member = 0; member < 3 && state.tx.task("t")?.status === "running"; member++) {
      state.one(
        finished(state, "t", { member, ...costs(1 + member), output: "same" }),
        2_100 + member,
      );
    }
    // Two of three agree, so the vote does not wait for the third, which has not answered.
    expect(state.tx.task("t")).toMatchObject({ status: "completed", budget: { spentUsd: 3 } });
  });

  it("includes every attempt of a failed step, and counts it once if the task is retried", () => {
    const state = opened(10);
    const asks = (n: number, at: number): void => {
      const place = { task: "t", step: 1, member: 0, fence: fenceOf(state, "t"), n };
      state.one(
        {
          type: "EffectIntended",
          ...place,
          name: "generate",
          inputDigest: "x",
          onDoubt: "sameKey",
        },
        at,
      );
      state.one(
        { type: "EffectDone", ...place, outcome: { kind: "returned", value: "{}" }, ...costs(0.4) },
        at,
      );
    };
    const fails = (terminal: boolean, at: number): void => {
      const place = { task: "t", step: 1, member: 0, fence: fenceOf(state, "t") };
      const error = { code: "TRIAD_STEP_FAILED", message: "not JSON" };
      const assign = terminal ? [] : [pick(state, "t", 1, "alice", "w1")];
      state.one(
        { type: "StepFailed", ...place, cause: "threw", terminal, error, retryAt: 0, assign },
        at,
      );
    };
    asks(1, 2_100);
    fails(false, 2_200);
    asks(2, 2_300);
    fails(true, 2_400);
    expect(state.tx.task("t")).toMatchObject({
      status: "failed",
      usage: { tokensIn: 20, tokensOut: 2, costUsd: 0.8 },
      budget: { spentUsd: 0.8 },
    });
    state.one(
      {
        type: "RetryTask",
        task: "t",
        request: "again",
        assign: [pick(state, "t", 1, "alice", "w1")],
      },
      2_500,
    );
    expect(state.tx.task("t")).toMatchObject({ status: "running", budget: { spentUsd: 0 } });
    asks(3, 2_600);
    state.one(finished(state, "t", costs(0.4)), 2_700);
    expect(state.tx.task("t")).toMatchObject({
      status: "completed",
      usage: { tokensIn: 30, tokensOut: 3 },
    });
    expect(state.tx.task("t")?.budget?.spentUsd).toBeCloseTo(1.2);
  });

  it.each([3, 4])(
    "counts each answer once for the callers and the space, if the task began at level %i",
    (level) => {
      const state = new MemoryState(level);
      state.apply([registerTeam(), registerWorker("w1", "b1")], 1_000);
      const intend = (task: string, n: number, more = {}): CommandResult => {
        const place = { task, step: 1, member: 0, fence: fenceOf(state, task), n };
        return state.one(
          {
            type: "EffectIntended",
            ...place,
            name: "generate",
            inputDigest: `${n}`,
            onDoubt: "sameKey",
            ...more,
          },
          2_000,
        );
      };
      const pay = (task: string, n: number): boolean => {
        const { isBudgetSpent = false } = intend(task, n);
        const place = { task, step: 1, member: 0, fence: fenceOf(state, task), n };
        const done = {
          type: "EffectDone",
          ...place,
          outcome: { kind: "returned", value: "{}" },
          ...costs(1),
        } as const;
        if (!isBudgetSpent) state.apply([done, done], 2_000);
        return !isBudgetSpent;
      };
      const [lead, a, b] = ["lead@s", "a@s", "b@s"] as const;
      state.one(
        openTask(lead, {
          conversation: "c@s",
          budgetUsd: 5,
          assign: [pick(state, lead, 1, "alice", "w1")],
        }),
        2_000,
      );
      pay(lead, 1);
      for (const [i, task] of [a, b].entries()) {
        intend(lead, 2 + i, {
          call: { task, conversation: task, input: "", to: "bob", facts: {} },
          assign: [pick(state, task, 1, "bob", "w1")],
        });
        pay(task, 1);
      }
      state.one(finished(state, a, costs(1)), 2_000);
      state.records.set(keys.level, { level: 4 });
      expect([pay(b, 2), pay(b, 3), pay(b, 4)]).toEqual([true, true, false]);
      state.one(finished(state, b, costs(3)), 2_000);
      state.one(finished(state, lead, costs(1)), 2_000);
      expect([state.task(lead)?.usage?.costUsd, state.space("s")?.month.usd]).toEqual([5, 5]);
      for (let tick = 0; tick < 6; tick++)
        state.one({ type: "Tick" }, 3_000 + state.config().retentionMs);
      expect([...state.list(keys.spent("")).keys()]).toEqual([]);
    },
  );

  it("is not in the record of a task without one", () => {
    const state = opened(undefined);
    handsOn(state, 1, 1_000);
    expect(state.tx.task("t")).toMatchObject({ status: "running" });
    expect(Object.keys(state.tx.task("t") ?? {})).not.toContain("budget");
  });
});
