/**
 * No command reads or writes more than a few thousand records, however long its task or its
 * conversation is.
 */

import { type Command, limits } from "@triad/protocol";
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { commandByType } from "../../../protocol/test/arbitraries.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import { CallSearch } from "../../src/rules/state/tasks/call-history/call-search.ts";
import {
  AT,
  begun,
  type Counted,
  cancel,
  ERROR,
  intend,
  placeOf,
  ROUNDS,
  remains,
  rounds,
  stepOf,
  withCall,
} from "./counted-state.ts";
import { finished, openTask, pick } from "./memory-state.ts";

describe("a task of 10,000 rounds that only reads", () => {
  let built: Counted | undefined;
  const long = (): Counted => {
    built ??= begun();
    if (stepOf(built, "t") === 1) rounds(built, "t", ROUNDS, { readOnly: true });
    return built.copy();
  };

  it("can be cancelled, and lose its worker", () => {
    const state = long();
    state.one({
      type: "WorkerLost",
      worker: "w1",
      token: state.worker("w1")?.token ?? 0,
      reason: "silent",
    });
    expect(state.one(cancel("t")).status).toBe("cancelled");
  });

  it("goes to another agent after a failure", () => {
    const state = long();
    state.one({
      type: "StepFailed",
      ...placeOf(state, "t"),
      cause: "threw",
      terminal: true,
      error: ERROR,
      retryAt: 0,
      assign: [],
    });
    expect(state.task("t")?.step?.members[0]).toMatchObject({
      agent: "bob",
      routing: { replaces: ["alice"] },
    });
  });

  it("can fail after a deed, be retried, and be rated", () => {
    const state = long();
    intend(state, "t", { name: "tool:pay" });
    state.one({
      type: "StepFailed",
      ...placeOf(state, "t"),
      cause: "threw",
      terminal: true,
      error: ERROR,
      retryAt: 0,
      assign: [],
    });
    expect(state.one({ type: "Feedback", task: "t", quality: 0, request: "f" }).outcome).toBe("ok");
    expect(state.one({ type: "RetryTask", task: "t", request: "r", assign: [] }).status).toBe(
      "running",
    );
  });

  it.each([
    ["runs", ["StepFinished", "StepFailed", "StepLost", "StepWaits", "EffectIntended", "EndTask"]],
    ["has failed", ["RetryTask", "Feedback", "ForgetConversation"]],
    ["has completed", ["Feedback", "ForgetConversation", "ForgetUser"]],
  ])("takes every type of command when it %s", (how, reaching) => {
    const before = long();
    const worker = { worker: "w1", token: before.worker("w1")?.token ?? 0 };
    const names = {
      ...placeOf(before, "t"),
      ...worker,
      conversation: "c",
      user: "ada",
      space: "",
      assign: [],
      addresses: ["a"],
      needsTexts: [],
    };
    if (how === "has failed")
      before.one({ type: "EndTask", task: "t", status: "failed", error: ERROR, assign: [] });
    if (how === "has completed") before.one(finished(before, "t"));
    const changed = new Set<string>();
    for (const arbitrary of Object.values<fc.Arbitrary<Command>>(commandByType)) {
      for (const drawn of fc.sample(arbitrary, { seed: 57, numRuns: 8 })) {
        const aimed = {
          ...drawn,
          ...Object.fromEntries(Object.entries(names).filter(([name]) => name in drawn)),
        };
        if (before.tryOne(aimed).outcome === "ok") changed.add(drawn.type);
      }
    }
    // The drawn commands reach the task, and are not all refused for their names.
    expect([...changed]).toEqual(expect.arrayContaining(reaching));
  });

  it("is removed by retention, and its conversation's name is free only afterwards", () => {
    const state = long();
    state.one(finished(state, "t"));
    const at = AT + limits.RETENTION_MS_DEFAULT + 1;
    state.one({ type: "Tick" }, at);
    expect([state.task("t"), state.conversation("c")]).toEqual([undefined, undefined]);
    expect(state.one(openTask("next", { conversation: "c" }), at).code).toBe("TRIAD_NOT_READY");
    expect(remains(state, at)).toEqual(["due", "said", "trace", "user"]);
    expect(state.one(openTask("next", { conversation: "c" }), at).outcome).toBe("ok");
  });
}, 120_000);

it("a called task of 10,000 rounds answers with its facts, and is deleted with its caller", {
  timeout: 120_000,
}, () => {
  const state = withCall();
  rounds(state, "called", 1, {}, { facts: { first: 1 } });
  rounds(state, "called", ROUNDS, {}, { facts: { last: 2, "user:seat": 3 } });
  state.one(finished(state, "called"));
  const { outcome } = state.effect("t", 1, 0, 1) ?? {};
  expect(outcome?.kind === "returned" && JSON.parse(outcome.value)).toMatchObject({
    agent: "alice",
    facts: { first: 1, last: 2 },
  });
  state.one(finished(state, "t"));
  state.one({ type: "ForgetConversation", conversation: "c" });
  expect(remains(state, AT)).toEqual([]);
});

it.each([
  ["in its first round", 1],
  ["in each round", ROUNDS],
])(
  "a called task of 10,000 rounds with work to undo %s begins the undo with its caller",
  { timeout: 120_000 },
  (_, undoable) => {
    const state = withCall();
    rounds(state, "called", undoable, { name: "tool:book", undo: true });
    rounds(state, "called", ROUNDS - undoable, {});
    state.one(cancel("t"));
    expect(
      ["t", "called"].map((id) => [state.task(id)?.undoing?.status, stepOf(state, id)]),
    ).toEqual([
      ["cancelled", 1],
      ["cancelled", undoable],
    ]);
    const calls = new CallSearch(state).find(state.task("called")!);
    expect(calls.findLast(({ name }) => name === "book")?.state).toBe("undoing");
  },
);

it("a conversation of 2,000 tasks is deleted, and takes no message meanwhile", {
  timeout: 120_000,
}, () => {
  const state = begun();
  state.one(finished(state, "t"));
  for (let n = 0; n < 2_000; n++) {
    state.one(
      openTask(`t${n}`, {
        conversation: "c",
        user: "ada",
        assign: [pick(state, `t${n}`, 1, "alice", "w1")],
      }),
    );
    state.one(finished(state, `t${n}`));
  }
  state.one({ type: "ForgetConversation", conversation: "c" });
  expect(state.get(keys.forget("c"))).toBeDefined();
  expect(state.one(openTask("next", { conversation: "c" })).code).toBe("TRIAD_NOT_READY");
  expect(remains(state, AT)).toEqual([]);
});

it("a user with 2,000 exchanges, whose tasks keep replaced facts, is forgotten in pieces", {
  timeout: 120_000,
}, () => {
  const state = begun();
  state.one(finished(state, "t"));
  for (let n = 0; n < 2_000; n++) {
    state.one(
      openTask(`t${n}`, {
        conversation: "c",
        user: "ada",
        assign: [pick(state, `t${n}`, 1, "alice", "w1")],
      }),
    );
    state.one(finished(state, `t${n}`, { facts: { "user:seat": n } }));
  }
  state.one({ type: "ForgetUser", space: "", user: "ada" });
  expect(remains(state, AT).filter((kind) => /^(user|said|trace|unknow)$/.test(kind))).toEqual([]);
  expect(state.task("t1999")).toBeDefined();
});
