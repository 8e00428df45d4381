/** An agent leaves the team while thousands of tasks rest. No command reads them all. */
import { limits } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { keys } from "../../src/rules/state/records/keys.ts";
import { waitsForTicks } from "../../src/rules/state/records/meta-record.ts";
import { AT, Counted, intend, placeOf } from "./counted-state.ts";
import { manifest, openTask, pick, registerTeam, registerWorker } from "./memory-state.ts";

const TASKS = 6_000;
const LATER = AT + 2 * limits.VERSION_EMPTY_MS;
const GONE = "TRIAD_AGENT_UNKNOWN";
const ids = Array.from({ length: TASKS }, (_, n) => `t${String(n).padStart(4, "0")}`);
const agentOf = (n: number): string => (n % 3 === 0 ? "alice" : "bob");

const open = (state: Counted, task: string, agent: string): unknown =>
  state.one(
    openTask(task, { to: agent, requires: {}, assign: [pick(state, task, 1, agent, "w1")] }),
  );
const ask = (state: Counted, task: string): void =>
  intend(state, task, { name: "ask", question: "Really?" });

let built: Counted | undefined;

/**
 * The tasks of `ids` ask a person. So does "zz-called" for its caller "zz-caller", which come last.
 */
function resting(): Counted {
  if (built !== undefined) return built.copy();
  const state = new Counted();
  state.apply([registerTeam(), registerWorker("w1", "b1")], AT);
  ids.forEach((task, n) => {
    open(state, task, agentOf(n));
    ask(state, task);
  });
  open(state, "zz-caller", "alice");
  const call = { task: "zz-called", conversation: "of-call", input: "Ask.", to: "bob", facts: {} };
  intend(state, "zz-caller", {
    name: "call",
    call,
    assign: [pick(state, "zz-called", 1, "bob", "w1")],
  });
  state.one({ type: "StepWaits", ...placeOf(state, "zz-caller"), assign: [] });
  ask(state, "zz-called");
  state.one({
    type: "WorkerLost",
    worker: "w1",
    token: state.worker("w1")?.token ?? 0,
    reason: "left",
  });
  expect(state.list(keys.rests).size).toBe(TASKS + 2);
  built = state;
  return state.copy();
}

function without(state: Counted, ...gone: readonly string[]): Counted {
  state.one(
    registerTeam(
      manifest({ agents: manifest().agents.filter(({ name }) => !gone.includes(name)) }),
    ),
    AT,
  );
  state.one({ type: "Tick" }, LATER);
  expect([gone.flatMap((name) => state.agent(name) ?? []), waitsForTicks(state.meta())]).toEqual([
    [],
    true,
  ]);
  return state;
}

function tickToEnd(state: Counted): void {
  while (waitsForTicks(state.meta())) state.one({ type: "Tick" }, LATER);
}

const codeOf = (state: Counted, task: string): string | undefined => state.task(task)?.error?.code;
const answer = (state: Counted, task: string): unknown =>
  state.one(
    {
      type: "EffectResolved",
      task,
      n: 1,
      verdict: { kind: "done", value: "true" },
      request: `r-${task}`,
      assign: [],
    },
    LATER,
  );

describe("an agent leaves the team while thousands of tasks rest", () => {
  it("fails its own tasks in pieces, and no others", () => {
    const state = without(resting(), "alice");
    tickToEnd(state);
    expect(ids.map((task) => codeOf(state, task))).toEqual(
      ids.map((_, n) => (agentOf(n) === "alice" ? GONE : undefined)),
    );
    expect([codeOf(state, "zz-caller"), state.task("zz-called")?.status]).toEqual([
      GONE,
      "cancelled",
    ]);
    expect([state.list(keys.rests).size, state.meta().resting]).toEqual([
      (2 * TASKS) / 3,
      (2 * TASKS) / 3,
    ]);
  });

  it("fails a task that wakes before its turn", () => {
    const state = without(resting(), "alice");
    expect([codeOf(state, "t5997"), codeOf(state, "zz-caller")]).toEqual([undefined, undefined]);
    for (const task of ["t5997", "t5998", "zz-called"]) answer(state, task);
    expect([codeOf(state, "t5997"), state.task("t5998")?.status]).toEqual([GONE, "running"]);
    expect([codeOf(state, "zz-caller"), state.task("zz-called")?.status]).toEqual([
      GONE,
      "cancelled",
    ]);
  });

  it("begins again if another agent leaves meanwhile", () => {
    const state = without(without(resting(), "alice"), "alice", "bob");
    tickToEnd(state);
    expect([new Set(ids.map((task) => codeOf(state, task))), state.list(keys.rests).size]).toEqual([
      new Set([GONE]),
      0,
    ]);
  });

  it("spares the rest if the agent comes back", () => {
    const state = without(resting(), "alice");
    state.one(registerTeam(), LATER);
    tickToEnd(state);
    expect([codeOf(state, "t0000"), state.task("t5997")?.status]).toEqual([GONE, "waiting"]);
  });
}, 120_000);
