/** Keys, spaces with their limits, and the audit log, as the log builds them. */
import { limits, MEANING_DIM, type OpenTask } from "@triad/protocol";
import { describe, expect, it } from "vitest";
import { getMonthStart, readSpace } from "../../src/rules/state/accounts/spaces.ts";
import { listTexts, readFeedback } from "../../src/rules/state/learning/feedback-store.ts";
import type { AuditRecord } from "../../src/rules/state/records/access-records.ts";
import { keys } from "../../src/rules/state/records/keys.ts";
import { finished, type MemoryState, openTask, pick, ready } from "./memory-state.ts";

const MINUTE = 60_000;
const AT = Date.UTC(2026, 11, 31, 23, 58);

function inSpace(state: MemoryState, name: string, more: Partial<OpenTask> = {}): OpenTask {
  const task = `${name}@acme`;
  return openTask(task, {
    conversation: `c-${name}@acme`,
    assign: [pick(state, task, 1, "alice", "w1")],
    ...more,
  });
}

const auditLog = (state: MemoryState, space = ""): readonly AuditRecord[] =>
  [...state.list(keys.auditLog(space)).values()] as AuditRecord[];

describe("keys", () => {
  const web = {
    type: "AddKey",
    key: "web@acme",
    digest: "d1",
    can: ["read"],
    lifetimeMs: 1_000,
    who: "owner",
  } as const;

  it("are found by the digest of their secret, and are gone once removed", () => {
    const state = ready();
    expect(state.one(web, 5_000).outcome).toBe("ok");
    expect(state.get(keys.accessKey("d1"))).toMatchObject({
      id: "web@acme",
      can: ["read"],
      expiresAt: 6_000,
    });
    expect(state.one(web, 5_100).outcome).toBe("duplicate");
    expect(state.one({ ...web, digest: "d2" }, 5_200)).toMatchObject({
      outcome: "conflict",
      code: "TRIAD_KEY_EXISTS",
    });
    // The same name in another space is another key.
    expect(state.one({ ...web, key: "web@beta", digest: "d2" }, 5_300).outcome).toBe("ok");
    expect(state.one({ type: "RemoveKey", key: "web@acme", who: "owner" }, 5_400).outcome).toBe(
      "ok",
    );
    expect(state.tx.accessKeys().map(({ id }) => id)).toEqual(["web@beta"]);
    expect(state.one({ type: "RemoveKey", key: "web@acme" }, 5_500)).toMatchObject({
      code: "TRIAD_KEY_NOT_FOUND",
    });
  });

  it("expire with their maker at the latest, and are revoked with it", () => {
    const state = ready();
    const made = { type: "AddKey", can: ["operate"], who: "owner" } as const;
    // A key may have the owner's name. The owner's keys are still not its own.
    state.one({ ...made, key: "owner", digest: "d1" }, 5_000);
    state.one({ ...made, key: "other", digest: "d2" }, 5_000);
    state.one(
      { ...made, key: "child", digest: "d3", maker: "d1", lifetimeMs: 9_000, until: 7_000 },
      5_000,
    );
    state.one(
      {
        ...made,
        key: "grandchild",
        digest: "d4",
        maker: "d3",
        who: "child",
        lifetimeMs: 1_000,
        until: 7_000,
      },
      5_000,
    );
    expect(["d3", "d4"].map((digest) => state.tx.accessKey(digest))).toMatchObject([
      { expiresAt: 7_000 },
      { expiresAt: 6_000, madeBy: "child" },
    ]);
    state.one({ type: "RemoveKey", key: "owner" }, 5_100);
    expect(state.tx.accessKeys().map(({ id }) => id)).toEqual(["other"]);
    expect(state.one({ ...made, key: "late", digest: "d5", maker: "d1" }, 5_200)).toMatchObject({
      code: "TRIAD_UNAUTHORIZED",
    });
  });
});

describe("a space's limits", () => {
  it("bound its unfinished tasks, and not those of others", () => {
    const state = ready();
    state.one({ type: "LimitSpace", space: "acme", limits: { tasks: 1 } }, AT);
    expect(state.one(inSpace(state, "t1"), AT).outcome).toBe("ok");
    expect(state.one(inSpace(state, "t2"), AT)).toMatchObject({
      outcome: "refused",
      code: "TRIAD_SPACE_LIMIT",
    });
    expect(state.one(inSpace(state, "t1"), AT).outcome).toBe("duplicate");
    expect(state.one(openTask("t3"), AT).outcome).toBe("ok");
    state.one(finished(state, "t1@acme"), AT + 1);
    expect(state.one(inSpace(state, "t2"), AT + 2).outcome).toBe("ok");
  });

  it("bound its new tasks a minute", () => {
    const state = ready();
    state.one({ type: "LimitSpace", space: "acme", limits: { tasksPerMinute: 2 } }, AT);
    const outcomes = [AT, AT + 1, AT + 2, AT + MINUTE].map(
      (at, n) => state.one(inSpace(state, `t${n}`), at).outcome,
    );
    expect(outcomes).toEqual(["ok", "ok", "refused", "ok"]);
  });

  it("bound its cost in a calendar month, and count a retried task once", () => {
    const state = ready();
    state.one({ type: "LimitSpace", space: "acme", limits: { usdPerMonth: 1 } }, AT);
    const spend = (name: string, costUsd: number): void => {
      expect(state.one(inSpace(state, name), AT).outcome).toBe("ok");
      const { fence = 0 } = state.tx.task(`${name}@acme`)?.step?.members[0] ?? {};
      const place = { task: `${name}@acme`, step: 1, member: 0, fence, n: 1 };
      state.one(
        {
          type: "EffectIntended",
          ...place,
          name: "generate",
          inputDigest: "x",
          onDoubt: "sameKey",
        },
        AT,
      );
      const usage = { tokensIn: 1, tokensOut: 1, costUsd };
      state.one(
        { type: "EffectDone", ...place, outcome: { kind: "returned", value: "{}" }, usage },
        AT,
      );
    };
    spend("t1", 0.75);
    const error = { code: "TRIAD_STEP_FAILED", message: "no" };
    const { fence = 0 } = state.tx.task("t1@acme")?.step?.members[0] ?? {};
    const failed = {
      type: "StepFailed",
      task: "t1@acme",
      step: 1,
      member: 0,
      fence,
      cause: "threw",
      terminal: true,
    } as const;
    state.one({ ...failed, error, retryAt: 0, assign: [] }, AT);
    expect(readSpace(state.tx, "acme", AT).month.usd).toBe(0.75);
    const retry = {
      type: "RetryTask",
      task: "t1@acme",
      request: "r",
      assign: [pick(state, "t1@acme", 1, "alice", "w1")],
    } as const;
    state.one({ type: "LimitSpace", space: "acme", limits: { usdPerMonth: 0.5 } }, AT);
    expect(state.one(retry, AT)).toMatchObject({ code: "TRIAD_SPACE_LIMIT" });
    state.one({ type: "LimitSpace", space: "acme", limits: { usdPerMonth: 1 } }, AT);
    state.one(retry, AT);
    expect(readSpace(state.tx, "acme", AT)).toMatchObject({ tasks: 1, month: { usd: 0.75 } });
    state.one(finished(state, "t1@acme"), AT);
    spend("t2", 0.25);
    state.one(finished(state, "t2@acme"), AT);
    expect(readSpace(state.tx, "acme", AT)).toMatchObject({ tasks: 0, month: { usd: 1 } });
    expect(state.one(inSpace(state, "t3"), AT)).toMatchObject({ code: "TRIAD_SPACE_LIMIT" });
    expect(state.one(inSpace(state, "t3"), AT + 2 * MINUTE).outcome).toBe("ok");
  });

  it("know the beginning of every month", () => {
    for (let month = 0; month < 12 * 140; month++) {
      const from = Date.UTC(1970, month, 1);
      expect(getMonthStart(from)).toBe(from);
      expect(getMonthStart(from - 1)).toBe(Date.UTC(1970, month - 1, 1));
    }
  });
});

it.for([
  { task: "t", lessons: 1 },
  { task: "t@acme", lessons: 0 },
])("a rating of the task $task teaches the router $lessons texts", ({ task, lessons }) => {
  const state = ready();
  state.one(
    openTask(task, { conversation: `c-${task}`, assign: [pick(state, task, 1, "alice", "w1")] }),
    AT,
  );
  state.one(finished(state, task), AT);
  state.one(
    {
      type: "Feedback",
      task,
      quality: 1,
      request: "r",
      embedding: new Uint8Array(MEANING_DIM).fill(1),
    },
    AT,
  );
  expect(listTexts(readFeedback(state, "alice"))).toHaveLength(lessons);
});

describe("the audit log", () => {
  it("are removed by their age alone, also from the list of their space", () => {
    const state = ready();
    const add = (key: string, at: number): unknown =>
      state.one({ type: "AddKey", key, digest: key, can: ["read"], who: "owner" }, at);
    add("first@acme", AT);
    add("second@beta", AT + limits.DEEDS_KEPT_MS - 1);
    expect(auditLog(state, "acme").map(({ on }) => on)).toEqual(["first@acme"]);
    add("third@beta", AT + limits.DEEDS_KEPT_MS);
    expect(auditLog(state, "acme")).toEqual([]);
    expect(auditLog(state).map(({ on }) => on)).toEqual(["second@beta", "third@beta"]);
  });

  it("name who did what, without texts, and only what took effect", () => {
    const state = ready();
    const { at } = state.meta();
    state.one(openTask("t1"), at);
    const cancel = {
      type: "EndTask",
      task: "t1",
      status: "cancelled",
      who: "anna@acme",
      assign: [],
    } as const;
    state.one(cancel, at + 1);
    state.one(cancel, at + 2);
    const all = auditLog(state).map(({ who, did, on }) => [who, did, on]);
    expect(all).toEqual([
      ["owner", "RegisterTeam", expect.any(String)],
      ["anna@acme", "EndTask", "t1"],
    ]);
  });
});

it("a space counts only its own audit records, and they are removed with those of the cluster", () => {
  const state = ready();
  const add = (key: string, at: number): unknown =>
    state.one({ type: "AddKey", key, digest: key, can: ["read"], who: "owner" }, at);
  for (const key of ["a@acme", "a@beta", "b@beta", "b@acme"]) add(key, AT);
  expect(auditLog(state, "acme").map(({ n, on }) => [n, on])).toEqual([
    [1, "a@acme"],
    [2, "b@acme"],
  ]);
  for (const key of ["c@acme", "x", "y", "z"]) add(key, AT + limits.DEEDS_KEPT_MS);
  expect([auditLog(state, "acme").map(({ n }) => n), auditLog(state, "beta")]).toEqual([[3], []]);
});

it("a task leaves the list of its space when its conversation is removed", () => {
  const state = ready();
  state.one(inSpace(state, "t"), AT);
  state.one({ type: "EndTask", task: "t@acme", status: "cancelled", assign: [] }, AT + 1);
  expect([...state.list(keys.spaceEnds("acme")).values()]).toEqual([{ at: AT + 1, id: "t@acme" }]);
  state.one({ type: "ForgetConversation", conversation: "c-t@acme" }, AT + 2);
  state.one({ type: "Tick" }, AT + 3);
  expect(state.list(keys.spaceEnds("acme")).size).toBe(0);
});
