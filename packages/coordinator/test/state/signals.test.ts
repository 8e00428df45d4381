/** The rules of signals: who gets one, how much that reads, and when its records go. */
import { type Json, limits } from "@triad/protocol";
import { describe, expect, it, vi } from "vitest";
import { createSignalCommand } from "../../src/api/requests/signal-command.ts";
import { showSignals } from "../../src/api/views/signal-view.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import { waitsForTicks } from "../../src/rules/state/records/meta-record.ts";
import { listOldSignals } from "../../src/rules/state/store/old-signals.ts";
import { getSignalId } from "../../src/rules/state/store/signal-store.ts";
import { fenceOf, type MemoryState, openTask, pick, ready, sha256 } from "./memory-state.ts";

const NOW = 2_000;

const DAY_MS = limits.KEY_TTL_MS_DEFAULT;

function open(state: MemoryState, task: string, at = NOW): void {
  state.one(openTask(task, { assign: [pick(state, task, 1, "alice", "w1")] }), at);
}

function cancel(state: MemoryState, task: string): void {
  state.one({ type: "EndTask", task, status: "cancelled", assign: [] }, NOW);
}

function openWaitingTask(state: MemoryState, task: string, name: string): void {
  open(state, task);
  waitFor(state, task, name);
}

function waitFor(state: MemoryState, task: string, name: string, after = 0): void {
  const place = { task, step: 1, member: 0, fence: fenceOf(state, task), n: 1 };
  const wait = {
    kind: "sleep",
    name: limits.SIGNAL_WAIT,
    question: "wait",
    onDoubt: "ask",
  } as const;
  state.one(
    { type: "EffectIntended", ...place, ...wait, inputDigest: "", signal: { name, after } },
    NOW,
  );
}

const send = (state: MemoryState, name: string, data: Json, space = "") =>
  state.one(createSignalCommand(space, name, data), NOW);

function readReceived(state: MemoryState, task: string): unknown {
  const outcome = state.effect(task, 1, 0, 1)?.outcome;
  return outcome?.kind === "returned" ? JSON.parse(outcome.value).data : undefined;
}

const listSignalKeys = (state: MemoryState) =>
  [...state.records.keys()].filter((key) => key.includes("sig"));

it.each(["a name each", "one name"])("reads no more for many waiting tasks with %s", (names) => {
  const countReads = (tasks: number): number => {
    const state = ready();
    for (let n = 0; n < tasks; n++)
      openWaitingTask(state, `t${n}`, names === "one name" ? "x0" : `x${n}`);
    const get = vi.spyOn(state, "get");
    const first = vi.spyOn(state, "first");
    const list = vi.spyOn(state, "list");
    send(state, "x0", "go");
    expect(readReceived(state, "t0")).toBe("go");
    // In this state, `first` calls `list`. Nothing else may.
    expect(list).toHaveBeenCalledTimes(first.mock.calls.length);
    return first.mock.results.reduce((sum, { value }) => sum + value.size, get.mock.calls.length);
  };
  expect(countReads(500)).toBe(countReads(100));
});

it("gives the first signal to all that wait, although a second one comes and both are deleted", () => {
  const state = ready();
  const tasks = Array.from({ length: 100 }, (_, n) => `t${n}`);
  for (const task of tasks) openWaitingTask(state, task, "x");
  send(state, "x", "first");
  send(state, "x", "second");
  state.one({ type: "RemoveSignals", space: "", name: "x" }, NOW);
  while (waitsForTicks(state.meta())) state.one({ type: "Tick" }, NOW);
  expect(tasks.map((task) => readReceived(state, task))).toEqual(tasks.map(() => "first"));
  expect([state.meta().resting, listSignalKeys(state)]).toEqual([0, []]);
});

it("keeps spaces apart, whatever the name is", () => {
  const state = ready();
  const tasks = ["t", "t@acme", "t@globex"];
  for (const task of tasks) openWaitingTask(state, task, "x");
  send(state, "x@globex", 1);
  send(state, "x", 2, "acme");
  expect(tasks.map((task) => readReceived(state, task))).toEqual([undefined, 2, undefined]);
});

describe("a signal without a tenant", () => {
  it("is refused if it can reach nobody but a tenant's task", () => {
    const state = ready();
    openWaitingTask(state, "t@acme", "x");
    expect(send(state, "x", 1)).toMatchObject({
      code: "TRIAD_BAD_REQUEST",
      details: { space: "acme" },
    });
    expect([send(state, "y", 1).outcome, send(state, "x", 1, "globex").outcome]).toEqual([
      "ok",
      "ok",
    ]);
    cancel(state, "t@acme");
    expect(send(state, "x", 1).outcome).toBe("ok");
  });

  it("is kept for an open task without a tenant, and is safe to repeat after that task", () => {
    const state = ready();
    openWaitingTask(state, "t@acme", "x");
    open(state, "t");
    expect(send(state, "x", 1).outcome).toBe("ok");
    cancel(state, "t");
    expect(send(state, "x", 1).outcome).toBe("duplicate");
  });
});

it("refuses signals beyond the limit of a name, but no repetition", () => {
  const state = ready();
  for (let n = 0; n < limits.SIGNALS_PER_NAME_MAX; n++) send(state, "x", { a: n, b: 0 });
  expect(send(state, "x", "more").code).toBe("TRIAD_SIGNALS_MAX");
  expect(send(state, "x", { b: 0, a: 1 }).outcome).toBe("duplicate");
});

it.each([
  { signals: limits.SPACE_SIGNALS_MAX, bytes: 1 },
  { signals: 1, bytes: limits.SPACE_SIGNAL_BYTES_MAX },
])("takes only awaited signals in a space with %j", (totals) => {
  const state = ready();
  state.records.set(keys.signalTotals("acme"), totals);
  expect(send(state, "x", 1, "acme").code).toBe("TRIAD_SIGNALS_MAX");
  expect(send(state, "x", 1, "globex").outcome).toBe("ok");
  openWaitingTask(state, "t@acme", "x");
  expect(send(state, "x", 1, "acme").outcome).toBe("ok");
});

it("removes a signal at its age", () => {
  const state = ready();
  send(state, "x", 1);
  state.one({ type: "Tick" }, NOW + limits.KEY_TTL_MS_DEFAULT - 1);
  openWaitingTask(state, "t", "x");
  state.one({ type: "Tick" }, NOW + limits.KEY_TTL_MS_DEFAULT);
  expect([readReceived(state, "t"), listSignalKeys(state)]).toEqual([1, []]);
});

describe("an expired signal", () => {
  /** The task "early" is open when the signal arrives, and "late" is opened just after it. */
  function expire(...data: readonly Json[]): MemoryState {
    const state = ready();
    open(state, "early");
    for (const one of data) send(state, "x", one);
    open(state, "late", NOW + 1);
    for (const _ of data) state.one({ type: "Tick" }, NOW + 3 * DAY_MS);
    return state;
  }

  it("reaches only the tasks that were open at its arrival", () => {
    const state = expire("paid");
    for (const task of ["early", "late"]) waitFor(state, task, "x");
    expect([readReceived(state, "early"), readReceived(state, "late")]).toEqual([
      "paid",
      undefined,
    ]);
  });

  it("reaches no later task while retention is paused", () => {
    const state = ready();
    send(state, "x", "paid");
    state.one({ type: "Tick", awaitsTeamUntil: NOW + 2 * DAY_MS }, NOW + DAY_MS);
    openWaitingTask(state, "late", "x");
    expect([readReceived(state, "late"), send(state, "x", "paid").outcome]).toEqual([
      undefined,
      "ok",
    ]);
  });

  it("comes before newer signals, and after one that did not fit", () => {
    const state = expire("misfit", "paid");
    const [misfit] = listOldSignals(state.tx, getSignalId(sha256, "", "x"), 1);
    send(state, "x", "newer");
    waitFor(state, "early", "x", misfit?.seq);
    expect(readReceived(state, "early")).toBe("paid");
  });

  it("blocks no new signal", () => {
    const state = expire(...Array.from({ length: limits.SIGNALS_PER_NAME_MAX }, (_, n) => n));
    expect(state.records.get(keys.signalTotals(""))).toBeUndefined();
    waitFor(state, "late", "x");
    expect([send(state, "x", 0).outcome, readReceived(state, "late")]).toEqual(["ok", 0]);
  });

  it("is removed when those tasks have ended, whatever else is open", () => {
    const state = expire(...Array.from({ length: 40 }, (_, n) => n));
    open(state, "other@acme");
    state.one({ type: "Tick" }, NOW + 4 * DAY_MS);
    expect(showSignals(state.tx, "", "x", () => "").signals).toHaveLength(40);
    cancel(state, "early");
    for (const _ of [1, 2]) state.one({ type: "Tick" }, NOW + 4 * DAY_MS + 3_600_000);
    expect([listSignalKeys(state), state.meta().nextExpiry]).toEqual([[], undefined]);
  });

  it("is deleted with its name", () => {
    const state = expire("an account number");
    state.one({ type: "RemoveSignals", space: "", name: "x" }, NOW);
    expect(listSignalKeys(state)).toEqual([]);
  });
});

it.each(["x", "another name"])(
  "leaves nothing of a deleted conversation that waited for %s",
  (name) => {
    const state = ready();
    openWaitingTask(state, "t", name);
    if (name === "x") send(state, "x", "an account number");
    cancel(state, "t");
    state.one({ type: "ForgetConversation", conversation: "conversation-of-t" }, NOW);
    state.one({ type: "Tick" }, NOW);
    expect(listSignalKeys(state)).toEqual([]);
    expect(JSON.stringify([...state.records])).not.toContain("an account number");
  },
);

it("keeps the signal of a deleted chat for the tasks of others", () => {
  const state = ready();
  openWaitingTask(state, "t", "x");
  send(state, "x", "delivered");
  cancel(state, "t");
  state.one(
    { type: "ForgetConversation", conversation: "conversation-of-t", keepsSignals: true },
    NOW,
  );
  state.one({ type: "Tick" }, NOW);
  expect(state.task("t")).toBeUndefined();
  openWaitingTask(state, "other", "x");
  expect(readReceived(state, "other")).toBe("delivered");
});
