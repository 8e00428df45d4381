/** A thousand called tasks: no command reads or ends all of them. */
import { type Command, type EffectIntended, limits } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { keys } from "../../src/rules/state/records/keys.ts";
import { waitsForTicks } from "../../src/rules/state/records/meta-record.ts";
import { listStepQuestions, readKnownEffects } from "../../src/rules/state/store/journal.ts";
import { AT, Counted, cancel, ERROR, intend, placeOf } from "./counted-state.ts";
import {
  finished,
  manifest,
  openTask,
  pick,
  registerTeam,
  registerWorker,
} from "./memory-state.ts";

const IDS = Array.from({ length: 1_000 }, (_, n) => `t-${String(n + 1).padStart(4, "0")}`);
const LAST = "t-1000";

function createIntent(state: Counted, task: string, n: number): EffectIntended {
  return {
    type: "EffectIntended",
    ...placeOf(state, task),
    n,
    name: "call",
    inputDigest: `${n}`,
    onDoubt: "sameKey",
  };
}

function createCall(state: Counted, caller: string, n: number, task: string): EffectIntended {
  const call = { task, conversation: `of-${task}`, input: "Read.", to: "bob", facts: {} };
  return { ...createIntent(state, caller, n), call, assign: [pick(state, task, 1, "bob", "w1")] };
}

let built: Counted | undefined;

/** "t" runs, and has called all of IDS. They run too. */
function fanOut(): Counted {
  if (built === undefined) {
    const state = new Counted();
    state.apply([registerTeam(), registerWorker("w1", "b1")], AT);
    state.one(openTask("t", { budgetUsd: 5, assign: [pick(state, "t", 1, "alice", "w1")] }));
    for (const [i, id] of IDS.entries()) state.one(createCall(state, "t", i + 1, id));
    expect(state.reads).toBeLessThan(200);
    built = state;
  }
  const copy = built.copy();
  // The caller's own effects are read several times.
  copy.recordsMax = 12 * 1_000;
  return copy;
}

/** Applies the command, and expects it to change only a part of the tasks. */
function applyPiece(state: Counted, command: Command): void {
  const written = [...state.apply([command], AT).writes.keys()];
  expect(written.filter((key) => key.startsWith(keys.task(""))).length).toBeLessThan(250);
}

function tickToEnd(state: Counted): void {
  while (waitsForTicks(state.meta())) applyPiece(state, { type: "Tick" });
}

const listStatuses = (state: Counted): readonly unknown[] => [
  ...new Set(IDS.map((id) => state.task(id)?.status)),
];

describe("a step with a thousand calls", () => {
  it("gets every answer with its facts, and each costs a few reads", () => {
    const state = fanOut();
    state.one({ type: "StepWaits", ...placeOf(state, "t"), assign: [] });
    let reads = 0;
    for (const id of IDS) {
      state.one(
        finished(state, id, { output: id.repeat(300), facts: { note: "n".repeat(1_000) } }),
      );
      reads += state.reads;
    }
    expect(reads / IDS.length).toBeLessThan(200);
    state.one({ type: "Assign", assign: [pick(state, "t", 1, "alice", "w1")] });
    const { effects } = readKnownEffects(state, "t", 1, state.task("t")!.step!.members[0]!);
    expect(effects.map(({ call, outcome }) => outcome.kind === "returned" && call)).toEqual(IDS);
    state.one(createIntent(state, "t", 1_001));
    const outcome = { kind: "returned", value: "1" } as const;
    expect(
      state.one({ type: "EffectDone", ...placeOf(state, "t"), n: 1_001, outcome }).outcome,
    ).toBe("ok");
  });

  it("shares its limit with the other effects, such as a question", () => {
    const state = fanOut();
    expect(state.one(createCall(state, "t", limits.EFFECTS_MAX + 1, "more")).code).toBe(
      "TRIAD_EFFECTS_TOO_MANY",
    );
    intend(state, "t", { n: 1_001, name: "ask", question: "Go on?" });
    expect(listStepQuestions(state, "t", state.task("t")!.step!)).toMatchObject([
      { effect: { n: 1_001 } },
    ]);
  });

  it("is cancelled in pieces, and meanwhile nothing below it acts or finishes", () => {
    const state = fanOut();
    state.one(createCall(state, LAST, 1, "deep"));
    applyPiece(state, cancel("t"));
    expect([state.task("t")?.status, state.task(LAST)?.status]).toEqual(["cancelled", "running"]);
    for (const task of [LAST, "deep"])
      for (const command of [createIntent(state, task, 2), finished(state, task)])
        expect(state.one(command).outcome).toBe("ended");
    tickToEnd(state);
    expect([listStatuses(state), state.meta().running]).toEqual([["cancelled"], 0]);
    expect(state.list(keys.cancelMarks).size).toBe(0);
  });

  it("waits for the undo of a call that a later piece cancels", () => {
    const state = fanOut();
    intend(state, LAST, { name: "pay", undo: true });
    applyPiece(state, cancel("t"));
    state.one({ type: "Assign", assign: [pick(state, "t", 1, "alice", "w1")] });
    const undo = createCall(state, "t", 1_001, "unused");
    state.one({ ...undo, call: { ...undo.call!, undoes: LAST } });
    tickToEnd(state);
    expect(state.effect("t", 1, 0, 1_001)?.outcome).toBeNull();
    state.one({ type: "Assign", assign: [pick(state, LAST, 1, "bob", "w1")] });
    state.one(finished(state, LAST));
    expect([listStatuses(state), state.effect("t", 1, 0, 1_001)?.state]).toEqual([
      ["cancelled"],
      "failed",
    ]);
  });

  it("goes on with its calls if it is retried before all are cancelled", () => {
    const state = fanOut();
    state.one({
      type: "StepFailed",
      ...placeOf(state, "t"),
      cause: "invalid",
      terminal: true,
      error: ERROR,
      retryAt: 0,
      assign: [],
    });
    state.one({
      type: "RetryTask",
      task: "t",
      request: "r",
      assign: [pick(state, "t", 1, "alice", "w1")],
    });
    const { openEffects } = readKnownEffects(state, "t", 1, state.task("t")!.step!.members[0]!);
    expect(openEffects.filter(({ isOpen }) => isOpen)).toEqual([]);
    applyPiece(state, { type: "Tick" });
    for (const [i, id] of IDS.entries()) state.one(createCall(state, "t", i + 1, `new-${id}`));
    tickToEnd(state);
    expect([listStatuses(state), state.meta().running]).toEqual([["running"], 1_001]);
    expect(state.journal("t", 1, 0)).toMatchObject({ calls: 1_000, bytes: 0 });
  });
}, 120_000);

describe("with a thousand running steps", () => {
  const loseWorker = (state: Counted): Command => ({
    type: "WorkerLost",
    worker: "w1",
    token: state.worker("w1")?.token ?? 0,
    reason: "silent",
  });

  it.each(["lost", "restarted"])("a %s worker is fenced at once, and released in pieces", (how) => {
    const state = fanOut();
    applyPiece(state, how === "lost" ? loseWorker(state) : registerWorker("w1", "b2"));
    expect(state.one(finished(state, LAST)).outcome).toBe("fenced");
    tickToEnd(state);
    for (const id of IDS)
      expect(state.task(id)?.step?.members).toMatchObject([{ state: "waiting", losses: 1 }]);
  });

  it("an agent that leaves the team fails its tasks in pieces", () => {
    const state = fanOut();
    applyPiece(state, loseWorker(state));
    applyPiece(
      state,
      registerTeam(manifest({ agents: manifest().agents.filter(({ name }) => name !== "bob") })),
    );
    expect(state.one(finished(state, LAST))).toMatchObject({ outcome: "ended", status: "failed" });
    tickToEnd(state);
    expect(listStatuses(state)).toEqual(["failed"]);
  });
}, 120_000);
